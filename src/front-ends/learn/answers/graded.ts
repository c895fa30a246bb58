// The entry point of the code that runs inside a sandbox, next to a student's answer.

import { shorten } from '../../../simulator/data/format.ts'
import { InternalError, UsageError } from '../../../simulator/kernel/errors.ts'
import { describeError, forgetExceptions } from '../exercises/answer-errors.ts'
import { listAnswerLocations } from '../exercises/answer-locations.ts'
import { answerOutput, resetOutput } from '../exercises/answer-output.ts'
import type { Answer, Attempt, Exercise, Grading, Verdict } from '../exercises/exercise.ts'
import { createFailure } from '../exercises/failing-run.ts'
import type { Judge } from '../exercises/judge.ts'
import { STEPS_MAX } from './answer-limits.ts'
import type { JudgeFailure } from './attempt-scripts.ts'
import { type AnswerModule, type Libraries, loadAnswer } from './load-answer.ts'

// biome-ignore lint/performance/noBarrelFile: the sandbox loads this entry point by name.
export { answerConsole } from '../exercises/answer-output.ts'
export { fixLocale } from './fixed-locale.ts'
export { loadAnswer } from './load-answer.ts'
export { webGlobals } from './web-globals.ts'

/** Longer feedback is cut, because a grader holds that of a whole class. */
const TEXT_LENGTH_MAX = 100_000

/** Enough frames to reach the answer's from an error deep in the engine. */
const stackTraceLimit = 30

/** Grades an answer, and returns the JSON of an `Attempt` or a `JudgeFailure`. */
export function gradeToJson(
  libraries: Libraries,
  loadJudge: () => Exercise,
  module: AnswerModule,
  { rules, grading, start }: Omit<Judge, 'code'>,
): string {
  let exercise: Exercise
  try {
    exercise = loadJudge()
  } catch (error) {
    return JSON.stringify({ judgeError: String(error) } satisfies JudgeFailure)
  }
  // The exports that the judge has read, but the answer lacks.
  const missing = new Set<string>()
  const load = (countStep: () => void) =>
    new Proxy(loadAnswer(libraries, module, rules, countStep), {
      get(answer, name) {
        if (typeof name === 'string' && !(name in answer)) missing.add(name)
        return Reflect.get(answer, name)
      },
    })
  try {
    const { verdict, printed } = graded(exercise, load, grading)
    const isBadCall = !verdict.passed && verdict.found.includes(' is not a function')
    const name = isBadCall && [...missing].find((each) => isExported(start, each))
    return formatAttempt({
      verdict: name ? createFailure(`It does not export '${name}'.`) : verdict,
      printed,
    })
  } catch (error) {
    // Whatever one answer provokes must cost no other answer its grade.
    const reason = error instanceof InternalError ? ` ${error.message}` : ''
    const found = `The grader failed on this answer, and could not finish.${reason}`
    return formatAttempt({ verdict: createFailure(found), printed: [] })
  }
}

function formatAttempt(attempt: Attempt): string {
  return JSON.stringify(attempt, (_key, value) =>
    typeof value === 'string' ? shorten(value, TEXT_LENGTH_MAX) : value,
  )
}

function isExported(source: string, name: string): boolean {
  return source
    .split('\n')
    .some((line) => line.startsWith('export ') && line.split(/\W+/).includes(name))
}

/**
 * Grades a student's answer. An exception becomes a failing verdict that describes it.
 * @param load evaluates the answer, whose code calls `countStep`
 */
function graded(
  exercise: Exercise,
  load: (countStep: () => void) => Answer,
  grading: Grading,
): Attempt {
  Object.assign(Error, { stackTraceLimit })
  resetOutput()
  forgetExceptions()
  const limit = exercise.parts === undefined ? STEPS_MAX.exercise : STEPS_MAX.labPart
  const limitError = new UsageError(
    `It made more than ${limit / 1_000_000} million loop iterations and calls: is there an infinite loop?`,
  )
  const budget = { steps: 0 }
  // If only the search for an answer's harm exceeds the limit, its earlier result stands.
  let resultOverLimit: Attempt | undefined
  const stop = () => {
    resultOverLimit ??= addOutput(createFailure(describeStop(limitError)))
    throw limitError
  }
  const keepProvisional = (provisional: Verdict) => {
    resultOverLimit ??= addOutput(provisional)
  }
  let verdict: Verdict
  try {
    const answer = load(() => {
      if (++budget.steps > limit) stop()
    })
    answerOutput.endLoading()
    verdict = exercise.grade(answer, { ...grading, onProvisional: keepProvisional })
  } catch (error) {
    verdict = createFailure(describeError(error))
  }
  // The answer or the engine may have caught the error.
  return budget.steps > limit ? resultOverLimit! : addOutput(verdict)
}

/** Call this from within the answer. */
function describeStop({ message }: Error): string {
  const [location] = listAnswerLocations(new Error('stopped').stack)
  return location === undefined ? message : `${message} It was stopped at ${location}.`
}

function addOutput(verdict: Verdict): Attempt {
  if (verdict.run?.printed !== undefined) return { verdict, printed: answerOutput.list('none') }
  // Without a failure, no run is more relevant than another.
  return { verdict, printed: answerOutput.list(verdict.passed ? 'latest-printing' : 'latest') }
}
