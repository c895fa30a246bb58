import { orderAfterWakeUp, type WakeUps } from '../../programs/loop/wake-ups.ts'
import type { Micros } from '../../simulator/kernel/time.ts'

export interface TimerTimes {
  readonly name: string
  readonly delay: Micros
  readonly dueAt: Micros
  /** What the code asked for; `undefined` unless it is a timeout, an interval or a sleep. */
  readonly duration: Micros | undefined
}

interface TimerOwner {
  /** Runs the callback after all other timers that are due by then. */
  runAfter(delay: Micros, callback: () => void): void
  fireAgain(name: string, key: string): void
}

/**
 * Wakes an async node late. Each of its timers is an event of its own, so those that come due
 * meanwhile are collected, and then fired again in Node's order.
 */
export class LateWakeUp {
  private readonly wakeUps: WakeUps
  private readonly owner: TimerOwner
  /** `null` unless a wake-up is being delayed. */
  private overdue: (TimerTimes & { readonly key: string })[] | null = null
  /** The node needs no wake-up for a timer that is due by this time. */
  private awakeUntil: Micros = -1

  constructor(wakeUps: WakeUps, owner: TimerOwner) {
    this.wakeUps = wakeUps
    this.owner = owner
  }

  addTimer({ name, dueAt, duration }: TimerTimes): void {
    if (duration !== undefined) this.wakeUps.addTimer(dueAt)
    else if (name === 'setImmediate') this.awakeUntil = Math.max(this.awakeUntil, dueAt)
  }

  /** Returns false if the timer, which has come due, is to run now. */
  postpone(key: string, timer: TimerTimes): boolean {
    const { name, delay, dueAt, duration } = timer
    // Immediates and `close` events belong to the iteration that has set them.
    if (name === 'setImmediate' || delay === 0) return false
    const isOfNode = duration !== undefined && name !== 'sim.sleep'
    if (this.overdue === null && isOfNode && dueAt > this.awakeUntil) this.begin(dueAt, duration)
    this.overdue?.push({ ...timer, key })
    return this.overdue !== null
  }

  private begin(dueAt: Micros, duration: Micros): void {
    const delay = this.wakeUps.begin(dueAt, duration)
    this.awakeUntil = dueAt + delay
    if (delay === 0) return
    this.overdue = []
    this.owner.runAfter(delay, () => {
      for (const { name, key } of orderAfterWakeUp(this.overdue!)) this.owner.fireAgain(name, key)
      this.overdue = null
    })
  }
}
