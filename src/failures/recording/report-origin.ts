import type { Micros } from '../../simulator/kernel/time.ts'
import type { PlantedBugNote } from '../../simulator/node/variants/originals.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { FailureSummary } from '../explain/summary/summary-text.ts'

/**
 * A line of a causal trace (the events that lead to a failure). `entry` is its event's index in the
 * run.
 */
interface CausalTraceLine {
  readonly entry: number
  readonly text: string
}

/** A line of the short timeline that `lightcone explain` prints. */
export interface FailureStep extends CausalTraceLine {
  /** The indexes of all events that the line covers. */
  readonly events: readonly number[]
  /** Virtual time in µs. */
  readonly at: Micros
  /** The location of the code that ran, such as `lock.ts:12`; `null` if there is none. */
  readonly source: string | null
  /** Why the step matters, such as `fault` or `operation`; empty if it is context. */
  readonly reasons: readonly string[]
  /** The entries of the shrunk plan that caused or delayed it, such as `fault#2`. */
  readonly entries: readonly string[]
}

/** Lines of code, by the file's name in a location and by line number, which starts at 1. */
export type SourceExcerpts = Record<string, Record<number, string>>

/** A shrunk failure: its plan (faults, operations and delays) and the events that lead to it. */
export interface ExplainedFailure {
  readonly property: string
  /** The shrunk plan; `null` if its run is the report's own recording. */
  readonly plan: Plan | null
  /** The shrunk plan as human-readable lines. */
  readonly script: readonly string[]
  /** Whether shrinking finished, rather than reaching its time limit. */
  readonly minimal: boolean
  /** The script entries without which the property holds, such as `fault#2`. */
  readonly necessary: readonly string[]
  /** The causal trace. */
  readonly story: readonly CausalTraceLine[]
  /** Whether `story` has only the last lines. */
  readonly isStoryCut: boolean
  /** What was expected, what happened and which faults were necessary, in a few sentences. */
  readonly summary: readonly string[]
  /** The summary on which the viewer opens. */
  readonly overview: FailureSummary
  /** All that each database ran. */
  readonly commands: readonly { readonly node: string; readonly lines: readonly string[] }[]
  readonly steps: readonly FailureStep[]
  /** The planted bugs of the run, each with the location of the line that plants it. */
  readonly bugs: readonly (PlantedBugNote & { readonly source: string | null })[]
  /** The code of the steps and the bugs. */
  readonly sources: SourceExcerpts
  /** For the file of a step, the user's files that it imports. `sources` has their code. */
  readonly imports?: Readonly<Record<string, readonly string[]>>
}

/** Provenance data embedded in an HTML report. */
export interface ReportOrigin {
  /** The version of lightcone that wrote it. */
  readonly engine: string
  /** The scenario's name, as `lightcone list` prints it. */
  readonly scenario: string
  /** Commands that reproduce the page's main recording. */
  readonly commands: readonly string[]
  /** How to reproduce its other runs; absent if the command line cannot load the scenario. */
  readonly replay?: {
    /** The command that takes the plan of a branch, such as `npx lightcone replay`. */
    readonly launcher: string
    /** The whole command for the shrunk run, if that is not the main recording. */
    readonly shrunk: string | null
  }
  /** Why the report does not embed the scenario's code; `null` if it does. */
  readonly notLive: string | null
  /** The explained failure, if the run failed. */
  readonly explained: ExplainedFailure | null
  /** Whether a course shows the run to a student, who has no use for its seed, hash or link. */
  readonly isLesson?: boolean
}
