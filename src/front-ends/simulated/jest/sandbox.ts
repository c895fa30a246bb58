// Jest runs each test file in a `vm` context with its own globals and a copy of `process`, while
// lightcone runs outside it. During a simulation, the sandbox's clocks, timers and random sources
// forward to those outside, which are virtual in an inline node and forbidden in a handler.

import { types } from 'node:util'
import { wrapRaces } from '../../../real-code/inline/checks/continuations.ts'
import { observeAssertionLibraries } from '../../../real-code/inline/checks/hidden-failures.ts'
import { wrapDateFormats, wrapTemporalClock } from '../../../real-code/inline/globals/clocks.ts'
import { wrapStackFormatter } from '../../../real-code/inline/globals/stack-formatter.ts'
import { wrapUnhookedCallbacks } from '../../../real-code/inline/globals/unhooked-callbacks.ts'
import { type AnyFunction, wrap, wrapGetter } from '../../../real-code/inline/node/wrappers.ts'
import { getActiveOwner } from '../../../real-code/inline/run/ownership.ts'
import { wrapWebAssembly } from '../../../real-code/inline/sockets/http.ts'
import { isDeterminismGuardActive } from '../../../simulator/simulation/determinism-guard.ts'
import { consoleMethods } from '../../../simulator/simulation/simulated-console.ts'

export type Sandbox = typeof globalThis

/** The functions that all simulated code gets from outside, by the path of their owner. */
const nondeterministicFunctions = {
  globalThis: [
    'setTimeout',
    'setInterval',
    'setImmediate',
    'clearTimeout',
    'clearInterval',
    'clearImmediate',
    'queueMicrotask',
  ],
  Math: ['random'],
  Date: ['now'],
  performance: ['now'],
  process: ['nextTick', 'hrtime', 'uptime', 'exit'],
  'process.hrtime': ['bigint'],
}

/** Those that only inline nodes do. */
const nodeFunctions = {
  process: [
    'on',
    'once',
    'addListener',
    'prependListener',
    'prependOnceListener',
    'off',
    'removeListener',
    'removeAllListeners',
    'listeners',
    'rawListeners',
    'listenerCount',
    'kill',
    'execve',
    'cpuUsage',
    'threadCpuUsage',
  ],
  'process.report': ['writeReport'],
  'console._stdout': ['write'],
  'console._stderr': ['write'],
  Atomics: ['waitAsync'],
  Intl: ['DateTimeFormat'],
  console: [...consoleMethods, 'assert'],
}

const isInNode = () => getActiveOwner() !== null
const isSimulating = () => isInNode() || isDeterminismGuardActive()

const readPath = (root: object, path: string) =>
  path.split('.').reduce((owner, key) => Reflect.get(owner, key), root) as Record<
    string,
    AnyFunction
  >

function forward(
  sandbox: Sandbox,
  functions: Record<string, string[]>,
  applies: () => boolean,
): void {
  for (const [path, names] of Object.entries(functions)) {
    const owner = readPath(sandbox, path)
    const outside = readPath(globalThis, path)
    if (owner === undefined || owner === outside) continue
    for (const name of names) {
      const select = (original: AnyFunction) =>
        applies() ? readPath(globalThis, path)[name]! : original
      // Jest has copied some wrappers from outside, which `wrap` would leave as they are.
      if (owner[name] === outside[name]) owner[name] = copyFunction(outside[name]!)
      wrap(owner, name, {
        apply: (original, self, args) =>
          Reflect.apply(select(original), applies() ? outside : self, args),
        construct: (original, args, newTarget) =>
          Reflect.construct(select(original), args, newTarget),
      })
    }
  }
}

/** Unlike a proxy, the copy has its own properties, such as `hrtime.bigint`. */
function copyFunction(original: AnyFunction): AnyFunction {
  function copy(this: unknown, ...args: unknown[]): unknown {
    return Reflect.apply(original, this, args)
  }
  return Object.defineProperties(copy, Object.getOwnPropertyDescriptors(original))
}

function forwardDate(sandbox: Sandbox): void {
  const { Date: original } = sandbox
  const readNow = () => (isSimulating() ? [Date.now()] : [])
  wrap(sandbox, 'Date', {
    construct: (target, args, newTarget) =>
      Reflect.construct(target, args.length === 0 ? readNow() : args, newTarget),
    apply: (target) => String(Reflect.construct(target, readNow())),
  })
  if (original.prototype.constructor === original) original.prototype.constructor = sandbox.Date
}

/** Calling it again is harmless. */
export function wrapSandbox(sandbox: Sandbox): void {
  forward(sandbox, nondeterministicFunctions, isSimulating)
  forward(sandbox, nodeFunctions, isInNode)
  forwardDate(sandbox)
  wrapDateFormats(sandbox)
  wrapTemporalClock(sandbox)
  wrapRaces(sandbox)
  wrapUnhookedCallbacks(sandbox)
  observeAssertionLibraries(sandbox)
  wrapStackFormatter(sandbox)
  wrapWebAssembly(sandbox)
  wrapGetter(sandbox.process, 'pid', () => process.pid)
}

/**
 * Makes `instanceof` outside the sandbox accept the test's errors and collections, and lets nodes
 * recognize the errors of lightcone and of Node.js.
 */
export function shareBuiltInTypes(sandbox: Sandbox): void {
  acceptAsInstances(Error, types.isNativeError)
  acceptAsInstances(Map, types.isMap)
  acceptAsInstances(Set, types.isSet)
  acceptAsInstances(Date, types.isDate)
  acceptAsInstances(sandbox.Error, (value) => isInNode() && value instanceof Error)
}

function acceptAsInstances(
  type: { readonly prototype: unknown },
  isInstance: (value: unknown) => boolean,
): void {
  const isOrdinaryInstance = Function.prototype[Symbol.hasInstance]
  Object.defineProperty(type, Symbol.hasInstance, {
    configurable: true,
    value(this: typeof type, value: unknown) {
      // Subclasses inherit this method.
      return (
        isOrdinaryInstance.call(this, value) ||
        (this.prototype === type.prototype && isInstance(value))
      )
    },
  })
}
