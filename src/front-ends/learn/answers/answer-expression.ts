import { CALL_DEPTH_MAX } from './answer-limits.ts'

/** The file that has an answer's exports. */
export const ENTRY_FILE = 'index.ts'

/** The function that a compiled answer calls once per loop iteration and function call. */
export const STEP_FUNCTION = '__lightconeStep'

const THROW_SLOT = '__lightconeThrown'

/** Inserted after each `throw` of an answer, to locate a thrown value that has no stack trace. */
export const THROW_PREFIX = ` ${THROW_SLOT}.value = `

const CALL_DEPTH = '__lightconeDepth'
const TOO_DEEP = `Calls are nested more than ${CALL_DEPTH_MAX} deep: is there an infinite recursion?`

/** Inserted around the body of a function, to count the calls that are active. */
export const ENTER_CALL = `try { if (++${CALL_DEPTH} > ${CALL_DEPTH_MAX}) throw new RangeError('${TOO_DEEP}');`
export const LEAVE_CALL = `} finally { ${CALL_DEPTH}-- }`

/**
 * The globals through which an answer could reach the grader, or its nodes each other. A site has no
 * `SharedArrayBuffer`.
 */
const HIDDEN_GLOBALS = [
  ...['self', 'window', 'lightconeModules', 'lightconeGrader'],
  ...['Atomics', 'SharedArrayBuffer'],
]

/** The entry point through which an answer runs a program in another language. */
export const EXTERNAL_MODULE = 'lightcone/external'

export const ONLY_LABS_RUN_PROGRAMS = `It imports '${EXTERNAL_MODULE}', which only a lab's answer may.`

export function describeForbiddenImport(specifier: string): string {
  return `It imports '${specifier}': an answer imports 'lightcone', and nothing else.`
}

/**
 * Wraps CommonJS modules as the source of an `AnswerModule` function.
 * @param modules The elements of an array of `CompiledModule`, the entry first.
 */
export function createModuleExpression(modules: string): string {
  const parameters = [STEP_FUNCTION, THROW_SLOT, 'globalThis', 'crypto', ...HIDDEN_GLOBALS]
  return `function (${parameters.join(', ')}) { 'use strict'; var ${CALL_DEPTH} = 0; return [${modules}] }`
}
