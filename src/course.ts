/**
 * `lightcone/course`: building blocks for programming exercises.
 *
 * - `breakIt` asks the student for faults that violate a property, `findTheBug` for a property that
 *   detects a bug, and `predict` for the outcome of a run. `fillIn` and `repair` ask for working
 *   code, and `lab` for a whole protocol, graded in parts. A `Test` is one named scenario of these.
 * - An `Answer` holds the exports of a student's file, `Grading` the grading options, and
 *   `ShownRun` an example run for the student.
 * - `figure` is a narrated run for a chapter, which the reader can step through and disturb.
 */
export { type Figure, figure } from './front-ends/learn/chapters/figure.ts'
export { breakIt } from './front-ends/learn/exercises/break-it.ts'
export type {
  Answer,
  Exercise,
  Grading,
  ShownRun,
  Verdict,
} from './front-ends/learn/exercises/exercise.ts'
export { findTheBug } from './front-ends/learn/exercises/find-the-bug.ts'
export { lab } from './front-ends/learn/exercises/lab.ts'
export { predict } from './front-ends/learn/exercises/predict.ts'
export { fillIn, repair } from './front-ends/learn/exercises/repair.ts'
export type { Test } from './front-ends/learn/exercises/tests.ts'
