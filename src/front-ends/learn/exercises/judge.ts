import type { Grading } from './exercise.ts'

/** The restrictions under which an answer is loaded. */
export interface AnswerRules {
  /** The names that it may import besides the engine's. `*` allows all. */
  readonly imports: readonly string[]
  /** Whether it answers a lab, in which all clients are the grader's. */
  readonly isLab: boolean
  /** Whether it may have external nodes, which their own processes isolate. */
  readonly runsPrograms?: boolean
}

/** What grades the answers to one exercise. */
export interface Judge {
  /** An expression that evaluates to the `Exercise`. */
  readonly code: string
  readonly rules: AnswerRules
  readonly grading: Grading
  /** The starter code of the entry file. */
  readonly start: string
}
