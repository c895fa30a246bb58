/** The correct behaviour at the point where a deliberate bug (`bugs.ts`) overrides it. */
export const rules = {
  /**
   * A lease may be replaced only when it is over (`isOver`): it has expired, or its holder has
   * completed the checkpoint. That includes the leader's own lease: after a restart, the former
   * leader finds the lease in its log and takes the checkpoint.
   */
  mayReplace: (isOver: boolean, _isOwn: boolean): boolean => isOver,
}

export type Rules = typeof rules
