// Reports mistakes in a test body that let a run pass without its checks.

import { types } from 'node:util'
import type { Fault } from '../../../simulator/faults/fault.ts'
import { listFaultWarnings } from '../../../simulator/faults/validate.ts'
import { emitDiagnostic } from '../../../simulator/kernel/diagnostics.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import type { Incarnation } from '../node/incarnation.ts'
import type { Watchers } from '../node/watchers.ts'
import { definePerRun, terminationName } from '../run/run-state.ts'

/**
 * `a.value?.x === b.value?.x` is true while neither node has a value. If the last of the `nodes`
 * that were read has one, it may have met the condition alone, as in `some`.
 */
export function warnOfMissingValues(
  { instance }: Incarnation,
  nodes: readonly (Incarnation | undefined)[],
): void {
  const isUnstarted = nodes.length > 0 && instance.environment.now === 0 && !nodes.at(-1)?.result
  const areAllDown = nodes.length > 1 && !nodes.some((node) => node?.isAlive && node.result)
  if (isUnstarted || areAllDown)
    emitDiagnostic({
      code: 'suspicious-code',
      subject: 'missing-values',
      message:
        'sim.until was met while nodes that it reads were down or had not started. Unless that is intended, wait for their values too.',
    })
}

/** Reports what the end of a run cuts short. */
export function warnOfUnfinishedWork(
  test: Incarnation,
  watchers: Watchers,
  { holds }: Scenario,
): void {
  const hasInvariant =
    holds.some(({ name, type }) => name !== terminationName && type !== 'sometimes') ||
    [...watchers].some(({ method }) => method === 'sim.always')
  if (hasInvariant) warnOfUncheckedMessage(test)
  if (test.unawaited!.size > 0)
    emitDiagnostic({
      code: 'dropped-work',
      subject: 'unawaited-call',
      message:
        'the test ended during a sim.sleep, a sim.call or a call of a fake. Add await, or use sim.send.',
    })
}

export function warnOfUnawaitedEnding(): void {
  emitDiagnostic({
    code: 'dropped-work',
    case: 'early-end',
    subject: 'sim.endFaults',
    message:
      'the test body returned before sim.endFaults() had finished, so its checks missed what the faults delayed. Add await.',
  })
}

function warnOfUncheckedMessage({ run, lastSend, instance }: Incarnation): void {
  if (lastSend?.at !== instance.environment.now) return
  if (run.receivedAt.get(lastSend.to) !== lastSend.at)
    emitDiagnostic({
      code: 'dropped-work',
      case: 'early-end',
      subject: 'last-message',
      message: `the test ended before its last message reached '${lastSend.to}' and was checked. Use sim.call, or wait.`,
    })
}

/** The node of each `expect(…)` whose matcher has not been called. */
export const getUnmatchedExpects = definePerRun(() => new Map<object, Incarnation>())

export function warnOfUnmatchedExpect({ run }: Incarnation): void {
  // A crash may come between `expect(…)` and a matcher whose argument is awaited.
  if ([...getUnmatchedExpects(run).values()].some(({ isAlive }) => isAlive))
    emitDiagnostic({
      code: 'suspicious-code',
      case: 'empty-check',
      subject: 'expect/matcher',
      message:
        'expect() was called without a matcher, and so checked nothing. Call one, such as toBe(true).',
    })
}

interface MatcherCall {
  readonly value: unknown
  readonly matcher: string
  readonly expected: unknown
  readonly isNegated: boolean
}

/** Call it for a matcher without `resolves` or `rejects`. */
export function warnOfPromise({ value, matcher, expected, isNegated }: MatcherCall): void {
  const alwaysPasses = isNegated || matcher === 'toBeDefined' || matcher === 'toBeTruthy'
  if (types.isPromise(value) && alwaysPasses)
    emitDiagnostic({
      code: 'suspicious-code',
      // A test may mean to compare two promises.
      ...(!types.isPromise(expected) && { case: 'empty-check' }),
      subject: 'expect/promise',
      message: `${matcher} was given a promise, not its result, and so checked nothing. Add await.`,
    })
}

export function warnOfIgnoredResult(result: unknown): void {
  if (result === false)
    emitDiagnostic({
      code: 'ignored-input',
      case: 'ignored-code',
      subject: 'body-result',
      message: 'the test body returned false, which is ignored. Use expect.',
    })
}

export function warnOfDoneCallback(body: { readonly length: number }, result: unknown): void {
  if (result === undefined && body.length > 1)
    emitDiagnostic({
      code: 'ignored-input',
      case: 'ignored-code',
      subject: 'done-callback',
      message:
        'the test body gets no done callback, so its run did not wait for one. Return a promise.',
    })
}

export function warnOfIneffectiveFault(fault: Fault, { nodes }: Scenario): void {
  for (const message of listFaultWarnings(fault, nodes))
    emitDiagnostic({ code: 'ignored-input', subject: `fault ${fault.type}`, message })
}

/** Returns a handle that reports `handle.field` in place of `handle.value.field`. */
export function watchHandleFields<Handle extends object>(
  handle: Handle,
  getValue: () => unknown,
): Handle {
  return new Proxy(handle, {
    get(_, key) {
      if (typeof key === 'string' && !(key in handle) && Object.hasOwn(getValue() ?? {}, key))
        emitDiagnostic({
          code: 'suspicious-code',
          case: 'empty-check',
          subject: `handle/${key}`,
          message: `a node's handle has no ${key}, so the test read undefined. Read value.${key}.`,
        })
      return Reflect.get(handle, key)
    },
  })
}

export function warnOfGenerator(task: unknown): void {
  if (types.isGeneratorFunction(task))
    emitDiagnostic({
      code: 'ignored-input',
      case: 'ignored-code',
      subject: 'generator',
      message: 'a node or task is a generator, which is not run. Remove the *.',
    })
}
