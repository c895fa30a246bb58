import type { BuiltIns } from '../answers/built-ins.ts'
import type { Attempt } from '../exercises/exercise.ts'
import type { Judge } from '../exercises/judge.ts'

/** The result of grading a student's answer once. */
export interface BrowserAttempt extends Attempt {
  /** The compiled answer; `null` if it has a syntax error. */
  readonly script: string | null
  /** The attempt was stopped, or ended its worker or its tab. */
  readonly isUnfinished?: true
}

/** What a worker loads before an attempt. All but `engine` is the chunk `compiler`. */
export interface Runtime {
  /** The script of lightcone itself. */
  readonly engine: string
  /** A script that sets the global `lightconeTypeScript`. */
  readonly typeScript: string
  readonly builtIns: BuiltIns
  readonly entryPoints: readonly string[]
}

export interface AttemptRequest {
  readonly judge: Judge
  /** The answer's source. */
  readonly answer: string
  /** The name of the answer's file in feedback. */
  readonly file: string
}

/** `found` is the feedback for the student. */
export function createFailedAttempt(found: string): BrowserAttempt {
  return { verdict: { passed: false, found, run: null }, printed: [], script: null }
}
