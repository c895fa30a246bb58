/** The store rules that planted (deliberate) bugs override. A view is a numbered membership. */
export interface StoreRules {
  /**
   * Whether a replica in view `installed` accepts a write that its coordinator sent in view
   * `requested`.
   */
  readonly takesWrites: (installed: number, requested: number) => boolean
  /**
   * Whether a read must write its value back before returning it, given that `holders` replicas are
   * known to have it.
   */
  readonly writesBack: (holders: number, writeQuorum: number) => boolean
  /**
   * Whether a view completes without waiting for the key transfer of a member that seems to have
   * lost its disk.
   */
  readonly skipsMember: (isLossConfirmed: boolean) => boolean
}

/** The correct rules. */
export const storeRules: StoreRules = {
  takesWrites: (installed, requested) => requested === installed,
  writesBack: (holders, writeQuorum) => holders < writeQuorum,
  skipsMember: (isLossConfirmed) => isLossConfirmed,
}
