import { defineExports, exportAll } from '../../../platform/compiler/namespace.ts'
import { captureCallSites } from '../describe/call-sites.ts'
import { currentProcess, throwIfInterrupted } from '../emulated-process.ts'
import { lowerEvalText } from '../loader/compiler.ts'
import { type Coroutine, coroutines, Iteration, spawn } from '../loop/coroutines.ts'
import { inLocale } from './locale.ts'
import { power } from './math.ts'
import { changing, reflecting } from './patches.ts'
import { withVirtualFrames } from './stack-hooks.ts'
import { createStrictGlobal } from './strict-global.ts'

/**
 * The helpers that a program's lowered (rewritten) code calls through `$lc`. `changing` and
 * `reflecting` track writes to objects that all processes share.
 */
export const runtime = {
  ...coroutines,
  changing,
  reflecting,
  // Fills in the default locale among the arguments of a call.
  inLocale,
  power,
  fromAsync,
  defineExports,
  exportAll,
  importFromCaller,
  withVirtualFrames,
  throwIfInterrupted,
  /** The `this` of a sloppy function: in a plain call it is the process's global object. */
  receiver: (self: unknown, global: object) => (self === globalThis ? global : self),
  /** Returns a proxy on which `=` has the effect of `**=` on the target. */
  raising: (target: object) =>
    new Proxy(changing(target), {
      set: (_, key, exponent) =>
        Reflect.set(target, key, power(Reflect.get(target, key), exponent)),
    }),
  /** Prepares the argument of a direct `eval`. */
  evalText: (text: unknown) => (typeof text === 'string' ? lowerEvalText(text, true) : text),
}

const evaluateInScope = new Function(
  '$lc',
  '$global',
  '$declared',
  '$lcLink',
  '$text',
  'return eval($text)',
)

/** An indirect `eval`, with the globals of a process. Its declarations do not become globals. */
export function evaluateGlobally(global: object, text: unknown): unknown {
  if (typeof text !== 'string') return text
  return evaluateInScope.call(
    global,
    runtime,
    global,
    createStrictGlobal(global),
    importFromCaller,
    lowerEvalText(text, false),
  )
}

/** The `import()` of code that has no file, such as that of `new Function`. */
function importFromCaller(specifier: unknown): unknown {
  const { launch, modules } = currentProcess()
  const [caller] = captureCallSites(launch.image)
  return modules!.importLater(caller?.source ?? launch.entry, specifier)
}

/** `Array.fromAsync` using emulated promises. Available on every Node.js version. */
function fromAsync(
  items: ArrayLike<unknown>,
  map?: (item: unknown, index: number) => unknown,
  self?: unknown,
) {
  return spawn(function* (): Coroutine<unknown[]> {
    if (map !== undefined && typeof map !== 'function')
      throw new TypeError(`${String(map)} is not a function`)
    const isIterable = Symbol.asyncIterator in Object(items) || Symbol.iterator in Object(items)
    const iteration = new Iteration(isIterable ? items : Array.from(items))
    const results: unknown[] = []
    try {
      while (iteration.accept(yield iteration.next()))
        results.push(map ? yield map.call(self, iteration.value, results.length) : iteration.value)
    } finally {
      yield* iteration.close(true)
    }
    return results
  })
}
