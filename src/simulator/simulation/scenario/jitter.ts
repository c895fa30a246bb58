// A jitter run is a seed in which real code also meets what healthy machines and networks do:
// sockets overtake each other and, under `serviceFaults()`, reads are split and timers are early.
// Each is a fault in the plan, so shrinking removes those that a failure does not need.

import { at, runtimeFault, type TimedFault } from '../../faults/fault.ts'
import { isServiceFaults } from '../../faults/service-faults.ts'
import type { RuntimeFaultKind } from '../../node/runtime-fault-kinds.ts'
import type { Scenario } from './scenario.ts'

/** Saved failures store this label. */
export function formatJitterSeed(number: number): string {
  return `jitter ${number}`
}

export function isJitterSeed(seed: string): boolean {
  return /^jitter -?\d+$/.test(seed)
}

/** Returns no faults for an ordinary seed. */
export function listJitterFaults(scenario: Scenario, seed: string): TimedFault[] {
  if (!isJitterSeed(seed) || scenario.healAt === 0) return []
  return Object.keys(scenario.nodes)
    .filter((node) => scenario.nodes[node]!.definition.isReal)
    .flatMap((node) =>
      ['reordered-connections' as const, ...listServiceJitter(scenario, node)].map((kind) =>
        at(0, runtimeFault(node, kind)),
      ),
    )
}

/** Lists what `serviceFaults()` allows on a node. The timers of a test's body stay exact. */
export function listServiceJitter({ nodes, faults }: Scenario, node: string): RuntimeFaultKind[] {
  const { isReal, database, isDriver } = nodes[node]!.definition
  if (!isReal || database) return []
  const allowed = faults
    .filter(isServiceFaults)
    .flatMap(({ service }) => (service.nodes?.includes(node) === false ? [] : service.jitterKinds))
  const kinds: RuntimeFaultKind[] = allowed.includes('rechunked-tcp') ? ['rechunked-tcp'] : []
  if (allowed.includes('early-timers') && !isDriver) kinds.push('early-timers')
  return kinds
}
