/** The store rules that planted (deliberate) bugs override. A view is a numbered membership. */
export const storeRules = {
  /**
   * Whether a replica in view `installed` accepts a write that its coordinator sent in view
   * `requested`.
   */
  takesWrites: (installed: number, requested: number): boolean => requested === installed,
  /**
   * Whether a read must write its value back before returning it, given that `holders` replicas are
   * known to have it.
   */
  writesBack: (holders: number, writeQuorum: number): boolean => holders < writeQuorum,
  /**
   * Whether a view completes without waiting for the key transfer of a member that seems to have
   * lost its disk.
   */
  skipsMember: (isLossConfirmed: boolean): boolean => isLossConfirmed,
}

export type StoreRules = typeof storeRules
