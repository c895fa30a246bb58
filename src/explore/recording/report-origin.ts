import type { Plan } from '../../simulation/scenario/plan.ts'

/**
 * A line of a causal trace (the events that lead to a failure). `entry` is its event's index in the
 * run.
 */
export interface CausalTraceLine {
  readonly entry: number
  readonly text: string
}

/** A shrunk failure with its script and causal trace. */
export interface ExplainedFailure {
  /** The shrunk plan; `null` if it is the plan that the report shows. */
  readonly plan: Plan | null
  /** The shrunk plan as human-readable lines. */
  readonly script: readonly string[]
  /** Whether shrinking finished, rather than reaching its time limit. */
  readonly minimal: boolean
  /** The script entries without which the property holds, such as `fault#2`. */
  readonly necessary: readonly string[]
  /** The causal trace. */
  readonly story: readonly CausalTraceLine[]
  /** The most relevant lines of `story`. */
  readonly steps: readonly CausalTraceLine[]
}

/** Provenance data embedded in an HTML report. */
export interface ReportOrigin {
  /** The version of lightcone that wrote it. */
  readonly engine: string
  /** The scenario's name, as `lightcone list` prints it. */
  readonly scenario: string
  /** Commands that reproduce the run. */
  readonly commands: readonly string[]
  /** Why the report does not embed the scenario's code; `null` if it does. */
  readonly notLive: string | null
  /** The explained failure, if the run failed. */
  readonly told: ExplainedFailure | null
}
