import * as is from '../../options/checks.ts'
import type { Plan } from '../../simulation/plan.ts'
import type { Scenario } from '../../simulation/scenario.ts'
import { selectVariant } from '../../simulation/swarm.ts'
import type { Violation } from '../../simulation/violation.ts'
import { savedTrail } from '../replay/failure-record.ts'
import type { Trail } from '../replay/trail.ts'
import type { PlanSize } from '../shrink/plan-size.ts'
import { shrink, shrinkShape } from '../shrink/shrink.ts'
import type { ShrinkOptions } from '../shrink/shrinking.ts'
import { judgedByOne, Trials } from '../shrink/trials.ts'
import { type Brief, briefOf } from './brief.ts'
import { diagramOf } from './diagram.ts'
import { distancesIn } from './distances.ts'
import { necessaryMessages, necessaryParts } from './necessity.ts'
import { neededEvents } from './needed-events.ts'
import { scriptOf } from './script.ts'
import { sentenceOf, timesOf } from './sentence.ts'
import { plotOfMessages, plotOfNeeded, type SourceOf, tell } from './story.ts'

/** A failure that arrives explained. */
export interface Explanation {
  readonly violation: Violation
  /** What seed it is of, such as `seed 7`, where that is another than was given, as it fails with less; else `null`. */
  readonly instead: string | null
  /** The smallest plan found that fails in the same way. */
  readonly plan: Plan
  readonly hash: string
  /** Where the plan's run goes, for a record of the failure. */
  readonly trail: Trail
  readonly before: PlanSize
  readonly after: PlanSize
  /** Whether everything in the plan was found to be necessary. */
  readonly minimal: boolean
  readonly trials: number
  /** The plan in words, a line each. */
  readonly script: readonly string[]
  /** The parts without which the property holds, by the numbers of the script: `fault#2`. */
  readonly necessary: readonly string[]
  /** The events that matter, a line each. */
  readonly story: readonly string[]
  /** The same lines without their times, each with the index of its event in the journal of the plan's run. */
  readonly sentences: readonly { readonly event: number; readonly text: string }[]
  /** How many events the story leaves out. */
  readonly omitted: number
  /** The same events as a space–time diagram in characters. */
  readonly diagram: readonly string[]
  /** What of the story fits on a screen. */
  readonly brief: Brief
}

export interface ExplainOptions extends ShrinkOptions {
  /** Tells where handlers are written, for the story. */
  readonly sourceOf?: SourceOf
}

/** Shrinks a failing plan and tells what happens in it. @throws UsageError when the plan does not violate the property. */
export function explain(
  scenario: Scenario,
  plan: Plan,
  property: string,
  options: ExplainOptions = {},
): Explanation {
  is.options<ExplainOptions>({ ...shrinkShape, sourceOf: is.callback() })(options, 'explain()')
  const { sourceOf: _, ...shrinkOptions } = options
  const stop = options.stop ?? (() => false)
  const shrunk = shrink(scenario, plan, property, shrinkOptions)
  scenario = selectVariant(scenario, shrunk.plan)
  const judged = judgedByOne(scenario, property)
  const told = tell(judged, shrunk.plan, options.sourceOf)
  const violation = told.run.violations[0]!
  const trials = new Trials(scenario, property, options.vitals)
  const events = [...told.run.trace!.events]
  const parts = necessaryParts(scenario, shrunk.plan, events, trials, stop)
  const needed = neededEvents(judged, shrunk.plan, events, violation, options.vitals)
  const { plot, omitted } = needed
    ? plotOfNeeded(told, needed)
    : plotOfMessages(told, necessaryMessages(shrunk.plan, told.run.sent!, trials, stop))
  const times = timesOf(plot.map(({ event }) => event.at))
  const nodes = shrunk.plan.nodes ?? Object.keys(scenario.nodes)
  return {
    violation,
    instead: shrunk.from === plan ? null : origin(shrunk.from),
    plan: shrunk.plan,
    hash: told.run.hash,
    trail: savedTrail(told.run.trace!.events),
    before: shrunk.before,
    after: shrunk.after,
    minimal: shrunk.minimal,
    trials: shrunk.trials + trials.count,
    script: scriptOf(scenario, shrunk.plan),
    necessary: [...parts],
    story: plot.map((event, row) => `${times[row]}  ${sentenceOf(event)}`),
    sentences: plot.map((told) => ({ event: told.event.index, text: sentenceOf(told) })),
    omitted,
    diagram: diagramOf(plot, nodes),
    brief: briefOf(plot, distancesIn(plot), nodes),
  }
}

/** Where a plan comes from, in words. */
function origin({ seed }: Plan): string {
  return seed.startsWith('game ') ? seed : `seed ${seed}`
}
