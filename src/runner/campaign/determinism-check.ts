import { formatValue } from '../../data/format.ts'
import { formatTime } from '../../kernel/time.ts'
import type { Scenario } from '../../simulation/scenario.ts'
import { Simulation, type SimulationOptions } from '../../simulation/simulation.ts'
import type { Journal, TraceEvent } from '../../trace/journal.ts'
import { stateChanges } from '../../trace/state-changes.ts'

/** Runs the same twice side by side, and names the first event, or the first change of a state, in which the runs differ. */
export function firstDifference(scenario: Scenario, options: SimulationOptions): string {
  const simulations = [1, 2].map(() => new Simulation(scenario, { ...options, record: true }))
  const [a, b] = simulations as [Simulation, Simulation]
  let index = 0
  for (let going = true; going; ) {
    // Both go on, also when one of them is over.
    going = [a.step(), b.step()].includes(true)
    const length = Math.max(a.journal!.length, b.journal!.length)
    for (; index < length; index++) {
      const [x, y] = [a.journal!.at(index), b.journal!.at(index)]
      if (described(x) !== described(y))
        return `event ${index + 1} is ${described(x)} in one run and ${described(y)} in the other`
    }
    const difference = differenceOfStates(a, b)
    if (difference !== null) return `${difference}, after event ${length}, ${described(lastOf(a.journal!))}`
  }
  return 'the runs differ, but not when they are looked at side by side'
}

/** Where the node of the latest event, whose state alone has changed, has another state in the other run. */
function differenceOfStates(a: Simulation, b: Simulation): string | null {
  const node = lastOf(a.journal!)?.node
  const [x, y] = [a, b].map(({ hosts }) => hosts.find(({ id }) => id === node)?.state)
  const [first] = stateChanges(x, y)
  return first === undefined
    ? null
    : `${node} differs in its state (${first.replace(' → ', ' in one run, ')} in the other)`
}

function lastOf(journal: Journal): TraceEvent | undefined {
  return journal.at(journal.length - 1)
}

function described(event: TraceEvent | undefined): string {
  if (event === undefined) return 'missing'
  const { at, kind, node, peer, detail } = event
  const text = detail === undefined ? '' : formatValue(detail)
  const shown = text.length > 120 ? `${text.slice(0, 120)}…` : text
  return `${kind}${node ? ` at ${node}` : ''}${peer ? ` from ${peer}` : ''} (${formatTime(at)}) ${shown}`
}
