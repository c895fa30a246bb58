/** The rules of a server that planted bugs break. */
export const rules = {
  /** Whether in-flight updates are resent to a new successor (§3.2). */
  sendsAgain: (): boolean => true,
  /** A new server has the whole history before it becomes the tail (§3.2). */
  hasHistory: (applied: number, acknowledged: number): boolean => applied >= acknowledged,
  /** The tail answers updates, as only then every server has them (§3). */
  answersUpdates: (_isHead: boolean, isTail: boolean): boolean => isTail,
  /**
   * Whether a server that is being admitted needs a copy first. Only the connection that has kept
   * it complete proves that it has every answered update. On a new one, they may be in *Sent*.
   */
  needsCopyToBeAdmitted: (isOnSameConnection: boolean): boolean => !isOnSameConnection,
  /** A server that is listed as joining was removed, even if it never saw that configuration. */
  resetsWhenJoining: (): boolean => true,
  /** A first start later than the master's may come after the master has removed the server. */
  needsConfirmation: (isLateFirstStart: boolean): boolean => isLateFirstStart,
  /** A server may rejoin with the same start count, so that does not identify a stale admission. */
  predatesRemoval: (configuration: number, removedIn = 0): boolean => configuration < removedIn,
  /** A copy empties *Sent*, so a server with a successor in the chain must not take one. */
  takesCopy: (isInnerServer: boolean): boolean => !isInnerServer,
}

export type Rules = typeof rules
