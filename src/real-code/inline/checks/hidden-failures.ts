// Finds the assertions that failed without failing the run, because a `catch`, often a library's,
// or a pending `finally` kept the error. A failure is noticed when its error is constructed, since
// nothing reports a caught exception. It is forgotten if the test turns out to expect that error.
//
// When the run ends, a remaining failure fails it if it is a check of the test, unless the test has
// retried or replaced it. Any other gets a warning: the code under test may validate its input with
// `assert`.

import { AssertionError } from 'node:assert'
import { types } from 'node:util'
import { formatRunName } from '../../../search/runs/run-name.ts'
import { className } from '../../../simulator/data/kind.ts'
import {
  applyLevels,
  type Diagnostic,
  type DiagnosticLevels,
  emitFailureHint,
  isErrorLevel,
} from '../../../simulator/kernel/diagnostics.ts'
import { UnavailableStateError } from '../../../simulator/kernel/errors.ts'
import { isUserPath, parseFrames, type StackFrame } from '../../../simulator/kernel/stack-frames.ts'
import type { SimulatedEnvironment } from '../../../simulator/simulation/loop/simulated-environment.ts'
import { findCurrentNode, type Incarnation } from '../node/incarnation.ts'
import { type VirtualFunction, wrap } from '../node/wrappers.ts'
import { getFailedAssertions } from '../run/failed-assertions.ts'
import { getCurrentOwner } from '../run/ownership.ts'
import type { RunState } from '../run/run-state.ts'
import { testRunner } from '../run/test-runner.ts'
import { type CapturedStack, captureStack, findUserFrame, withoutStacks } from '../stack-frames.ts'
import { getTaskErrors } from './broken-tasks.ts'
import { isInCondition } from './conditions.ts'

/** Every run's stack traces have this many frames, so a run and its repetition agree on them. */
const callersMax = 5

const caughtCheck: Diagnostic = {
  code: 'hidden-failure',
  case: 'caught-check',
  subject: 'assertion',
  message: '',
}

/** The flags of each run's latest call of vitest's `expect`. */
export const latestExpects = new WeakMap<RunState, { readonly soft?: boolean }>()

export function noteFailedAssertion(node: Incarnation, error: Error): void {
  const { run, name, eventCount } = node
  if (run.phase === 'awaiting-exits') return
  // vitest itself reports the failure of `expect.soft`.
  const isExcused = !isOfAssert(error) && latestExpects.get(run)?.soft === true
  const isReplaceable = !isOfAssert(error) && !isChaiError(error)
  getFailedAssertions(run).set(error, { node: name, eventCount, isExcused, isReplaceable })
}

/** A matcher may also fail with an ordinary error, as `toBeLessThan` does for `undefined`. */
export function noteMatcherError(node: Incarnation, error: unknown): void {
  // This one only postpones a condition, as when a table is locked.
  if (error instanceof UnavailableStateError) return
  if (types.isNativeError(error) && !getFailedAssertions(node.run).has(error))
    noteFailedAssertion(node, error)
}

/** Call it if an error of chai comes from a comparison, and not from `expect.fail`. */
export function noteFailedComparison({ run }: Incarnation, error: unknown): void {
  const failure = getFailedAssertions(run).get(error as Error)
  if (failure !== undefined) failure.isReplaceable = true
}

/** Whether an error is that of a built-in matcher. */
export const isChaiError = (error: unknown): boolean =>
  error instanceof Error && error.constructor === testRunner.chaiErrorClass

/** The errors of assertion libraries that do not belong to Node.js or the test runner. */
const libraryErrors = new WeakSet<object>()

/** Whether an error is that of a check which cannot be seen to pass, unlike an `expect`. */
function isOfAssert(error: unknown): boolean {
  return error instanceof AssertionError || libraryErrors.has(error as object)
}

/** The errors of chai capture their stack trace as they are constructed. */
function captureStackTrace(original: object, self: unknown, [target, start]: unknown[]): void {
  // V8 ignores a proxy, and would then include this frame.
  const isStart = typeof start === 'function' && !types.isProxy(start)
  Reflect.apply(original as () => void, self, [target, isStart ? start : captureStackTrace])
  const node = getCurrentOwner() as Incarnation | null
  const error = target as Error
  if (node === null || className(error) !== 'AssertionError') return
  if (isOfAssert(error) || isChaiError(error)) return
  libraryErrors.add(error)
  noteFailedAssertion(node, error)
}

