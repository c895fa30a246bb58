import type { Micros } from '../../kernel/time.ts'
import { createRuleSelector, type Mutant } from '../../problems/planted-bug.ts'

/** The rules of heartbeats that planted bugs break. */
export const heartbeatRules = {
  /** Who looks much later than it was to has stood still itself, and may have heartbeats that it has not read. */
  hasSlept: (late: Micros, lookEvery: Micros): boolean => late > lookEvery,
}

/** Heartbeats with one rule broken, by the names that their option `bug` takes. */
export const heartbeatBugs = {
  'blames-others-for-its-own-pause': {
    id: 'FD4',
    brokenRule: 'A member that stood still takes the time for a silence of the others.',
    violates: 'nobody is given up who is there',
    rules: { hasSlept: () => false },
  },
} as const satisfies Readonly<Record<string, Mutant<typeof heartbeatRules>>>

/** The names of the planted bugs of heartbeats. */
export type HeartbeatBug = keyof typeof heartbeatBugs

export const selectHeartbeatRules = createRuleSelector(heartbeatRules, heartbeatBugs)
