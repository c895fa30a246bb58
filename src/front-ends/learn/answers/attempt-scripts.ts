// An attempt is one grading of an answer. The sandbox of `learn` and `grade` and the worker of a site
// run the same scripts for it, after the engine's, and read their result in the same way.

import { nameAnswerScript, nameGraderScript } from '../exercises/answer-locations.ts'
import type { Attempt } from '../exercises/exercise.ts'
import type { Judge } from '../exercises/judge.ts'
import type { CompiledAnswer } from './compile-answer.ts'

/** The name of a compiled answer in stack traces. */
const COMPILED_FILE = 'attempt.js'

/** A judge could not be loaded, which says nothing about the answer. */
export interface JudgeFailure {
  readonly judgeError: string
}

/**
 * Returns a script that sets the global `lightconeAnswer` to the `AnswerModule`. It also fixes the
 * locale, which the engine's script must not do: that runs in the course's own page too.
 */
export function createAnswerScript({ expression }: CompiledAnswer): string {
  const script = `lightconeGrader.fixLocale(); globalThis.lightconeAnswer = ${expression}`
  return nameAnswerScript(script, COMPILED_FILE)
}

/**
 * Returns the script that follows the answer's. It evaluates to the JSON of an `Attempt` or a
 * `JudgeFailure`, and leaves it in the global `lightconeResult`.
 */
export function createGradingScript({ code, ...options }: Judge): string {
  const script = `globalThis.lightconeResult = ((answer) => {
delete globalThis.lightconeAnswer
${FREEZE_BUILT_INS}
return lightconeGrader.gradeToJson(() => ${code}, answer, ${JSON.stringify(options)})
})(lightconeAnswer)`
  return nameGraderScript(script, 'judge')
}

/** Parses that result. Locations from its stack traces become those in the student's files. */
export function parseResult(json: string, { locations }: CompiledAnswer): Attempt | JudgeFailure {
  const pattern = new RegExp(`\\b${COMPILED_FILE}:(\\d+)`, 'g')
  const translate = (text: string) =>
    text.replace(pattern, (found, line) => locations[line - 1] ?? found)
  return JSON.parse(json, (_key, value) => (typeof value === 'string' ? translate(value) : value))
}

/**
 * Describes a syntax error that TypeScript leaves to the JavaScript engine, such as a second
 * declaration of a name.
 * @param line in the answer's script
 */
export function describeEarlyError(
  message: string,
  line: number,
  { locations }: CompiledAnswer,
): string {
  const [, file, sourceLine] = /^(.*):(\d+)$/.exec(locations[line - 1] ?? '') ?? []
  return file === undefined ? message : `${file}: ${message} (line ${sourceLine})`
}

/**
 * An answer shares its realm with the judge and could fake a pass by modifying built-ins. Error
 * classes stay mutable, because the engine's errors assign their own `name`.
 */
const FREEZE_BUILT_INS = `
for (const one of [
  ...[Object, Function, Array, String, Number, Boolean, Symbol, BigInt, RegExp, Promise, Map, Set, WeakMap, WeakSet],
  ...[Uint8Array, Int32Array, Uint32Array, Float64Array, Object.getPrototypeOf(Int32Array)],
]) {
  Object.freeze(one)
  Object.freeze(one.prototype)
}
for (const one of [JSON, Math, Reflect]) Object.freeze(one)`
