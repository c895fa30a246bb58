import type { Micros } from '../../../simulator/kernel/time.ts'
import { orderAfterWakeUp, type WakeUps } from '../../shared/loop/wake-ups.ts'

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
  countEvents(): number
}

const isImmediate = ({ name }: TimerTimes) => name === 'setImmediate'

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
  /** The immediates that are due by this time belong to an iteration that has begun. */
  private iterationEnd: Micros = -1
  /** The number of the latest event that ran an immediate. */
  private immediateEvent = -1

  constructor(wakeUps: WakeUps, owner: TimerOwner) {
    this.wakeUps = wakeUps
    this.owner = owner
  }

  addTimer({ name, dueAt, duration }: TimerTimes): void {
    if (duration !== undefined) this.wakeUps.addTimer(dueAt)
    if (name !== 'setImmediate') return
    this.awakeUntil = Math.max(this.awakeUntil, dueAt)
    // Only an immediate that another one sets waits for the next iteration, and thus for its timers.
    if (this.owner.countEvents() !== this.immediateEvent) this.iterationEnd = dueAt
    if (this.overdue === null) return
    // A message has woken the node, and immediates keep their order.
    for (const { key } of this.overdue.filter(isImmediate)) this.owner.fireAgain(name, key)
    this.overdue = this.overdue.filter((timer) => !isImmediate(timer))
  }

  /** Returns false if the timer, which has come due, is to run now. */
  postpone(key: string, timer: TimerTimes): boolean {
    const isLate = isImmediate(timer) ? this.delayImmediate(timer) : this.delayTimer(timer)
    if (isLate) this.overdue!.push({ ...timer, key })
    return isLate
  }

  private delayImmediate({ dueAt }: TimerTimes): boolean {
    this.immediateEvent = this.owner.countEvents()
    const beginsIteration = dueAt > this.iterationEnd
    this.iterationEnd = Math.max(this.iterationEnd, dueAt)
    if (this.overdue !== null) return this.overdue.some(isImmediate)
    if (beginsIteration) this.begin(dueAt, this.wakeUps.beginIteration(dueAt))
    return this.overdue !== null
  }

  private delayTimer({ name, delay, dueAt, duration }: TimerTimes): boolean {
    // A `close` event belongs to the iteration that has set it.
    if (delay === 0) return false
    const isOfNode = duration !== undefined && name !== 'sim.sleep'
    if (this.overdue === null && isOfNode && dueAt > this.awakeUntil)
      this.begin(dueAt, this.wakeUps.begin(dueAt, duration))
    return this.overdue !== null
  }

  private begin(dueAt: Micros, delay: Micros): void {
    this.awakeUntil = Math.max(this.awakeUntil, dueAt + delay)
    if (delay === 0) return
    this.overdue = []
    this.owner.runAfter(delay, () => {
      for (const { name, key } of orderAfterWakeUp(this.overdue!)) this.owner.fireAgain(name, key)
      this.overdue = null
    })
  }
}
