import { clone } from '../../simulator/data/clone.ts'
import { withDeclaredContents } from '../../simulator/data/hidden-state.ts'
import type { NodeId } from '../../simulator/node/context.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { Simulation } from '../../simulator/simulation/simulation.ts'
import type { SentMessage } from '../../simulator/simulation/transport/pinned-network.ts'
import type { EventKind, TraceEvent } from '../../simulator/trace/journal.ts'
import { boot } from './recording.ts'

/** An event that a node handled, or its crash. */
export interface NodeStep {
  readonly event: TraceEvent
  /** The node's state before the event. */
  readonly before: unknown
  readonly sent: readonly SentMessage[]
}

const stepKinds: readonly EventKind[] = [
  'boot',
  'deliver',
  'corrupted',
  'timeout',
  'synced',
  'worked',
  'crash',
]

/**
 * Returns a node's last step in the run of a plan; `null` if it never started. One rerun finds the
 * step and another stops before it, so a live run need not keep a journal or copy any state.
 */
export function findLastStep(scenario: Scenario, plan: Plan, node: NodeId): NodeStep | null {
  const probe = new Simulation(scenario, {
    plan,
    record: true,
    recordSent: true,
    messages: 'trusted',
  })
  const journal = probe.journal!
  let last: (Omit<NodeStep, 'before'> & { stepCount: number }) | null = null
  let entry = 0
  boot(probe)
  for (let stepCount = 0; stepCount === 0 || probe.step(); stepCount++) {
    const sent = probe.components.recorder.sent!.all.splice(0).filter(({ from }) => from === node)
    for (; entry < journal.length; entry++) {
      const event = journal.at(entry)!
      if (event.node === node && stepKinds.includes(event.kind)) last = { event, sent, stepCount }
    }
  }
  if (last === null) return null
  const earlier = new Simulation(scenario, { plan, messages: 'trusted' })
  if (last.stepCount > 0) earlier.steps(last.stepCount - 1)
  return {
    event: last.event,
    sent: last.sent,
    before: withDeclaredContents(clone(earlier.states[node])),
  }
}
