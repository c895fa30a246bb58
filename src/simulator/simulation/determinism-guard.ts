// Keeps simulated code deterministic. While it runs, globals such as `Math.random` and `setTimeout`
// are replaced by traps: functions that throw and name the `ctx` method to use.

import { type StructuredClone, wrapStructuredClone } from '../data/structured-clone.ts'
import { activities, runAsActivity } from '../kernel/activity.ts'
import { UsageError } from '../kernel/errors.ts'
import { createRuntimeError, type RuntimeVersions } from '../kernel/runtimes.ts'
import { divertToPrinter, isPrintingMethod } from './simulated-console.ts'

/** Nondeterministic globals, each with its replacement. */
const forbiddenGlobals: readonly (readonly [path: string, instead: string])[] = [
  ['Math.random', 'ctx.random'],
  ['Date.now', 'ctx.now'],
  ['performance.now', 'ctx.now'],
  ['Temporal.Now.instant', 'ctx.now'],
  ['Temporal.Now.plainDateISO', 'ctx.now'],
  ['Temporal.Now.plainDateTimeISO', 'ctx.now'],
  ['Temporal.Now.plainTimeISO', 'ctx.now'],
  ['Temporal.Now.zonedDateTimeISO', 'ctx.now'],
  ['setTimeout', 'ctx.after(delay, timeout), or ctx.sleep(delay) in a program'],
  ['setInterval', 'ctx.after(delay, timeout), set again in its handler'],
  ['setImmediate', 'ctx.after(0, timeout)'],
  ['queueMicrotask', 'ctx.after(0, timeout)'],
  ['requestAnimationFrame', 'ctx.after(delay, timeout)'],
  ['fetch', 'ctx.send(to, message)'],
  ['process.nextTick', 'ctx.after(0, timeout)'],
  ['process.hrtime', 'ctx.now'],
  ['process.uptime', 'ctx.now'],
  ['process.threadCpuUsage', 'ctx.now'],
  ['process.execve', 'ctx.send(to, message)'],
  ['crypto.randomUUID', 'ctx.random'],
  ['crypto.getRandomValues', 'ctx.random'],
  ['crypto.randomUUIDv7', 'ctx.random and ctx.now'],
  ['crypto.randomBytes', 'ctx.random'],
  ['crypto.randomFillSync', 'ctx.random'],
  ['crypto.randomInt', 'ctx.random'],
]

/** Simulated code has called a nondeterministic global. */
export class NondeterminismError extends UsageError {
  /** Such as `Math.random`. Private, so that it is not printed as a field of the error. */
  readonly #globalName: string

  constructor(globalName: string, message: string) {
    super(message)
    this.#globalName = globalName
  }

  get globalName(): string {
    return this.#globalName
  }
}

type Patchable = Record<string, unknown>

interface Trap {
  readonly owner: Patchable
  readonly name: string
  readonly trap: unknown
  original: unknown
}

const globals = globalThis as unknown as Patchable
let traps: Trap[] | null = null
let guardDepth = 0
/** Whether `withoutDeterminismGuard` has lifted the traps. */
let isLifted = false

/**
 * Replacements of globals that the guard leaves in place, because they are deterministic for some
 * callers. For all other callers they must call {@link enforceDeterminismGuard}.
 */
export let selfGuardingGlobals: WeakSet<object> | undefined

export function setSelfGuardingGlobals(replacements: WeakSet<object> | undefined): void {
  selfGuardingGlobals = replacements
}

/** The traps refer to `Date`, so code that replaces it between two runs must call this. */
export function resetTraps(): void {
  if (guardDepth === 0) traps = null
}

/** Whether simulated code is running. */
export const isDeterminismGuardActive = (): boolean => guardDepth > 0 && !isLifted

/** @throws UsageError if simulated code is running and may not call the global at `path`. */
export function enforceDeterminismGuard(path: string): void {
  if (!isDeterminismGuardActive()) return
  const forbidden = forbiddenGlobals.find(([name]) => name === path)
  if (forbidden !== undefined) createTrap(...forbidden)()
}

/**
 * Runs simulated code with the global sources of time, randomness and concurrency replaced by
 * traps, which throw a `UsageError` that names the alternative. Restores the globals afterwards.
 */
export function withDeterminismGuard<Result>(body: () => Result): Result {
  traps ??= createTraps()
  const outerDepth = guardDepth++
  if (outerDepth === 0)
    for (const trap of traps) {
      trap.original = trap.owner[trap.name]
      if (!selfGuardingGlobals?.has(trap.original as object)) trap.owner[trap.name] = trap.trap
    }
  try {
    // The activity tells the watchdog for hung handlers whether user code is running.
    return runAsActivity(activities.events, body)
  } finally {
    // An interrupted loop skips the `finally` blocks of nested calls.
    guardDepth = outerDepth
    if (outerDepth === 0) restoreOriginals(traps)
  }
}

/** Lifts the traps for the simulator's own work during a run, such as compiling a file. */
export function withoutDeterminismGuard<Result>(body: () => Result): Result {
  if (guardDepth === 0) return runAsActivity(activities.internal, body)
  const current = traps!.map(({ owner, name }) => owner[name])
  const wasLifted = isLifted
  isLifted = true
  restoreOriginals(traps!)
  try {
    return runAsActivity(activities.internal, body)
  } finally {
    isLifted = wasLifted
    for (const [index, { owner, name }] of traps!.entries()) owner[name] = current[index]
  }
}

