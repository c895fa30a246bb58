/** `lightcone/course`: building blocks for exercises. */
export { breakIt } from './learn/exercises/break-it.ts'
export type { Answer, Exercise, Grading, ShownRun, Verdict } from './learn/exercises/exercise.ts'
export { findTheBug } from './learn/exercises/find-the-bug.ts'
export { predict } from './learn/exercises/predict.ts'
export { mend as fillIn, mend as repair } from './learn/exercises/repair.ts'
