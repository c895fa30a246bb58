// A long run has more operations than the time limits of its test were chosen for. So a goal that it
// misses counts as violated only if it is missed with more time too. Shrunk and varied plans keep the
// label of their long run, so this rule also holds while its failure is shrunk or replayed.

import type { Micros } from '../../kernel/time.ts'
import { listOriginals } from '../../properties/parts/part-properties.ts'
import type { Property } from '../../properties/property.ts'
import { isLongSeed } from '../scenario/dense-runs.ts'
import type { Plan } from '../scenario/plan.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { appendHints, type Violation } from './violation.ts'

/** A system that stays busy is followed for this many events after its time limit. */
export const furtherEventsMax = 20_000

/** A long run is also followed for this multiple of its own events, since a verdict depends on it. */
const eventsFactor = 10

/** Idle time costs no events, so this limits the repetitions of a run that has gone silent. */
const lengthFactorMax = 1024

const hangHint =
  'This long run was repeated with more time, and fails then too. If it is still making progress here, raise until to see where it stops.'

interface Outcome {
  readonly events: number
  readonly violations: readonly Violation[]
}

export interface EndedRun extends Outcome {
  readonly plan: Plan
  readonly endedAt: Micros
}

/** The termination of an inline test, whose runs the engine cannot prolong by itself. */
export interface InlineGoal extends Property {
  /** Whether the run meets the goal within `eventsMax` further events. */
  readonly isMetLater?: (run: EndedRun, eventsMax: number) => boolean
}

type Simulate = (scenario: Scenario, plan: Plan) => Outcome

/** Set during a repetition, which must not be repeated in turn. */
let isRepeating = false

/** Returns the violations that count: all, unless the run is a long one that only needs more time. */
export function omitLateGoals(
  scenario: Scenario,
  run: EndedRun,
  simulate: Simulate,
): readonly Violation[] {
  if (isRepeating || run.violations.length === 0 || !isLongSeed(run.plan.seed))
    return run.violations
  const isInline = Object.values(scenario.nodes).some(({ definition }) => definition.isDriver)
  const eventsLeft = furtherEventsMax + eventsFactor * run.events
  isRepeating = true
  try {
    return run.violations.flatMap((violation) => {
      const goal: InlineGoal | undefined = scenario.holds.find(
        ({ name }) => name === violation.property,
      )
      // More time for the body of an inline test does not move the deadlines of its other goals.
      if (goal?.type !== 'eventually' || (isInline && !goal.isMetLater)) return [violation]
      const isMet =
        goal.isMetLater?.(run, eventsLeft) ??
        isMetLater({ ...scenario, events: run.events + eventsLeft }, goal, run.plan, simulate)
      return isMet ? [] : [appendHints(violation, hangHint)]
    })
  } finally {
    isRepeating = false
  }
}

/** Some goals are checked only at the end, so each repetition is a whole run, twice as long. */
function isMetLater(
  scenario: Scenario,
  goal: Property,
  { until: _end, ...plan }: Plan,
  simulate: Simulate,
): boolean {
  const holds = listOriginals(goal).map(withoutDeadline)
  for (let factor = 2; factor <= lengthFactorMax; factor *= 2) {
    const until = factor * scenario.until
    const longer = simulate({ ...scenario, until, holds, violates: [], reaches: [] }, plan)
    if (longer.events >= scenario.events) return false
    if (!longer.violations.some(({ property }) => holds.some(({ name }) => name === property)))
      return true
  }
  return false
}

/** Lifts the option `within`: for the goal's monitor, no time passes until the run ends. */
function withoutDeadline(goal: Property): Property {
  if (goal.rule?.type !== 'state') return goal
  return {
    ...goal,
    monitor(nodes) {
      const monitor = goal.monitor(nodes)
      const { changed, missed, regrouped } = monitor
      if (changed) monitor.changed = (node) => changed.call(monitor, node, 0)
      if (missed) monitor.missed = (node) => missed.call(monitor, node)
      if (regrouped) monitor.regrouped = (node) => regrouped.call(monitor, node, 0)
      return monitor
    },
  }
}
