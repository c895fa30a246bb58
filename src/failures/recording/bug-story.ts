import { groupBy } from '../../simulator/data/collections.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { selectVariant } from '../../simulator/simulation/scenario/swarm.ts'
import { simulate } from '../../simulator/simulation/simulate.ts'
import type { TraceEvent } from '../../simulator/trace/journal.ts'
import { investigate } from '../explain/investigation.ts'
import { captionStyle, createSummary } from '../explain/summary/summary.ts'
import { restrictToProperty } from '../trials/trial-runner.ts'
import type { BugFailure, Story } from './story.ts'

/**
 * Narrates a failure with the lines of its summary. The cluster is drawn only between instants, so
 * the lines of one instant form one step.
 */
export function narrateFailure(
  scenario: Scenario,
  failure: BugFailure,
  isStartUp?: (event: TraceEvent) => boolean,
): Pick<Story, 'plan' | 'steps'> {
  const { plan, property } = failure
  const restricted = restrictToProperty(selectVariant(scenario, plan), property)
  const run = simulate(restricted, { plan, record: true })
  const events = [...run.trace!.events]
  const options = { stop: () => false, stopTrials: () => false }
  const { analysis, facts, violation } = investigate(scenario, { plan, run }, options)
  const { summary } = createSummary(analysis, facts, captionStyle)
  // A message that is lost at the instant of the violation could not have prevented it.
  const lines = summary.steps
    .filter(({ at, event }) => at < violation.at || events[event]!.kind !== 'lost')
    .filter((line, _, all) => line === all.at(-1) || !isStartUp?.(events[line.event]!))
  const linesByTime = groupBy(lines, ({ at }) => at)
  const ends = [...linesByTime.keys()].with(-1, violation.at)
  const steps = [...linesByTime.values()].map((group, index) => ({
    text: group.map(({ text }) => text).join('\n'),
    nodes: group.flatMap(({ node }) => node ?? []),
    script: [ends[index]! - (ends[index - 1] ?? 0)],
  }))
  return { plan, steps }
}
