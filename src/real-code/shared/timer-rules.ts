// Node.js's rules for timers, shared by emulated programs and inline tests.

import { isObject } from '../../simulator/data/kind.ts'
import { type Micros, ms } from '../../simulator/kernel/time.ts'
import { createAbortError, createCodedError, createInvalidArgTypeError } from './system-error.ts'

/**
 * Virtual time per event loop iteration, in µs. Time must advance for code that polls with
 * `setImmediate`.
 */
export const loopIterationTime = 20

/** Converts a delay in ms. Node.js replaces one that is not a positive 32-bit integer by 1 ms. */
export function toTimerDelay(delay: unknown): Micros {
  // Unlike `Number`, this throws for a bigint.
  const requested = +(delay as number)
  return ms(requested >= 1 && requested <= 0x7fff_ffff ? Math.trunc(requested) : 1)
}

interface PendingTimer {
  close(): void
  unref(): void
}

const timeoutSignalDelayMax = 0xffff_ffff

/** `AbortSignal.timeout`. Unlike `setTimeout`, it refuses a negative or fractional delay. */
export function createTimeoutSignal(
  delay: unknown,
  start: (abort: () => void) => PendingTimer,
): AbortSignal {
  if (typeof delay !== 'number') throw createInvalidArgTypeError('delay', 'number', delay)
  if (!Number.isInteger(delay) || delay < 0 || delay > timeoutSignalDelayMax) {
    const range = Number.isInteger(delay) ? `>= 0 && <= ${timeoutSignalDelayMax}` : 'an integer'
    throw createCodedError(
      'ERR_OUT_OF_RANGE',
      `The value of "delay" is out of range. It must be ${range}. Received ${delay}`,
      RangeError,
    )
  }
  const controller = new AbortController()
  start(() =>
    controller.abort(new DOMException('The operation was aborted due to timeout', 'TimeoutError')),
  ).unref()
  return controller.signal
}

/** The options of `node:timers/promises`. */
export interface WaitOptions {
  readonly signal?: AbortSignal
  readonly ref?: boolean
}

/** Checks the arguments of a function of `node:timers/promises`, and returns its options. */
function validateWait(delay: unknown, options: unknown = {}): WaitOptions {
  if (delay !== undefined && typeof delay !== 'number')
    throw createInvalidArgTypeError('delay', 'number', delay)
  if (!isObject(options) || Array.isArray(options))
    throw createInvalidArgTypeError('options', 'object', options)
  const { signal, ref } = options as WaitOptions
  if (signal !== undefined && !(isObject(signal) && 'aborted' in signal))
    throw createInvalidArgTypeError('options.signal', 'AbortSignal', signal)
  if (ref !== undefined && typeof ref !== 'boolean')
    throw createInvalidArgTypeError('options.ref', 'boolean', ref)
  return options
}

/** Returns the executor of a promise that a timer resolves, unless the signal aborts it first. */
export function createTimerExecutor(
  start: (done: () => void) => PendingTimer,
  delay: unknown,
  value: unknown,
  options?: WaitOptions,
): (resolve: (value: unknown) => void, reject: (error: unknown) => void) => void {
  return (resolve, reject) => {
    const { signal, ref = true } = validateWait(delay, options)
    if (signal?.aborted) throw createAbortError(signal)
    const abort = () => {
      timer.close()
      reject(createAbortError(signal!))
    }
    const timer = start(() => {
      signal?.removeEventListener('abort', abort)
      resolve(value)
    })
    if (!ref) timer.unref()
    signal?.addEventListener('abort', abort)
  }
}

/** The timer behind `setInterval` of `node:timers/promises`. It ticks on while its consumer is busy. */
export class IntervalTicks {
  /** The ticks that have not been consumed. */
  dueCount = 0
  private readonly timer: PendingTimer
  private readonly signal: AbortSignal | undefined
  private notify = () => {}

  constructor(start: (tick: () => void) => PendingTimer, delay: unknown, options?: WaitOptions) {
    const { signal, ref = true } = validateWait(delay, options)
    this.signal = signal
    this.timer = start(() => {
      this.dueCount++
      this.notify()
    })
    if (!ref) this.timer.unref()
    signal?.addEventListener('abort', this.close)
  }

  throwIfAborted(): void {
    if (this.signal?.aborted) throw createAbortError(this.signal)
  }

  /** The executor of a promise that the next tick, or an abort, resolves. */
  readonly wait = (resolve: () => void): void => {
    this.notify = resolve
  }

  readonly close = (): void => {
    this.timer.close()
    this.signal?.removeEventListener('abort', this.close)
    this.notify()
  }
}
