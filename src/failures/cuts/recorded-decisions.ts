// A plan counts the messages of a link, so removing a period shifts all its later pins. A run's
// decisions are therefore listed by what they concern and by time, which still applies after a cut.

import { getStartTime, getThinkTime } from '../../search/fault-model/workload-limits.ts'
import { appendTo } from '../../simulator/data/collections.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { NodeId } from '../../simulator/node/context.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { PinnedTimers } from '../../simulator/simulation/scenario/timer-pins.ts'
import { Simulation } from '../../simulator/simulation/simulation.ts'
import {
  createDeliveryPolicy,
  type Pin,
  type SentMessage,
} from '../../simulator/simulation/transport/pinned-network.ts'
import { findShrinks } from '../plans/generated-operations.ts'

/** A timer with a range of delays: when it was set, and the delay that it got. */
export interface TimerDecision {
  readonly at: Micros
  readonly after: Micros
}

/** What chance decided in a failing run. Each list is in order of time. */
export interface RecordedDecisions {
  readonly plan: Plan
  readonly events: number
  /** The time of the violation. */
  readonly at: Micros
  /** By `toMessageKey`. A message that a partition has dropped is not listed. */
  readonly messages: ReadonlyMap<string, readonly SentMessage[]>
  /** By `toTimerKey`. */
  readonly timers: ReadonlyMap<string, readonly TimerDecision[]>
  /** For each client, when the operations that it reached were to begin, by their indexes. */
  readonly starts: ReadonlyMap<NodeId, ReadonlyMap<number, Micros>>
}

export function toMessageKey({ from, to }: Pick<Pin, 'from' | 'to'>, type: string): string {
  return `${from}\n${to}\n${type}`
}

export function toTimerKey(node: NodeId, timer: string): string {
  return `${node}\n${timer}`
}

export function recordDecisions(scenario: Scenario, plan: Plan): RecordedDecisions {
  const messages = new Map<string, SentMessage[]>()
  const timers = new Map<string, TimerDecision[]>()
  const starts = new Map(Object.keys(plan.operations).map((id) => [id, new Map<number, Micros>()]))
  const wasDecided: boolean[] = []
  const simulation: Simulation = new Simulation(scenario, {
    plan,
    messages: 'trusted',
    recordSent: true,
    fates: {
      next(from, to, message, call) {
        wasDecided.push(from !== to && !network.isBlocked(from, to))
        return deliveries?.next(from, to, message, call) ?? null
      },
    },
    timers: {
      next(node, name, key, drawn, range, at) {
        const after = pinnedTimers.next(node, name, key, drawn, range)
        if (typeof range !== 'number') appendTo(timers, toTimerKey(node, name), { at, after })
        return after
      },
      sync: (node, file) => pinnedTimers.sync(node, file),
    },
  })
  const { network } = simulation.components
  const deliveries = createDeliveryPolicy(plan, simulation.nodes, network, simulation)
  const pinnedTimers = new PinnedTimers(plan.timers ?? [], simulation.nodes)
  interceptOperations(simulation, (client, index, operation) => {
    const start = getStartTime(operation) ?? simulation.now + (getThinkTime(operation) ?? 0)
    starts.get(client)!.set(index, start)
    return operation
  })
  const { sent = [], events, endedAt } = simulation.run()
  for (const [index, each] of sent.entries())
    if (wasDecided[index]) appendTo(messages, toMessageKey(each, each.message.type), each)
  return { plan, events, at: endedAt, messages, timers, starts }
}

/**
 * Calls `onRead` when a client first reads an operation, and gives the client its result instead. A
 * list from an arbitrary is left alone, since only the arbitrary knows which lists are valid.
 * @returns The operations, which receive those results during the run.
 */
export function interceptOperations(
  { plan, hosts }: Simulation,
  onRead: (client: NodeId, index: number, operation: unknown) => unknown,
): Plan['operations'] {
  const results = { ...plan.operations }
  for (const { id, ctx } of hosts) {
    const planned = plan.operations[id]
    if (planned === undefined || findShrinks(planned)) continue
    const operations = [...planned]
    const read = new Set<number>()
    results[id] = operations
    ctx.operations = new Proxy(operations, {
      get(target, key) {
        const index = typeof key === 'string' ? Number(key) : -1
        if (index in target && !read.has(index)) {
          read.add(index)
          target[index] = onRead(id, index, target[index])
        }
        return Reflect.get(target, key)
      },
    })
  }
  return results
}
