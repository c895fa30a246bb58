// A predicate that reads a clock can change its value between two events. The states are constant
// there, so it is evaluated at both ends of the interval, and bisection finds the microsecond at which
// it changes. A value that changes and changes back within one interval is missed.

import type { Micros } from '../../kernel/time.ts'
import type { Rule, WatchedNodes } from '../../properties/property.ts'

type StateRule = Extract<Rule, { type: 'state' }>

/** The simulation's time, from which every node's clocks follow. */
export interface SimulationClock {
  now: Micros
}

/** Finds the times at which a predicate on states must be checked although no node has changed. */
export class TimedPredicate {
  private readonly rule: StateRule
  private readonly nodes: WatchedNodes
  private lastValue: string | null = null

  constructor(rule: StateRule, nodes: WatchedNodes) {
    this.rule = rule
    this.nodes = nodes
  }

  /**
   * Returns the first time from now to `end` at which the value differs from the last one that was
   * accepted, or `Infinity`. It leaves the clock as it was.
   */
  findChange(clock: SimulationClock, end: Micros): Micros {
    const start = clock.now
    const differsAt = (time: Micros) => {
      clock.now = time
      const value = this.evaluate()
      clock.now = start
      return value !== this.lastValue
    }
    // A clock may just have jumped.
    if (differsAt(start)) return start
    if (!differsAt(end)) return Infinity
    let [same, different] = [start, end]
    while (different - same > 1) {
      const middle = same + Math.floor((different - same) / 2)
      if (differsAt(middle)) different = middle
      else same = middle
    }
    return different
  }

  acceptValue(): void {
    this.lastValue = this.evaluate()
  }

  /** Encodes whether the predicate holds; for nested protocols, in which of their groups. */
  private evaluate(): string {
    try {
      const groups = this.rule.beginGroups?.(this.nodes)
      if (groups) return String(groups.listPresent().map((group) => groups.check(group) === null))
      const answer = this.rule.begin(this.nodes)()
      return String(typeof answer !== 'string' && Boolean(answer))
    } catch {
      // The property's monitor decides whether the predicate had to be defined here.
      return 'throws'
    }
  }
}
