/**
 * A dirty tracker: remembers the portions of a node's state that properties read, and reports which
 * have changed, so that unaffected properties can be skipped.
 */
export interface DirtyTracker {
  /**
   * Returns a bitmask of the portions that changed since the last call; 0 if none did. Called after
   * each of the node's events. The first call reports every portion as changed.
   */
  of(state: unknown): number
}