interface PromiseHooks {
  /** Returns a function that removes the hook. */
  onInit(hook: (promise: object, parent?: object) => void): unknown
}

let v8: { readonly promiseHooks: PromiseHooks } | undefined

/**
 * Returns `undefined` in a browser.
 * @throws UsageError under Bun, whose hooks exist but throw.
 */
export function getPromiseHooks(): PromiseHooks | undefined {
  // The cast is for the viewer, which is compiled without the types of Node.js.
  const { process } = globalThis as {
    process?: { versions?: RuntimeVersions; getBuiltinModule?(id: string): unknown }
  }
  if (process?.versions?.bun) throw createRuntimeError(process.versions, 'simulations')
  v8 ??= process?.getBuiltinModule?.('node:v8') as typeof v8
  return v8?.promiseHooks
}

function restoreOriginals(installed: readonly Trap[]): void {
  for (const trap of installed) trap.owner[trap.name] = trap.original
}

function createTraps(): Trap[] {
  const created: Trap[] = []
  const process = globals.process as
    | (Patchable & { getBuiltinModule?(id: string): unknown })
    | undefined
  // The module `node:crypto` is not the global `crypto`. Its named imports keep the originals.
  const crypto = process?.getBuiltinModule?.('node:crypto')
  // After a polyfill they are one object, whose second trap would restore the first.
  for (const root of crypto === globals.crypto ? [globals] : [globals, { crypto }])
    for (const [path, alternative] of forbiddenGlobals) {
      const keys = path.split('.')
      const name = keys.pop()!
      let owner: Patchable | undefined = root
      for (const key of keys) owner = owner?.[key] as Patchable | undefined
      if (typeof owner?.[name] !== 'function' || !Reflect.set(owner, name, owner[name])) continue
      created.push({ owner, name, trap: createTrap(path, alternative), original: owner[name] })
    }
  created.push({ owner: globals, name: 'Date', trap: createGuardedDate(), original: globals.Date })
  const { structuredClone } = globals
  if (typeof structuredClone === 'function') {
    const trap = wrapStructuredClone(structuredClone as StructuredClone)
    created.push({ owner: globals, name: 'structuredClone', trap, original: structuredClone })
  }
  if (typeof process?.exit === 'function')
    created.push({ owner: process, name: 'exit', trap: throwOnExit, original: process.exit })
  if (globals.console !== undefined) created.push(createConsoleTrap())
  return created
}

type ConsoleMethod = (...values: unknown[]) => void

const hookedConsoles = new WeakSet<object>()

/**
 * Connects a console that lightcone has created to the printer for good, so that code may also keep
 * a reference to one of its methods, or replace it.
 */
export function hookConsole<Console extends object>(target: Console): Console {
  const methods = target as Record<string, ConsoleMethod>
  for (const [name, original] of Object.entries(methods))
    if (isPrintingMethod(name))
      methods[name] = (...values) => {
        if (!(isDeterminismGuardActive() && divertToPrinter(name, values))) original(...values)
      }
  hookedConsoles.add(target)
  return target
}

/** Stands for any other console during a run, except for async code, which has its own wrappers. */
function createConsoleTrap(): Trap {
  const get = (_: object, name: PropertyKey) => {
    const original = trap.original as Record<PropertyKey, ConsoleMethod>
    if (!isPrintingMethod(name)) return original[name]
    return (...values: unknown[]) => {
      // A test runner's console reads the clock.
      if (!divertToPrinter(name, values)) withoutDeterminismGuard(() => original[name]!(...values))
    }
  }
  const replacement = new Proxy({}, { get })
  const trap: Trap = {
    owner: globals,
    name: 'console',
    original: globals.console,
    get trap() {
      const isLeft = selfGuardingGlobals || hookedConsoles.has(this.original as object)
      return isLeft ? this.original : replacement
    },
  }
  return trap
}

/**
 * Replaces `process.exit`, which would end the tests without a verdict, possibly with exit code 0.
 */
export function throwOnExit(code?: unknown): never {
  throw new UsageError(
    `Expected the run to finish, but simulated code called process.exit(${code ?? ''}); throw an error to fail the run.`,
  )
}

/** Each may return a sentence for the error of a trap, about the kind of code that is running. */
export const trapHints: (() => string | null)[] = []

function createTrap(path: string, alternative: string) {
  const fail = () => {
    const hints = trapHints.flatMap((getHint) => getHint() ?? [])
    throw new NondeterminismError(
      path,
      [
        `Expected simulated code to be deterministic, but it called ${path}; use ${alternative}.`,
        ...hints,
      ].join(' '),
    )
  }
  return path === 'process.hrtime' ? Object.assign(fail, { bigint: fail }) : fail
}

/** Returns a `Date` that accepts explicit times but throws if asked for the current time. */
function createGuardedDate(): unknown {
  const RealDate = globals.Date as new (...time: unknown[]) => object
  const fail = createTrap('new Date()', 'ctx.now')
  return new Proxy(RealDate, {
    construct(target, time, newTarget) {
      if (time.length === 0) fail()
      return Reflect.construct(target, time, newTarget)
    },
    apply: fail,
  })
}
