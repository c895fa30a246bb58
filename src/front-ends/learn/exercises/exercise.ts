import type { Diagram } from '../../../failures/diagram/diagram.ts'
import type { Plan } from '../../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import type { ClusterFrame } from './cluster-frames.ts'

/** The exports of a student's file, by name. */
export type Answer = Readonly<Record<string, unknown>>

/** Grades an answer by running it, never by comparing text. */
export interface Exercise<A = Answer> {
  /** The scenarios that an answer is run in, by name. The viewer replays their runs. */
  readonly worlds: (answer: A) => Readonly<Record<string, Scenario>>
  readonly grade: (answer: A, grading: Grading) => Verdict
  /** The parts of a lab. Absent for other exercises. */
  readonly parts?: readonly Pick<PartVerdict, 'name' | 'title' | 'points'>[]
}

/** Grading options. */
export interface Grading {
  /**
   * Mixed into the seeds so that students cannot predict them; `null` uses seeds 1, 2, and so on.
   */
  readonly salt: string | null
  /**
   * Budget for shrinking a failure, in simulated events rather than time, so that every machine
   * gives the same result. With 0, the failure is neither shrunk nor explained.
   */
  readonly effort: number
  /** In a lab, the name of the only part to grade. */
  readonly part?: string
  /** Receives a failing verdict before the search for its harm, which may be cut short. @internal */
  readonly onProvisional?: (verdict: Verdict) => void
}

/** The result of grading an answer. */
export interface Verdict {
  readonly passed: boolean
  /** Feedback for the student. The first line is the summary. */
  readonly found: string
  /** A run that illustrates the feedback. */
  readonly run: ShownRun | null
  /** In a lab, the result of each graded part. */
  readonly parts?: readonly PartVerdict[]
}

/** A verdict, and the console output of the answer that the verdict's run does not show. */
export interface Attempt {
  readonly verdict: Verdict
  readonly printed: readonly string[]
}

/** The result of one part of a lab. A part earns all of its points or none. */
export interface PartVerdict extends Omit<Verdict, 'parts'> {
  readonly name: string
  readonly title: string
  /** The points that the part is worth. */
  readonly points: number
}

/** An example run for the student, as short as possible. */
export interface ShownRun {
  /** The scenario's key in `Exercise.worlds`. */
  readonly world: string
  /** The run's inputs: seed, faults and workload. */
  readonly plan: Plan
  /** The violated property; `null` if the run is only a demonstration. */
  readonly property: string | null
  /** The trace, one line per event. */
  readonly story: readonly string[]
  /** The same events as a text space-time diagram. */
  readonly diagram: readonly string[]
  /** The same events, for the space-time diagram of the course's site. @internal */
  readonly drawing?: Diagram
  /** What the answer prints in this run. `story` has it at its steps. @internal */
  readonly printed?: readonly string[]
  /** For a shrunk failure: the cluster at each row of `drawing`. @internal */
  readonly frames?: readonly ClusterFrame[]
}
