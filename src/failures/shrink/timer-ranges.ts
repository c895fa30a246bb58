import { appendTo } from '../../simulator/data/collections.ts'
import type { Span } from '../../simulator/faults/generator.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { Delay, NodeId } from '../../simulator/node/context.ts'
import { PinnedTimers, type TimerPin } from '../../simulator/simulation/scenario/timer-pins.ts'

/**
 * Applies a plan's timer pins (fixed delays of individual timers), and records the range of delays
 * that each timer was set with.
 */
export class TimerRanges extends PinnedTimers {
  private readonly rangesByTimer = new Map<string, Span[]>()

  /** Called whenever a node sets a timer. Returns the delay to use, in µs. */
  override next(node: NodeId, timer: string, key: string, delay: Micros, range?: Delay): Micros {
    const span: Span | undefined = typeof range === 'number' ? [range, range] : range
    if (span !== undefined) appendTo(this.rangesByTimer, `${node}\n${timer}\n${key}`, span)
    return super.next(node, timer, key, delay, range)
  }

  /** The range in µs that the node asked for; `undefined` for an fsync or a timer never set. */
  find({ node, timer, key = '', nth }: TimerPin): Span | undefined {
    return this.rangesByTimer.get(`${node}\n${timer}\n${key}`)?.[nth - 1]
  }
}
