// The Web Worker that compiles and grades a student's answer to a course exercise. It stands in for
// the sandbox of `grade`, and has no rules of its own.

import type ts from 'typescript-6'
import {
  ENTRY_FILE,
  EXTERNAL_MODULE,
  ONLY_LABS_RUN_PROGRAMS,
} from '../answers/answer-expression.ts'
import {
  createAnswerScript,
  createGradingScript,
  describeEarlyError,
  parseResult,
} from '../answers/attempt-scripts.ts'
import { keepOnlyBuiltIns } from '../answers/built-ins.ts'
import { type CompiledAnswer, compileAnswer } from '../answers/compile-answer.ts'
import {
  type AttemptRequest,
  type BrowserAttempt,
  createFailedAttempt,
  type Runtime,
} from './attempt.ts'
import { runScript } from './run-script.ts'

declare global {
  var lightconeTypeScript: typeof ts
  var lightconeResult: string
}

const post: (attempt: BrowserAttempt) => void = postMessage.bind(globalThis)
let runtime: Runtime
let compiled: CompiledAnswer | undefined

// The first message is the runtime, sent ahead of time; the second is the attempt.
addEventListener('message', ({ data }: MessageEvent<Runtime | AttemptRequest>) => {
  if ('answer' in data) return post(runAttempt(data))
  runtime = data
  keepOnlyBuiltIns(runtime.builtIns)
  runScript(runtime.typeScript)
  runScript(runtime.engine)
})

// The browser gives the line of a script's syntax error only to this event.
addEventListener('error', (event) => {
  const message = /SyntaxError: (?:Failed to execute .*?: )?(.*)/.exec(event.message)?.[1]
  if (message === undefined || compiled === undefined) return
  event.preventDefault()
  post(createFailedAttempt(describeEarlyError(message, event.lineno, compiled)))
})

function runAttempt({ judge, answer, file }: AttemptRequest): BrowserAttempt {
  const typeScript = lightconeTypeScript
  Reflect.deleteProperty(globalThis, 'lightconeTypeScript')
  try {
    compiled = compileAnswer(typeScript, {
      files: { [ENTRY_FILE]: answer },
      entryName: file,
      isLab: false,
      entryPoints: runtime.entryPoints,
    })
  } catch (error) {
    return createFailedAttempt((error as Error).message)
  }
  if (compiled.libraries.includes(EXTERNAL_MODULE))
    return createFailedAttempt(ONLY_LABS_RUN_PROGRAMS)
  const script = createAnswerScript(compiled)
  runScript(script)
  runScript(createGradingScript(judge))
  const result = parseResult(lightconeResult, compiled)
  if ('judgeError' in result) return createFailedAttempt(`The judge failed: ${result.judgeError}`)
  return { ...result, script }
}
