// Decides whether a replicated log has recovered from its faults.

import { formatTime, type Micros } from '../../simulator/kernel/time.ts'
import type { NodeId } from '../../simulator/node/context.ts'
import type { Output } from '../../simulator/node/effects.ts'
import { filterByKind, type NodeView, type Property } from '../../simulator/properties/property.ts'
import type { TraceMonitor } from '../../simulator/properties/trace-monitor.ts'
import type { EndCondition } from '../../simulator/simulation/scenario/scenario.ts'
import { logClient } from '../problems/workloads/replicated-log-client.ts'
import { toClientEntry } from './log-properties.ts'
import type { Variant } from './suite.ts'

/** The first of a client's operations may have been served before the faults ended. */
const operationsAfterFaults = 3

/**
 * Tracks each server's index against a target: the first request that is applied after the faults,
 * which no earlier incarnation of a server can have reached, or else the last one before.
 */
class CatchUp {
  readonly reached = new Map<NodeId, number>()
  target = 0
  targetAppliedAt: Micros = 0
  private readonly variant: Variant
  private readonly servers: readonly NodeView[]

  constructor(nodes: readonly NodeView[], variant: Variant) {
    this.variant = variant
    this.servers = nodes.filter(({ id }) => variant.servers.includes(id))
  }

  record({ node, at, value: { type, index, entry } }: Output): void {
    if ((type !== 'applied' && type !== 'restored') || typeof index !== 'number') return
    this.reached.set(node, Math.max(index, this.reached.get(node) ?? 0))
    if (this.isTargetFinal(at) || index <= this.target || toClientEntry(entry) === null) return
    this.target = index
    this.targetAppliedAt = at
  }

  /** Servers get at least half of the deadline to reach it. */
  isTargetFinal(now: Micros): boolean {
    const { stableAt, deadline } = this.variant
    return this.targetAppliedAt > stableAt || now > stableAt + deadline / 2
  }

  findLaggingServer(): NodeId | undefined {
    return this.servers.find(
      ({ id, up, isHealthy }) =>
        up && isHealthy !== false && (this.reached.get(id) ?? 0) < this.target,
    )?.id
  }
}

/** Clients make progress with a majority, so they never notice one server that is stuck. */
export function everyServerCatchesUp(variant: Variant): Property {
  return {
    name: 'every server catches up',
    type: 'eventually',
    kinds: [],
    readsTrace: true,
    monitor(nodes): TraceMonitor {
      const catchUp = new CatchUp(nodes, variant)
      return {
        onOutput(output) {
          catchUp.record(output)
          return null
        },
        ended({ at }) {
          const id = catchUp.findLaggingServer()
          if (id === undefined) return null
          return `${id} has reached index ${catchUp.reached.get(id) ?? 0}, but another server applied index ${catchUp.target} at least ${formatTime(at - Math.max(catchUp.targetAppliedAt, variant.stableAt))} ago, and no fault began in that time`
        },
        exercised: () => Number(catchUp.target > 0),
      }
    },
  }
}

/** Ends a run once the faults are over, all clients are served again, and no server lags. */
export function createRecoveryCondition(variant: Variant): EndCondition {
  return (nodes) => {
    const catchUp = new CatchUp(nodes, variant)
    const clients = filterByKind(nodes, logClient)
    let goals: number[] | undefined
    return (output) => {
      catchUp.record(output)
      if (output.at < variant.stableAt) return false
      goals ??= clients.map(({ state }) =>
        Math.min(state.over + operationsAfterFaults, state.planned),
      )
      return (
        catchUp.isTargetFinal(output.at) &&
        goals.every((goal, index) => clients[index]!.state.over >= goal) &&
        catchUp.findLaggingServer() === undefined
      )
    }
  }
}
