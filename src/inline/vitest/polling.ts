// `vi.waitFor`, `vi.waitUntil` and `expect.poll` on virtual time. vitest's own versions use real
// timers that it keeps to itself, so nodes get these, with the same options and defaults.

import { ms } from '../../simulator/kernel/time.ts'
import { isThenable } from '../../simulator/node/step.ts'
import { trackAssertion } from '../globals/assertions.ts'
import { wrapFunctions } from '../globals/wrappers.ts'
import type { Incarnation } from '../run/incarnation.ts'
import { type MatcherCall, PolledMatcher } from './polled-matcher.ts'
import { findVitestExports, getPollDefaults, listExpects } from './vitest-state.ts'

/** Times are in ms. */
interface PollOptions {
  readonly interval?: number
  readonly timeout?: number
  readonly message?: string
}

type WaitArguments = [attempt: () => unknown, options?: number | PollOptions]

/** `waitFor` retries until nothing is thrown, and `waitUntil` until the result is truthy. */
function wait(
  { run }: Incarnation,
  method: 'waitFor' | 'waitUntil',
  [attempt, options = {}]: WaitArguments,
): Promise<unknown> {
  const { interval = 50, timeout = 1_000 }: PollOptions =
    typeof options === 'number' ? { timeout: options } : options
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
      if (method === 'waitUntil') settle(reject, error)
      else run.failedAssertions.delete(error as Error)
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
      settle(reject, lastError)
    }
    timers.push(
      setTimeout(expire, timeout + timedWait.extension / ms(1)),
      setInterval(check, interval),
    )
  })
}

/** Retries an assertion. The first attempt that starts after the timeout is the last. */
async function retry(
  { run }: Incarnation,
  check: (isLast: boolean) => Promise<unknown>,
  options: PollOptions,
): Promise<unknown> {
  const defaults = getPollDefaults()
  const { interval = defaults.interval ?? 50, timeout = defaults.timeout ?? 1_000 } = options
  const timedWait = run.beginWait('expect.poll')
  const deadline = performance.now() + timeout + timedWait.extension / ms(1)
  for (;;) {
    const isLast = performance.now() >= deadline
    try {
      return await check(isLast)
    } catch (error) {
      if (isLast) {
        run.expiredWaits.set(error, timedWait)
        throw error
      }
      run.failedAssertions.delete(error as Error)
    }
    await new Promise((resolve) => setTimeout(resolve, interval))
  }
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
      poll: (node, [read, options = {}]: [() => unknown, PollOptions?]) =>
        recordMatcher((call) => {
          const matcher = new PolledMatcher(expect, call, options.message)
          const check = async (isLast: boolean) => {
            const value = await read()
            return isLast ? matcher.match(value) : matcher.matchOrReuseError(value)
          }
          return trackAssertion(node, retry(node, check, options))
        }),
    })
}
