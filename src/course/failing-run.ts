import { explain } from '../explore/explain/explain.ts'
import type { ToldEvent } from '../explore/explain/story.ts'
import { judgedByOne } from '../explore/shrink/trials.ts'
import type { Plan } from '../simulation/plan.ts'
import type { Scenario } from '../simulation/scenario.ts'
import { simulate } from '../simulation/simulate.ts'
import type { Violation } from '../simulation/violation.ts'
import type { Grading, ShownRun } from './exercise.ts'
import { eventsIn, inPlainWords, matters, type Telling, telling } from './told-run.ts'

/** A run with no more events than that is told whole, or else all that changed something in it. */
const fewEvents = 16
/** A story with fewer lines leaves out too much: what didn't happen has no cause to be told. */
const fewLines = 5

/** A failing run of a world, shrunk and told on part of a screen, and what it violates, in a sentence. */
export function failingRun(
  [world, scenario]: readonly [string, Scenario],
  plan: Plan,
  property: string,
  { effort }: Grading,
): { readonly run: ShownRun; readonly reason: string } {
  const judged = judgedByOne(scenario, property)
  if (effort === 0) {
    const [violation] = simulate(judged, { plan }).violations
    return { run: { world, plan, property, story: [], diagram: [] }, reason: reasonOf(violation!) }
  }
  // How many events the run under way has had.
  const vitals = new Int32Array(2)
  let spent = 0
  const stop = () => {
    spent += vitals[0]!
    return spent > effort
  }
  const { violation, brief, ...shrunk } = explain(scenario, plan, property, { stop, vitals })
  const all = eventsIn(judged, shrunk.plan)
  const events = all.length <= fewEvents ? all : all.filter(matters)
  const told =
    events.length > fewEvents && brief.story.length >= fewLines
      ? { story: brief.story.map(inPlainWords), diagram: brief.diagram.map(inPlainWords) }
      : beginningAndEnd(events, scenario)
  return { run: { world, plan: shrunk.plan, property, ...told }, reason: reasonOf(violation) }
}

/** What never comes to pass shows from the beginning; later, it often only goes on. */
function beginningAndEnd(events: readonly ToldEvent[], scenario: Scenario): Telling {
  if (events.length <= fewEvents) return telling(events, scenario)
  const { story, diagram } = telling([...events.slice(0, fewEvents - 1), events.at(-1)!], scenario)
  for (const lines of [story, diagram]) lines.splice(-1, 0, '…')
  return { story, diagram }
}

/** What is violated, in a sentence. */
export function reasonOf({ property, message }: Violation): string {
  // Handlers that throw violate this one, which nobody has listed.
  if (property === 'no-crash') return message.replace(/^a /, 'A ').replace(/\.?$/, '.')
  return message === `${property} does not hold`
    ? `'${property}' does not hold.`
    : `'${property}' does not hold: ${message.replace(/\.$/, '')}.`
}
