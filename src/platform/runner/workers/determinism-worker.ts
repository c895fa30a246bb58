import { formatValue, shorten } from '../../../simulator/data/format.ts'
import { formatTime } from '../../../simulator/kernel/time.ts'
import type { Plan } from '../../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { Simulation, type SimulationOptions } from '../../../simulator/simulation/simulation.ts'
import type { Journal, TraceEvent } from '../../../simulator/trace/journal.ts'
import { describeStateChanges } from '../../../simulator/trace/state-changes.ts'
import { defineScenarioWorker, type ScenarioTask, type ThreadTask } from '../threads/worker-task.ts'

export interface DifferenceTask extends ScenarioTask {
  readonly plan: Plan
}

/**
 * Describes how two runs of the same plan (a run's inputs) differ. Needs a fresh thread, because
 * module-level state such as a cache is empty only in the first run.
 */
export default defineScenarioWorker((scenario, { plan }: DifferenceTask & ThreadTask) =>
  describeNondeterminism(scenario, { plan }),
)

/**
 * Runs two identical simulations in lockstep and describes the first event or state change that
 * differs.
 */
function describeNondeterminism(scenario: Scenario, options: SimulationOptions): string {
  const simulations = [1, 2].map(() => new Simulation(scenario, { ...options, record: true }))
  const [a, b] = simulations as [Simulation, Simulation]
  let index = 0
  for (let running = true; running;) {
    // Step both, even if one has finished.
    running = [a.step(), b.step()].includes(true)
    // A journal is a run's ordered log of events.
    const length = Math.max(a.journal!.length, b.journal!.length)
    for (; index < length; index++) {
      const x = a.journal!.at(index)
      const y = b.journal!.at(index)
      if (describeEvent(x) !== describeEvent(y))
        return `event ${index + 1} is ${describeEvent(x)} in one run and ${describeEvent(y)} in the other`
    }
    const difference = describeStateDifference(a, b)
    if (difference !== null)
      return `${difference}, after event ${length}, ${describeEvent(lastEvent(a.journal!))}`
  }
  return 'the runs differ, but not when they are run in lockstep'
}

/**
 * Compares the state of the node that handled the latest event. No other node's state can have
 * changed.
 */
function describeStateDifference(a: Simulation, b: Simulation): string | null {
  const node = lastEvent(a.journal!)?.node
  const [x, y] = [a, b].map(({ hosts }) => hosts.find(({ id }) => id === node)?.state)
  const [first] = describeStateChanges(x, y)
  return first === undefined
    ? null
    : `${node} differs in its state (${first.replace(' → ', ' in one run, ')} in the other)`
}

function lastEvent(journal: Journal): TraceEvent | undefined {
  return journal.at(journal.length - 1)
}

function describeEvent(event: TraceEvent | undefined): string {
  if (event === undefined) return 'missing'
  const { at, kind, node, peer, detail } = event
  const text = detail === undefined ? '' : shorten(formatValue(detail), 120)
  return `${kind}${node ? ` at ${node}` : ''}${peer ? ` from ${peer}` : ''} (${formatTime(at)}) ${text}`
}
