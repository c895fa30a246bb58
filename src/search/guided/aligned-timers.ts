import { increment } from '../../simulator/data/collections.ts'
import type { Random } from '../../simulator/kernel/random.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { Delay, NodeId } from '../../simulator/node/context.ts'
import type { TimerPin, TimerPolicy } from '../../simulator/simulation/scenario/timer-pins.ts'

export interface TimerStrategy {
  /** The number of distinct values that a randomized timer may take. */
  readonly distinctDelays: number
  /** One in this many timers keeps its random delay, so that ties are eventually broken. */
  readonly unalignedOneIn: number
}

/**
 * Restricts randomized timers to a few values of their range, so that several nodes' timers expire
 * together.
 *
 * A range that starts near 0, such as a client's think time, would then multiply the node's load.
 * So delays below half of their range's mean may save a node only as much time as the faults last.
 */
export class AlignedTimers implements TimerPolicy {
  /** The timer delays that were overridden. Replaying them reproduces this run. */
  readonly pins: TimerPin[] = []
  /** `null` leaves timers alone. */
  strategy: TimerStrategy | null = null
  private readonly countsByTimer = new Map<string, number>()
  /** By node: by how many µs its very short delays fell short of their means, in total. */
  private readonly savedTimes = new Map<NodeId, number>()
  private readonly random: Random
  private readonly end: Micros
  private readonly isRecorded: boolean

  /**
   * @param end The time in µs from which timers are left alone. Protocols rely on their randomness
   *   to make progress after the faults.
   * @param isRecorded Whether to fill `pins`.
   */
  constructor(random: Random, end: Micros, isRecorded: boolean) {
    this.random = random
    this.end = end
    this.isRecorded = isRecorded
  }

  /**
   * Returns the delay to use for a timer that is being set. `delay` was drawn from `range`. `timer`
   * is the timer's name, and `key` distinguishes a node's timers of the same name.
   */
  next(node: NodeId, timer: string, key: string, delay: Micros, range: Delay, now: Micros): Micros {
    const isAligned = typeof range !== 'number' && now + range[1] < this.end
    const after = isAligned ? this.alignDelay(node, delay, range) : delay
    if (this.isRecorded) this.recordPin({ node, timer, key, after }, after !== delay)
    return after
  }

  /** Picks one of a few evenly spaced delays, or occasionally keeps the random one. */
  private alignDelay(node: NodeId, delay: Micros, [min, max]: readonly [Micros, Micros]): Micros {
    const { random, strategy } = this
    if (strategy === null) return delay
    const { distinctDelays, unalignedOneIn } = strategy
    if (random.chance(1, unalignedOneIn)) return delay
    const aligned =
      min + Math.floor(((max - min) * random.int(0, distinctDelays - 1)) / distinctDelays)
    const mean = (min + max) / 2
    if (aligned >= mean / 2) return aligned
    const savedTime = (this.savedTimes.get(node) ?? 0) + mean - aligned
    if (savedTime > this.end) return delay
    this.savedTimes.set(node, savedTime)
    return aligned
  }

  private recordPin(
    pin: Required<Omit<TimerPin, 'nth' | 'staysInRange'>>,
    isPinned: boolean,
  ): void {
    const label = `${pin.node}\n${pin.timer}\n${pin.key}`
    const nth = increment(this.countsByTimer, label)
    if (isPinned) this.pins.push({ ...pin, nth })
  }
}
