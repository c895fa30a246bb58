// `vi.waitFor`, `vi.waitUntil` and `expect.poll` on virtual time. vitest's own versions use real
// timers that it keeps to itself, so nodes get these, with the same options and defaults.

import { trackAssertion } from '../../../real-code/inline/globals/assertions.ts'
import { getDeadlines } from '../../../real-code/inline/node/deadlines.ts'
import type { Incarnation } from '../../../real-code/inline/node/incarnation.ts'
import { wrapFunctions } from '../../../real-code/inline/node/wrappers.ts'
import {
  type FailedAssertion,
  getFailedAssertions,
} from '../../../real-code/inline/run/failed-assertions.ts'
import { ms } from '../../../simulator/kernel/time.ts'
import { isThenable } from '../../../simulator/node/step.ts'
import { type MatcherCall, PolledMatcher } from './polled-matcher.ts'
import { findVitestExports, getPollDefaults, listExpects } from './vitest-state.ts'

/** Times are in ms. */
interface PollOptions {
  readonly interval?: number
  readonly timeout?: number
  readonly message?: string
}

type PollCallback = (context: { readonly signal: AbortSignal }) => unknown

type WaitArguments = [attempt: () => unknown, options?: number | PollOptions]

/** `waitFor` retries until nothing is thrown, and `waitUntil` until the result is truthy. */
function wait(
  { run }: Incarnation,
  method: 'waitFor' | 'waitUntil',
  [attempt, options = {}]: WaitArguments,
): Promise<unknown> {
  const {
    interval = 50,
    timeout = 1_000,
    message,
  }: PollOptions = typeof options === 'number' ? { timeout: options } : options
  const timedWait = run.beginWait(`vi.${method}`)
  let lastError: unknown = new Error(`Timed out in ${method}!`)
  return new Promise((resolve, reject) => {
    const timers: NodeJS.Timeout[] = []
    let status: 'idle' | 'attempting' | 'settled' = 'idle'
    const settle = (complete: (outcome: unknown) => void, outcome: unknown) => {
      status = 'settled'
      timers.forEach(clearTimeout)
      complete(outcome)
    }
    const onResult = (result: unknown) => {
      status = 'idle'
      if (result || method === 'waitFor') settle(resolve, result)
    }
    const onError = (error: unknown) => {
      status = 'idle'
      lastError = error
      if (method === 'waitUntil') settle(reject, addMessage(error, message))
      else getFailedAssertions(run).delete(error as Error)
    }
    const check = () => {
      if (status !== 'idle') return status
      status = 'attempting'
      try {
        const result = attempt()
        if (isThenable(result)) Promise.resolve(result).then(onResult, onError)
        else onResult(result)
      } catch (error) {
        onError(error)
      }
      return status
    }
    if (check() === 'settled') return
    const expire = () => {
      run.expiredWaits.set(lastError, timedWait)
      settle(reject, addMessage(lastError, message))
    }
    timers.push(
      setTimeout(expire, timeout + timedWait.extension / ms(1)),
      setInterval(check, interval),
    )
  })
}

/** Retries an assertion. The timeout also ends an attempt in progress, and aborts its signal. */
async function retry(
  node: Incarnation,
  read: PollCallback,
  matcher: PolledMatcher,
  options: PollOptions,
): Promise<unknown> {
  const { run, instance } = node
  const defaults = getPollDefaults()
  const { interval = defaults.interval ?? 50, timeout = defaults.timeout ?? 1_000 } = options
  const timedWait = run.beginWait('expect.poll')
  const dueAt = instance.ctx.steadyNow + Math.round(timeout * ms(1)) + timedWait.extension
  const findTimeLeft = () => Math.max(0, dueAt - instance.ctx.steadyNow)
  const controller = new AbortController()
  const { signal } = controller
  const expiry = Promise.withResolvers<void>()
  const expire = () => {
    expiry.resolve()
    controller.abort()
  }
  const limit = (result: unknown) => {
    if (!isThenable(result)) return result
    getDeadlines(node).set(expire, findTimeLeft())
    return Promise.race([result, expiry.promise])
  }
  let lastError: unknown
  let failure: FailedAssertion | undefined
  while (!signal.aborted) {
    try {
      const value = await limit(read({ signal }))
      if (signal.aborted) break
      const isLast = findTimeLeft() / ms(1) <= interval
      const result = await limit(isLast ? matcher.match(value) : matcher.matchOrReuseError(value))
      if (signal.aborted) break
      return result
    } catch (error) {
      if (error !== lastError) failure = getFailedAssertions(run).get(error as Error)
      lastError = error
      getFailedAssertions(run).delete(error as Error)
    } finally {
      getDeadlines(node).clear(expire)
    }
    const timeLeft = findTimeLeft() / ms(1)
    await new Promise((resolve) => setTimeout(resolve, Math.min(interval, timeLeft)))
    if (timeLeft <= interval) expire()
  }
  lastError ??= new Error("expect.poll() function didn't resolve in time.")
  // Only now does the error count as a failed check, which a `catch` must not hide.
  if (failure)
    getFailedAssertions(run).set(lastError as Error, { ...failure, eventCount: node.eventCount })
  run.expiredWaits.set(lastError, timedWait)
  throw addMessage(lastError, options.message)
}

/** Puts the option `message` before that of an error, unless a matcher has done so. */
function addMessage(error: unknown, message: string | undefined): unknown {
  if (message && error instanceof Error && !error.message.startsWith(`${message}: `))
    Reflect.set(error, 'message', `${message}: ${error.message}`)
  return error
}

/** Records a chain such as `.not.toBe(1)`. */
function recordMatcher(
  onCall: (call: MatcherCall) => unknown,
  path: readonly PropertyKey[] = [],
): unknown {
  return new Proxy(() => {}, {
    get: (_, key) => (key === 'then' ? undefined : recordMatcher(onCall, [...path, key])),
    apply: (_target, _self, args) => onCall({ path, args }),
  })
}

export function wrapPolling(): void {
  wrapFunctions(findVitestExports()?.vi ?? {}, 'vi.', {
    waitFor: (node, args) => wait(node, 'waitFor', args),
    waitUntil: (node, args) => wait(node, 'waitUntil', args),
  })
  for (const expect of listExpects())
    wrapFunctions(expect, 'expect.', {
      poll: (node, [read, options = {}]: [PollCallback, PollOptions?]) =>
        recordMatcher((call) => {
          const matcher = new PolledMatcher(expect, call, options.message)
          return trackAssertion(node, retry(node, read, matcher, options))
        }),
    })
}
