import type { AttemptId } from '../../protocols/scheduling/messages.ts'

/** The rules of Spark that planted bugs break. */
export const rules = {
  /** Output derived from an indeterminate stage is inconsistent with that stage's re-execution. */
  rollsBack: (): boolean => true,
  /** Delivered results cannot be rolled back, so the job fails. */
  abortsPartialResults: (): boolean => true,
  // Only the first attempt that asks may commit a task's output.
  mayCommit: (committer: AttemptId | null): boolean => committer === null,
  /** A failed fetch means that all map output on that host is lost. */
  strikesOff: (_output: string, _failed: string): boolean => true,
  /** A recomputed partition's accumulator updates replace its earlier ones. */
  replacesUpdates: (): boolean => true,
  // The driver unregisters the cached partitions of a lost executor.
  forgetsLostCaches: (): boolean => true,
}

export type Rules = typeof rules
