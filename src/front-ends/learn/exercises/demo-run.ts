import { annotateRun } from '../../../failures/explain/annotator.ts'
import type { AnnotatedRun, RecordedEvent } from '../../../failures/explain/causal-trace.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import type { Plan } from '../../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { recordAnswerOutput } from './answer-output.ts'
import type { ShownRun } from './exercise.ts'
import {
  formatTrace,
  isFault,
  isRestart,
  isSignificant,
  maxLines,
  selectEvents,
} from './trace-text.ts'

/**
 * Shows a run that need not fail. The exercise must name the scenario `world`.
 * @param findDecidingTimes Called if the run is too long to show whole. Every step at these times
 *   is shown.
 */
export function createDemoRun(
  scenario: Scenario,
  plan: Plan,
  findDecidingTimes: () => readonly Micros[] = () => [],
): ShownRun {
  const annotated = annotateRun(scenario, plan)
  const all = selectEvents(annotated.events)
  const events = all.length <= maxLines ? all : selectExcerpt(all, annotated, findDecidingTimes())
  const output = recordAnswerOutput(scenario, plan, events)
  const run = { world: 'world', plan, property: null, ...formatTrace(events, annotated, output) }
  if (events.length === all.length) return run
  const note = `These are ${events.length} of the run's ${all.length} steps.`
  return { ...run, story: [...run.story, note] }
}

/**
 * Selects the deciding steps and then, while there is room, their causes and the faults. Other
 * changes of state are added if they all fit, or if there is no deciding step to distract from.
 */
function selectExcerpt(
  events: readonly RecordedEvent[],
  run: AnnotatedRun,
  decidingTimes: readonly Micros[],
): RecordedEvent[] {
  const listCauses = (effects: readonly RecordedEvent[]) =>
    effects.flatMap(({ event: { cause } }) => (cause === null ? [] : run.events[cause]!))
  const deciding = events.filter(({ event }) => decidingTimes.includes(event.at))
  const indexes = new Set(deciding.map(({ event }) => event.index))
  const addWhileRoom = (candidates: readonly RecordedEvent[]) => {
    for (const { event } of candidates) if (indexes.size < maxLines) indexes.add(event.index)
  }
  // Two causes lead from a response back to the sending of its request.
  const causes = listCauses(deciding)
  addWhileRoom([...causes, ...listFaultSteps(events), ...listCauses(causes)])
  const others = events.filter((each) => isSignificant(each) && !indexes.has(each.event.index))
  if (deciding.length === 0 || indexes.size + others.length <= maxLines) addWhileRoom(others)
  return events.filter(({ event }) => indexes.has(event.index))
}

/** Lists the faults, and each restart with the node's next change, which shows how it rejoins. */
function listFaultSteps(events: readonly RecordedEvent[]): RecordedEvent[] {
  const restarted = new Set<string | null>()
  return events.filter((each) => {
    const { event, changes } = each
    if (isRestart(event)) restarted.add(event.node)
    return isRestart(event) || isFault(each) || (changes.length > 0 && restarted.delete(event.node))
  })
}
