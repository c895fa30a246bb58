/** The abstract states (coarse summaries of node states) that one run reached, as plain data. */
export interface RunCoverage {
  /** The run's number within its campaign. */
  readonly number: number
  /** Hashes of the distinct abstract states, in the order reached. */
  readonly situations: readonly number[]
}
