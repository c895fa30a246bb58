/**
 * One run used to test a protocol: a seed, or a guided run, in which a search picks the
 * faults as the run proceeds.
 */
export interface Trial {
  /** Index of the scenario. */
  readonly scenario: number
  readonly type: 'seed' | 'guidedRun'
  /** The seed, or the index of the guided run. */
  readonly number: number
}

/** The result of a trial without mutations. */
export interface BaselineRun extends Trial {
  /** The trace hash. For a guided run, the number of events. */
  readonly hash: string
  readonly events: number
  /** The expected violations and `sometimes` properties that the run reached. */
  readonly reachedProperties: readonly string[]
  /** Indexed by mutant ID: 1 if a node executed the mutant's site. */
  readonly reached: Uint8Array
}

/** A trial that failed. With a mutant enabled, this kills the mutant. */
export interface FailedTrial extends Trial {
  /** The violated property, or a description of the error. */
  readonly reason: string
}

/** A scenario's runs without mutations, and its first failure if there was one. */
export interface Baseline {
  readonly runs: readonly BaselineRun[]
  readonly failure: FailedTrial | null
}

export type MutantResult =
  | { readonly type: 'killed'; readonly failure: FailedTrial }
  /** `traceChanged` is true if some trace differed from the baseline. */
  | { readonly type: 'survived'; readonly traceChanged: boolean }
  /** No node executed the mutated code. */
  | { readonly type: 'no coverage' }