const observedError = new Proxy(Error, {
  construct(target, args, newTarget) {
    const construct = () => Reflect.construct(target, args, newTarget)
    // chai replaces the stack trace at once, and each failed attempt of a poll would pay for both.
    const isChai = newTarget === testRunner.chaiErrorClass
    const error = isChai ? withoutStacks(construct) : construct()
    const node = findCurrentNode()
    if (node !== null) noteFailedAssertion(node, error)
    return error
  },
})

export function observeAssertionLibraries(realm: { readonly Error: object }): void {
  wrap(realm.Error, 'captureStackTrace', { apply: captureStackTrace })
}

/** Makes the `super(…)` of the errors of `assert` and vitest's `expect` report to the current run. */
export function observeAssertionErrors(customMatcherError: unknown): void {
  observeAssertionLibraries(globalThis)
  for (const errorClass of [AssertionError, testRunner.chaiErrorClass, customMatcherError])
    if (errorClass && Object.getPrototypeOf(errorClass) === Error)
      Object.setPrototypeOf(errorClass, observedError)
}

/** Wraps a check such as `assert.throws`: what fails during a call that passes is expected. */
export const expectErrors: VirtualFunction = ({ run }, _, callOriginal) => {
  const { size } = getFailedAssertions(run)
  const result = callOriginal()
  keepFirstFailures(run, size)
  return result
}

/** A custom matcher may catch the failures of its own checks. An async one has not passed yet. */
export function callMatcherWithChecks({ run }: Incarnation, call: () => unknown): unknown {
  const { size } = getFailedAssertions(run)
  const result = call()
  if (!types.isPromise(result)) keepFirstFailures(run, size)
  return result
}

function keepFirstFailures(run: RunState, count: number): void {
  const failures = getFailedAssertions(run)
  for (const error of [...failures.keys()].slice(count)) failures.delete(error)
}

/** Notes that the test expects this error, so a `catch` does not hide it. */
export function expectError(run: RunState, error: unknown): void {
  getFailedAssertions(run).delete(error as Error)
  getTaskErrors(run).delete(error as Error)
}

/**
 * Call it with the value of each `expect`. A test that checks the error of an `assert` expects it.
 * Other failures have reached a `catch` by mistake, as in `try { await call(); expect.fail() }`.
 */
export function forgetInspectedError({ run }: Incarnation, value: unknown): void {
  const isAbout = (error: Error) =>
    [error, error.message, error.name, `${error.name}: ${error.message}`].includes(value as Error)
  for (const error of getTaskErrors(run).keys().filter(isAbout)) getTaskErrors(run).delete(error)
  for (const [error, failure] of getFailedAssertions(run))
    if (isAbout(error)) failure.isReplaceable = false
  if (!getFailedAssertions(run).has(value as Error)) return
  if (isOfAssert(value) && (value as AssertionError).operator !== 'fail')
    getFailedAssertions(run).delete(value as Error)
}

/**
 * Call it when a matcher begins. If the body has waited since that line failed, this is a retry. On
 * another node, it is a stub's check of another request, which says nothing about the first.
 */
export function excuseRetriedExpect(node: Incarnation): void {
  const { run, name, eventCount, instance } = node
  if (getFailedAssertions(run).size === 0) return
  excuseReplacedExpect(node)
  if (!instance.spec.definition.isDriver) return
  let line: string | undefined
  for (const [error, failure] of getFailedAssertions(run)) {
    const hasWaited = failure.eventCount < eventCount || isInCondition()
    if (failure.isExcused || failure.node !== name || !hasWaited) continue
    line ??= findLine(captureStack())
    failure.isExcused = line !== undefined && line === findLine(error)
  }
}

/** In `try { expect(…) } catch { expect(…) }`, the same function goes on at once to a later check. */
function excuseReplacedExpect({ run, name, eventCount }: Incarnation): void {
  let current: StackFrame[] | undefined
  for (const [error, failure] of getFailedAssertions(run)) {
    const isRecent = failure.node === name && failure.eventCount === eventCount
    if (failure.isExcused || !failure.isReplaceable || !isRecent) continue
    current ??= listTestCallers(run, captureStack())
    failure.isExcused = isLaterInSameCall(listTestCallers(run, error), current)
  }
}

