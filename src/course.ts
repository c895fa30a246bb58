/**
 * `lightcone/course`: building blocks for programming exercises.
 *
 * - `breakIt` asks the student for faults that violate a property, `findTheBug` for a property that
 *   detects a bug, and `predict` for the outcome of a run. `fillIn` and `repair` ask for working
 *   code.
 * - An `Answer` holds the exports of a student's file, `Grading` the grading options, and
 *   `ShownRun` an example run for the student.
 */
export { breakIt } from './learn/exercises/break-it.ts'
export type { Answer, Exercise, Grading, ShownRun, Verdict } from './learn/exercises/exercise.ts'
export { findTheBug } from './learn/exercises/find-the-bug.ts'
export { predict } from './learn/exercises/predict.ts'
export { mend as fillIn, mend as repair } from './learn/exercises/repair.ts'
