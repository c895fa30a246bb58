// A process can wake late for a timer. It then runs all due timers before it polls for I/O, and so
// before immediates and `close` events ("The I/O loop" in libuv's docs/src/design.rst).

import { groupBy } from '../../../simulator/data/collections.ts'
import { formatTime, type Micros, ms } from '../../../simulator/kernel/time.ts'
import type { NodeInstance } from '../../../simulator/node/instance/node-instance.ts'
import type { LocalCalls } from '../../../simulator/simulation/calls/local-calls.ts'
import { wakeUpDelayMax } from '../../../simulator/trace/calls/call.ts'
import { findLocalCalls } from './local-work.ts'

const toWholeMs = (time: Micros) => Math.floor(time / ms(1))

/** Reports the wake-ups of one process as calls. */
export class WakeUps {
  private readonly calls: LocalCalls
  private readonly node: string
  /** The latest due time in each millisecond. Cancelled timers stay, as this only ranks the calls. */
  private readonly dueTimes = new Map<number, Micros>()

  /** Returns `null` if the run tracks no local calls. */
  static create(host: NodeInstance): WakeUps | null {
    const calls = findLocalCalls(host)
    return calls && new WakeUps(calls, host.id)
  }

  private constructor(calls: LocalCalls, node: string) {
    this.calls = calls
    this.node = node
  }

  addTimer(dueAt: Micros): void {
    const key = toWholeMs(dueAt)
    this.dueTimes.set(key, Math.max(dueAt, this.dueTimes.get(key) ?? 0))
  }

  /** Returns how late the process wakes for a timer of this duration, in µs. */
  begin(dueAt: Micros, duration: Micros): Micros {
    const subject = formatTime(duration)
    const variant = this.hasCloseSuccessor(dueAt) ? subject : ''
    this.dueTimes.delete(toWholeMs(dueAt))
    return this.calls.request(this.node, { protocol: 'timer', name: 'timer', subject, variant })
      .delay
  }

  /** Returns how late an iteration with waiting immediates begins. Only a close timer can tell. */
  beginIteration(now: Micros): Micros {
    if (!this.hasCloseSuccessor(now)) return 0
    const name = 'immediate'
    return this.calls.request(this.node, { protocol: 'timer', name, variant: name }).delay
  }

  private hasCloseSuccessor(dueAt: Micros): boolean {
    for (let time = dueAt; time <= dueAt + wakeUpDelayMax; time += ms(1))
      if ((this.dueTimes.get(toWholeMs(time)) ?? 0) > dueAt) return true
    return false
  }
}

/**
 * Orders what is due after a late wake-up. Node.js keeps a list of timers for each duration, and runs
 * all due timers of one list before the next (`processTimers` in lib/internal/timers.js).
 * @param due By due time. Only timers have a duration.
 */
export function orderAfterWakeUp<Entry extends { readonly duration?: Micros | undefined }>(
  due: readonly Entry[],
): Entry[] {
  const lists = groupBy(due, ({ duration }) => duration)
  const others = lists.get(undefined) ?? []
  lists.delete(undefined)
  return [...lists.values(), others].flat()
}
