/**
 * A dirty tracker: remembers the observed parts of a node's state, and reports which have changed.
 */
export interface News {
  /**
   * Returns a bitmask of the parts that changed since the last call; 0 if none did. Called after
   * each of the node's events. The first call reports every part as changed.
   */
  of(state: unknown): number
}
