import type { TimerStrategy } from '../aligned-timers.ts'
import type { MessageRuleStrategy } from '../message-rules.ts'
import type { NemesisStrategy } from '../nemesis.ts'
import type { StaleMessageStrategy } from '../stale-messages.ts'

/** The tactics that are enabled for a guided run, or for a part of it. */
export interface Tactics {
  /** A nemesis injects one family of faults, such as crashes, right after selected steps. */
  readonly nemeses?: readonly NemesisStrategy[]
  readonly messageRules?: MessageRuleStrategy
  readonly staleMessages?: StaleMessageStrategy
  readonly timers?: TimerStrategy
}

/** Gives almost all randomized timers their shortest delay, so that candidates race. */
export const simultaneousTimers: TimerStrategy = { distinctDelays: 1, unalignedOneIn: 8 }
