/** `lightcone/course`: building blocks for exercises. */
export { breakIt } from './course/break-it.ts'
export type { Answer, Exercise, Grading, ShownRun, Verdict } from './course/exercise.ts'
export { findTheBug } from './course/find-the-bug.ts'
export { mend as fillIn, mend as repair } from './course/mend.ts'
export { predict } from './course/predict.ts'
