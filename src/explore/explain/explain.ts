import * as is from '../../options/checks.ts'
import type { Violation } from '../../simulation/properties/violation.ts'
import type { Plan } from '../../simulation/scenario/plan.ts'
import type { Scenario } from '../../simulation/scenario/scenario.ts'
import { selectVariant } from '../../simulation/scenario/swarm.ts'
import { hasOwnMessage } from '../../trace/violation-text.ts'
import { computeSavedPrefixHashes } from '../replay/failure-record.ts'
import type { Trail } from '../replay/prefix-hashes.ts'
import type { PlanSize } from '../shrink/plan-size.ts'
import { shrink, shrinkOptionsSchema } from '../shrink/shrink.ts'
import type { ShrinkOptions } from '../shrink/shrink-session.ts'
import { restrictToProperty, TrialRunner } from '../shrink/trial-runner.ts'
import { type Brief, createBrief } from './brief.ts'
import { computeCausalDistances } from './causal-distance.ts'
import { computeCausalSlice } from './causal-slice.ts'
import {
  annotateRun,
  type SourceLocator,
  selectTraceFromMessages,
  selectTraceFromSlice,
} from './causal-trace.ts'
import { renderDiagram } from './diagram.ts'
import { formatAnnotatedEvent, formatTimeColumn } from './event-text.ts'
import { findNecessaryEntries, findNecessaryMessages } from './necessity.ts'
import { formatScript } from './script.ts'
import { describeCause } from './states-read.ts'

/** A minimized counterexample with its causal trace. */
export interface Explanation {
  readonly violation: Violation
  /** The states that the predicate read, if it returned `false` instead of a message. */
  readonly statesRead?: string
  /**
   * The seed that was used instead of the given one because it shrank further, such as `seed 7`;
   * otherwise `null`.
   */
  readonly instead: string | null
  /** The smallest plan found that fails in the same way. */
  readonly plan: Plan
  readonly hash: string
  /** Prefix hashes of the plan's run, used to locate a divergence on replay. */
  readonly trail: Trail
  /** Plan size before shrinking. */
  readonly before: PlanSize
  /** Plan size after shrinking. */
  readonly after: PlanSize
  /** Whether everything in the plan was found to be necessary. */
  readonly minimal: boolean
  /** Number of candidate plans that were run. */
  readonly trials: number
  /** The plan as human-readable lines, with numbered entries such as `fault#2`. */
  readonly script: readonly string[]
  /** The script entries without which the property holds, such as `fault#2`. */
  readonly necessary: readonly string[]
  /** The causal trace: one line for each event that contributes to the failure. */
  readonly story: readonly string[]
  /** The lines of `story` without times, each with its event's index in the run. */
  readonly sentences: readonly { readonly event: number; readonly text: string }[]
  /** Number of events omitted from `story`. */
  readonly omitted: number
  /** The same events as a text space-time diagram. */
  readonly diagram: readonly string[]
  /** A one-screen summary of `story`. */
  readonly brief: Brief
}

export interface ExplainOptions extends ShrinkOptions {
  /** Resolves a handler to its source location, for the causal trace. */
  readonly sourceOf?: SourceLocator
}

/**
 * Shrinks a failing plan and extracts the events that cause the violation.
 * @throws UsageError if the plan does not violate the property.
 * @example
 * const run = simulate(lock, { seed: 7 })
 * const explanation = explain(lock, run.plan, run.violations[0].property)
 * console.log(explanationText(explanation))
 */
export function explain(
  scenario: Scenario,
  plan: Plan,
  property: string,
  options: ExplainOptions = {},
): Explanation {
  is.options<ExplainOptions>({ ...shrinkOptionsSchema, sourceOf: is.callback() })(
    options,
    'explain()',
  )
  const { sourceOf: _, ...shrinkOptions } = options
  const stop = options.stop ?? (() => false)
  const shrunk = shrink(scenario, plan, property, shrinkOptions)
  scenario = selectVariant(scenario, shrunk.plan)
  const singlePropertyScenario = restrictToProperty(scenario, property)
  const annotatedRun = annotateRun(singlePropertyScenario, shrunk.plan, options.sourceOf)
  const violation = annotatedRun.run.violations[0]!
  const trials = new TrialRunner(scenario, violation, options.vitals)
  const events = [...annotatedRun.run.trace!.events]
  const necessaryEntries = findNecessaryEntries(scenario, shrunk.plan, events, trials, stop)
  const causalSlice = computeCausalSlice(
    singlePropertyScenario,
    shrunk.plan,
    events,
    violation,
    options.vitals,
  )
  const { selected: causalTrace, omitted } = causalSlice
    ? selectTraceFromSlice(annotatedRun, causalSlice)
    : selectTraceFromMessages(
        annotatedRun,
        findNecessaryMessages(shrunk.plan, annotatedRun.run.sent!, trials, stop),
      )
  const times = formatTimeColumn(causalTrace.map(({ event }) => event.at))
  const nodes = shrunk.plan.nodes ?? Object.keys(scenario.nodes)
  return {
    violation,
    ...(!hasOwnMessage(violation) && {
      statesRead: describeCause(scenario, shrunk.plan, violation, options.vitals),
    }),
    instead: shrunk.from === plan ? null : describeOrigin(shrunk.from),
    plan: shrunk.plan,
    hash: annotatedRun.run.hash,
    trail: computeSavedPrefixHashes(annotatedRun.run.trace!.events),
    before: shrunk.before,
    after: shrunk.after,
    minimal: shrunk.minimal,
    trials: shrunk.trials + trials.count,
    script: formatScript(scenario, shrunk.plan),
    necessary: [...necessaryEntries],
    story: causalTrace.map((event, row) => `${times[row]}  ${formatAnnotatedEvent(event)}`),
    sentences: causalTrace.map((annotated) => ({
      event: annotated.event.index,
      text: formatAnnotatedEvent(annotated),
    })),
    omitted,
    diagram: renderDiagram(causalTrace, nodes),
    brief: createBrief(causalTrace, computeCausalDistances(causalTrace), nodes),
  }
}

/**
 * Names the run that a plan comes from. Guided (adversarial) runs have seed labels such as
 * `game 3`.
 */
function describeOrigin({ seed }: Plan): string {
  return seed.startsWith('game ') ? seed : `seed ${seed}`
}
