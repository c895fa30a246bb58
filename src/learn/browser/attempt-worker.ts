// The Web Worker that grades a student's answer to a course exercise.

import type { Answer, Verdict } from '../exercises/exercise.ts'
import { compileAnswer, formatParseError } from './answer-script.ts'
import { type Attempt, type AttemptRequest, createFailedAttempt } from './attempt.ts'
import { runScript } from './run-script.ts'

declare global {
  /** Console output of the answer. Set by the engine bundle. */
  var printed: readonly string[]
  /** Grades an answer and returns the verdict. Set by the exercise's grader script. */
  var judged: (answer: Answer) => Verdict
  /** The answer's exports. Set by the compiled answer. */
  var answer: Answer
  // The error thrown while evaluating the answer, if any. Set by the compiled answer.
  var problem: string | null
}

// The first message is the engine bundle, sent ahead of time; the second is the attempt.
addEventListener('message', ({ data }: MessageEvent<string | AttemptRequest>) => {
  if (typeof data === 'string') runScript(data)
  else postMessage(runAttempt(data))
})

function runAttempt({ judge: graderScript, answer }: AttemptRequest): Attempt {
  let script: string
  try {
    script = compileAnswer(answer)
    runScript(graderScript)
    runScript(script)
  } catch (error) {
    return createFailedAttempt(formatParseError(error))
  }
  // `found` is the feedback for the student, and `run` an example run to show with it.
  const verdict =
    globalThis.problem === null
      ? judged(globalThis.answer)
      : { passed: false, found: globalThis.problem, run: null }
  return { verdict, printed, script }
}
