// `node:vm`. A context is a real one, whose clock, randomness and promises are those of the process.
// Its code is lowered like the program's own. Code takes no virtual time, so no `timeout` expires.

import node from 'node:vm'
import { currentProcess, unsupported } from '../emulated-process.ts'
import { lowerEvalText } from '../loader/compiler.ts'
import { ProgramFunction } from '../realm/function-constructor.ts'
import { evaluateGlobally, runtime } from '../realm/lowered-operations.ts'

/** The built-ins of the language that are not deterministic. */
const EMULATED_GLOBALS = [
  'Promise',
  'Date',
  'Temporal',
  'Math',
  'Intl',
  'WeakRef',
  'FinalizationRegistry',
  'Atomics',
  'WebAssembly',
]

/** Declares the variables of lowered code, and evaluates to a function that sets the helpers. */
const PREAMBLE =
  'const $global = this; let $lc, $lcLink; (helpers) => { $lc = helpers; $lcLink = helpers.importFromCaller }'

function createContext(
  sandbox: object = {},
  { codeGeneration }: node.CreateContextOptions = {},
): object {
  if (typeof sandbox === 'object' && node.isContext(sandbox)) return sandbox
  const owner = currentProcess()
  const missingNames = EMULATED_GLOBALS.filter(
    (name) => typeof sandbox === 'symbol' || !(name in sandbox),
  )
  const context = node.createContext(sandbox, { codeGeneration })
  node.runInContext(PREAMBLE, context)(runtime)
  for (const name of missingNames) {
    const value = Reflect.get(owner.global!, name)
    if (!Reflect.defineProperty(context, name, { value, writable: true, configurable: true }))
      owner.abortUnsupported('vm.createContext of a frozen object', 'freeze it afterwards')
  }
  return context
}

class Script {
  readonly #text: string
  #lowered: node.Script | undefined

  constructor(text: unknown) {
    this.#text = String(text)
    // Throws for a syntax error.
    new node.Script(this.#text)
  }

  runInContext(context: object): unknown {
    this.#lowered ??= new node.Script(lowerEvalText(this.#text, true))
    return this.#lowered.runInContext(context, { displayErrors: false })
  }

  runInNewContext(sandbox?: object): unknown {
    return this.runInContext(createContext(sandbox))
  }

  runInThisContext(): unknown {
    return runInThisContext(this.#text)
  }

  createCachedData(): never {
    return unsupported('vm.Script#createCachedData', 'turn off the code cache')()
  }
}

function runInThisContext(text: string): unknown {
  return evaluateGlobally(currentProcess().global!, text)
}

function compileFunction(
  body: string,
  parameters: readonly string[] = [],
  { parsingContext, contextExtensions }: node.CompileFunctionOptions = {},
): unknown {
  if (contextExtensions?.length)
    currentProcess().abortUnsupported('contextExtensions of vm.compileFunction', 'use parameters')
  return parsingContext === undefined
    ? ProgramFunction(...parameters, body)
    : new Script(`(function (${parameters}) {${body}\n})`).runInContext(parsingContext)
}

export const vm = {
  Script,
  createScript: (text: string): Script => new Script(text),
  createContext,
  isContext: node.isContext,
  compileFunction,
  runInThisContext,
  runInContext: (text: string, context: object): unknown => new Script(text).runInContext(context),
  runInNewContext: (text: string, sandbox?: object): unknown =>
    new Script(text).runInNewContext(sandbox),
}
