import type { AnnotatedEvent } from '../../explore/explain/causal-trace.ts'
import { explain } from '../../explore/explain/explain.ts'
import { restrictToProperty } from '../../explore/shrink/trial-runner.ts'
import { InternalError } from '../../simulator/kernel/errors.ts'
import type { Violation } from '../../simulator/simulation/properties/violation.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { selectVariant } from '../../simulator/simulation/scenario/swarm.ts'
import { simulate } from '../../simulator/simulation/simulate.ts'
import { formatMessageSuffix } from '../../simulator/trace/violation-text.ts'
import type { Grading, ShownRun, Verdict } from './exercise.ts'
import {
  formatTrace,
  isSignificant,
  listEvents,
  simplifyLine,
  type TraceText,
} from './trace-text.ts'

const maxLines = 40

/**
 * The start of the run with seed 1, as a demonstration; it need not fail. Of a long run, only
 * significant events are shown. The exercise must name the scenario `world`.
 */
export function createDemoRun(scenario: Scenario): ShownRun {
  const { plan } = simulate(scenario, { seed: 1 })
  const all = listEvents(scenario, plan)
  const events = all.length <= maxLines ? all : all.filter(isSignificant)
  const { story, diagram } = formatTrace(events.slice(0, maxLines), scenario)
  if (events.length > maxLines) for (const lines of [story, diagram]) lines.push('…')
  return { world: 'world', plan, property: null, story, diagram }
}

/** Runs up to this length are shown in full; longer ones show only their significant events. */
const maxShownEvents = 16
/**
 * A shorter causal trace is not used: it omits too much when the failure is a missing event, which
 * has no causes.
 */
const minCausalTraceLines = 5

/**
 * Shrinks a failing run, formats it to fit on a screen and describes the violation. In the result,
 * `story` is the trace as lines of text.
 */
export function explainFailure(
  [world, scenario]: readonly [string, Scenario],
  plan: Plan,
  property: string,
  { effort }: Grading,
): { readonly run: ShownRun; readonly reason: string } {
  const singleProperty = restrictToProperty(scenario, property)
  if (effort === 0) {
    const [violation] = simulate(singleProperty, { plan }).violations
    return {
      run: { world, plan, property, story: [], diagram: [] },
      reason: describeViolation(violation!),
    }
  }
  // Progress counters that `explain` updates (its `vitals`); element 0 is the current run's event
  // count.
  const counters = new Int32Array(2)
  let spent = 0
  const stop = () => {
    spent += counters[0]!
    return spent > effort
  }
  const { violation, brief, ...shrunk } = explain(scenario, plan, property, {
    stop,
    vitals: counters,
  })
  const all = listEvents(singleProperty, shrunk.plan)
  const events = all.length <= maxShownEvents ? all : all.filter(isSignificant)
  const isLiveness = singleProperty.holds.some(({ type }) => type === 'eventually')
  const trace =
    events.length > maxShownEvents && !isLiveness && brief.story.length >= minCausalTraceLines
      ? { story: brief.story.map(simplifyLine), diagram: brief.diagram.map(simplifyLine) }
      : formatTruncated(events, selectVariant(scenario, shrunk.plan))
  return {
    run: { world, plan: shrunk.plan, property, ...trace },
    reason: describeViolation(violation),
  }
}

/**
 * Shows the first events and the last one: a liveness failure is usually visible early and then
 * only repeats.
 */
function formatTruncated(events: readonly AnnotatedEvent[], scenario: Scenario): TraceText {
  if (events.length <= maxShownEvents) return formatTrace(events, scenario)
  const { story, diagram } = formatTrace(
    [...events.slice(0, maxShownEvents - 1), events.at(-1)!],
    scenario,
  )
  for (const lines of [story, diagram]) lines.splice(-1, 0, '…')
  return { story, diagram }
}

export function describeViolation({ property, message }: Violation): string {
  // The built-in property that a throwing handler violates.
  if (property === 'no-crash') return message.replace(/^a /, 'A ').replace(/\.?$/, '.')
  return `'${property}' does not hold${formatMessageSuffix({ property, message }).replace(/\.$/, '')}.`
}

/**
 * A failing verdict without a run, whose feedback is a text or the message of an error.
 * @throws the reason if it is a bug in lightcone, which says nothing about the answer.
 */
export function createFailure(reason: unknown): Verdict {
  if (reason instanceof InternalError) throw reason
  try {
    const found = String(reason instanceof Error ? reason.message : reason)
    return { passed: false, found, run: null }
  } catch {
    return createFailure('It throws a value that is not an error.')
  }
}
