// An oracle for slices that shares no code with the slicer. It reruns a plan with some events
// suppressed. A suppressed handler still runs, so that random draws and timers stay as they were,
// but its changes are undone, and its messages are suppressed in turn.

import { cloneGraph } from '../../../src/simulator/data/clone.ts'
import { increment } from '../../../src/simulator/data/collections.ts'
import type { AnyMessage } from '../../../src/simulator/node/context.ts'
import type { Interceptor } from '../../../src/simulator/simulation/interceptor.ts'
import type { Violation } from '../../../src/simulator/simulation/properties/violation.ts'
import type { Plan } from '../../../src/simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../../src/simulator/simulation/scenario/scenario.ts'
import { Simulation } from '../../../src/simulator/simulation/simulation.ts'
import type { TraceEvent } from '../../../src/simulator/trace/journal.ts'

/** Names a run's deliveries and timeouts, except the timeouts that resume a generator. */
export function listSuppressibleEvents(
  scenario: Scenario,
  events: readonly TraceEvent[],
): { index: number; name: string }[] {
  const number = createNumbering()
  return events.flatMap(({ index, kind, node, peer, at, detail }) => {
    if (kind === 'deliver')
      return { index, name: number(`${node} ← ${peer} ${(detail as AnyMessage).type} ${at}`) }
    if (kind !== 'timeout' || scenario.nodes[node!]!.definition.run !== null) return []
    return { index, name: number(`${node} ${detail} ${at}`) }
  })
}

/** Returns the first violation of a run in which only the `kept` events have effects. */
export function runWithSuppression(
  scenario: Scenario,
  plan: Plan,
  until: number,
  kept: readonly string[],
): Violation | undefined {
  const number = createNumbering()
  const suppressed = new WeakSet<AnyMessage>()
  let isSuppressing = false
  const interceptor: Interceptor = {
    handle(instance, event, proceed) {
      const { id, environment, generator } = instance
      const isKept = (name: string) => kept.includes(number(`${id} ${name} ${environment.now}`))
      const isDropped =
        event.type === 'deliver'
          ? !isKept(`← ${event.from} ${event.name}`) || suppressed.has(event.message)
          : event.type === 'timeout' && generator === null && !isKept(event.name)
      if (!isDropped) return proceed()
      // A generator's variables cannot be restored.
      if (generator !== null) return
      const before = cloneGraph(instance.state).copy
      isSuppressing = true
      proceed()
      isSuppressing = false
      instance.state = before
    },
    isSuppressing: () => isSuppressing,
    send(_from, _to, _type, original) {
      const message = cloneGraph(original).copy
      if (isSuppressing) suppressed.add(message)
      return message
    },
  }
  const simulation = new Simulation(scenario, { plan, until, messages: 'trusted', interceptor })
  return simulation.run().violations[0]
}

/** Returns a function that makes names unique by counting their occurrences. */
function createNumbering(): (name: string) => string {
  const counts = new Map<string, number>()
  return (name) => `${name} #${increment(counts, name)}`
}
