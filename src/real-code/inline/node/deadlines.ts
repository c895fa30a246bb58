// Timeouts that nearly always end unused, such as those of `fetch`. A node's timers are numbered,
// and plans, traces and searches refer to them. A deadline is none of them: until it expires, the
// run is the same as without it.

import { getOrCreate } from '../../../simulator/data/collections.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import type { SimulatedEnvironment } from '../../../simulator/simulation/loop/simulated-environment.ts'
import type { Incarnation } from './incarnation.ts'

/** The deadlines of one node. Only the earliest has an entry in the run's queue. */
class Deadlines {
  private readonly node: Incarnation
  /** By callback, the time on the node's monotonic clock. */
  private readonly dueTimes = new Map<() => void, Micros>()
  /** The deadlines that can move or end unnoticed, with a function that returns their time. */
  private readonly polled = new Map<() => void, () => Micros>()
  /** The simulation time of the next check. */
  private checkAt = Infinity

  constructor(node: Incarnation) {
    this.node = node
  }

  /** Sets or moves the deadline of a callback, which then runs in an event of the node. */
  set(onExpiry: () => void, delay: Micros): void {
    this.dueTimes.set(onExpiry, this.node.instance.ctx.steadyNow + delay)
    this.checkAfter(delay)
  }

  /**
   * Like `set`, for a deadline whose owner is not notified when it moves to a later time, or ends.
   * @param findDueTime returns the time on the node's monotonic clock, or `Infinity` after the end
   */
  poll(onExpiry: () => void, findDueTime: () => Micros): void {
    this.polled.set(onExpiry, findDueTime)
    this.set(onExpiry, Math.max(0, findDueTime() - this.node.instance.ctx.steadyNow))
  }

  clear(onExpiry: () => void): void {
    this.dueTimes.delete(onExpiry)
  }

  private checkAfter(delay: Micros): void {
    const { now, control } = this.node.instance.environment as SimulatedEnvironment
    const at = now + delay
    if (at >= this.checkAt) return
    this.checkAt = at
    control!.setTimer(at, () => {
      if (this.checkAt === at) this.check()
    })
  }

  private check(): void {
    this.checkAt = Infinity
    if (!this.node.isAlive) return
    this.refreshPolled()
    const timeLeft = this.findTimeLeft()
    if (timeLeft > 0) this.checkAfter(timeLeft)
    else this.node.wake(() => this.expire(), 'socket')
  }

  private refreshPolled(): void {
    for (const [onExpiry, findDueTime] of this.polled) {
      const dueAt = findDueTime()
      if (dueAt < Infinity && this.dueTimes.has(onExpiry)) this.dueTimes.set(onExpiry, dueAt)
      else for (const map of [this.polled, this.dueTimes]) map.delete(onExpiry)
    }
  }

  private expire(): void {
    this.refreshPolled()
    for (const [onExpiry, dueAt] of this.dueTimes)
      if (dueAt <= this.node.instance.ctx.steadyNow && this.dueTimes.delete(onExpiry)) onExpiry()
    this.checkAfter(this.findTimeLeft())
  }

  private findTimeLeft(): Micros {
    let earliest = Infinity
    for (const dueAt of this.dueTimes.values()) earliest = Math.min(earliest, dueAt)
    return earliest - this.node.instance.ctx.steadyNow
  }
}

const deadlines = new WeakMap<Incarnation, Deadlines>()

export function getDeadlines(node: Incarnation): Pick<Deadlines, 'set' | 'poll' | 'clear'> {
  return getOrCreate(deadlines, node, () => new Deadlines(node))
}
