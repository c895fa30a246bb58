/** The rules of a stream's tasks that planted bugs break. */
export const rules = {
  /** Records behind a barrier wait until all inputs have delivered their barriers. */
  waitsForBarriers: (): boolean => true,
  /**
   * Records that a barrier overtook are published with the next checkpoint, regardless of their own
   * checkpoint number.
   */
  isLate: (_recordCheckpoint: number, _taskCheckpoint: number): boolean => false,
}

export type Rules = typeof rules
