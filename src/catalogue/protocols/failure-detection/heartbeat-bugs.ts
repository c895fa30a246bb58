import { createRuleSelector, type Mutants } from '../../../protocols/problems/planted-bug.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'

/** The rules of heartbeats that planted bugs break. */
const heartbeatRules = {
  /**
   * Whether this member was paused, and so may have unread heartbeats: its periodic check for
   * silent members ran much later than scheduled.
   */
  hasSlept: (lateness: Micros, checkInterval: Micros): boolean => lateness > checkInterval,
}

/** Planted bugs, keyed by the `bug` option of `heartbeats`. */
export const heartbeatBugs = {
  'blames-others-for-its-own-pause': {
    id: 'FD4',
    brokenRule: 'A member that was paused mistakes the pause for silence from the others.',
    violates: 'nobody is given up who is there',
    rules: { hasSlept: () => false },
  },
} as const satisfies Mutants<typeof heartbeatRules>

/** The names of the planted bugs of heartbeats. */
export type HeartbeatBug = keyof typeof heartbeatBugs

export const selectHeartbeatRules = createRuleSelector(heartbeatRules, heartbeatBugs)