/** Lists a check and its direct callers, outermost first. Empty if one is not in the test's files. */
function listTestCallers({ testFiles }: RunState, { stack }: CapturedStack): StackFrame[] {
  const frames = parseFrames(stack)
  const isInTest = ({ path }: StackFrame) => testFiles?.includes(path) === true
  const callers = takeDirectCallers(frames, frames.findIndex(isInTest))
  return callers.every(isInTest) ? callers.reverse() : []
}

/** The two checks may also be in two helpers that one function calls. */
function isLaterInSameCall(earlier: readonly StackFrame[], later: readonly StackFrame[]): boolean {
  const fork = earlier.findIndex(({ text }, depth) => text !== later[depth]?.text)
  if (fork < 0 || earlier.length !== later.length) return false
  const [from, to] = [earlier[fork]!, later[fork]!]
  return (
    from.functionName === to.functionName && (to.line - from.line || to.column - from.column) > 0
  )
}

function findLine(captured: CapturedStack): string | undefined {
  const [frame] = parseFrames(findUserFrame(captured))
  return frame && `${frame.path}:${frame.line}`
}

/**
 * Returns the first check of the test that has failed in the run, and is not excused.
 * @param lastEvent The test node's `eventCount` when the body returned.
 */
export function findHiddenFailure(
  { run, name }: Incarnation,
  lastEvent: number,
): { readonly error: Error; readonly node: string } | null {
  const { testFiles } = run
  if (testFiles === null) return null
  for (const [error, failure] of getFailedAssertions(run)) {
    if (isOfAssert(error) && !failure.isExcused) {
      const isInTest = listCallerPaths(error).map((path) => testFiles.includes(path))
      // An `assert` that passes cannot be observed. So it counts as retried if the body has caught
      // it without the help of another file, and has then waited.
      const mayBeRetried = failure.node === name && failure.eventCount < lastEvent
      failure.isExcused = !isInTest[0] || (mayBeRetried && !isInTest.includes(false))
    }
    if (!failure.isExcused) return { error, node: failure.node }
  }
  return null
}

/** Fails the run with the result of `findHiddenFailure`, if there is one. */
export function failIfHidden(
  test: Incarnation,
  lastEvent: number,
  levels: DiagnosticLevels | undefined,
): void {
  const { run } = test
  if (run.failure !== null || getFailedAssertions(run).size === 0) return
  if (!applyLevels([caughtCheck], levels).some(isErrorLevel)) return
  const hidden = findHiddenFailure(test, lastEvent)
  if (hidden === null) return
  emitFailureHint(
    `This check failed on '${hidden.node}', but a catch or a pending finally hid its error. To retry a check, use expect.poll or sim.until. To fail a call on purpose, throw an ordinary Error. To accept this, set diagnostics: { 'hidden-failure:assertion': 'off' }.`,
  )
  run.fail(hidden.error)
}

/** Lists the files of an `assert` and its direct callers. Node's `fetch` has assertions too. */
function listCallerPaths({ stack }: Error): string[] {
  const frames = parseFrames(stack)
  const start = frames.findIndex(
    ({ path }) => isUserPath(path) || path.startsWith('node:internal/deps/'),
  )
  return takeDirectCallers(frames, start).map(({ path }) => path)
}

function takeDirectCallers(frames: readonly StackFrame[], start: number): StackFrame[] {
  if (start < 0) return []
  const callers = frames.slice(start, start + callersMax)
  const end = callers.findIndex(({ path, isAsync }, at) => at > 0 && (isAsync || !isUserPath(path)))
  return end < 0 ? callers : callers.slice(0, end)
}

/** Returns a warning about the first hidden failure of a run that passed. */
export function describeHiddenFailure(state: RunState): string | undefined {
  const { seed } = state.environment as SimulatedEnvironment
  const [first] = getFailedAssertions(state)
  if (first === undefined) return undefined
  const [error, { node }] = first
  return `an assertion failed on '${node}' with ${formatRunName(seed)}, but a catch or a pending finally hid the error: ${error.message}\nIgnore this if the test expects that error or retries the check; expect(…).rejects, toThrow, expect.poll and sim.until do so without a warning.`
}
