import type { Diagram, Moment } from '../../../failures/diagram/diagram.ts'
import { afterRun, listRows } from '../../../failures/diagram/rows.ts'
import { mapValues } from '../../../simulator/data/collections.ts'
import type { Fields } from '../../../simulator/data/kind.ts'
import type { Plan } from '../../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { Simulation } from '../../../simulator/simulation/simulation.ts'
import { abbreviateIfLong } from '../../../simulator/trace/abbreviate.ts'
import { inferStatus, type NodeStatus } from '../../../simulator/trace/node-status.ts'

/** A cluster after one event, as plain data, so that a page can draw it without running an answer. */
export interface ClusterFrame extends Moment {
  readonly nodes: readonly FrameNode[]
}

export interface FrameNode {
  readonly id: string
  readonly client: boolean
  readonly isDown: boolean
  readonly isPaused: boolean
  /** Whether the event happens at this node. */
  readonly isSelected: boolean
  readonly status: NodeStatus | null
  /** The fields of its state, formatted. */
  readonly fields: Readonly<Record<string, string>>
}

/** In characters. */
const fieldLength = 60

/** Runs a plan, and returns a frame for its start and for each row of its diagram. */
export function recordFrames(scenario: Scenario, plan: Plan, diagram: Diagram): ClusterFrame[] {
  const simulation = new Simulation(scenario, { plan, record: true })
  const rows = listRows(diagram).rows.filter(({ at }) => at !== afterRun)
  const start = { event: -1, at: 0, node: null, isObserved: false }
  return [start, ...rows].map(({ event, at, node, isObserved }) => {
    while (simulation.journal!.length <= Math.floor(event)) if (!simulation.step()) break
    const nodes = simulation.hosts.map(({ id, spec, up, paused, state }) => ({
      id,
      client: spec.definition.client,
      isDown: !up,
      isPaused: paused,
      isSelected: isObserved && id === node,
      status: inferStatus(state, id),
      fields: mapValues((state ?? {}) as Fields, (value) => abbreviateIfLong(value, fieldLength)),
    }))
    return { event, at, nodes }
  })
}
