/** The rule of checkpoint leases that the planted bug breaks. */
export const rules = {
  /**
   * A lease must be used or expire before it is replaced, even the leader's own: after a restart,
   * the former leader finds the lease in its log and uses it.
   */
  mayReplace: (isOver: boolean, _isOwn: boolean): boolean => isOver,
}

export type Rules = typeof rules
