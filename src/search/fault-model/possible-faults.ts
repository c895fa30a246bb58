// The most that a plan of one seed may contain. A fault counts as possible in case of doubt. Searches and
// shrinking turn faults of links into faults of single messages, so those are compared by their effect.

import { getActionDuration, isFaultAction } from '../../simulator/faults/call-fault.ts'
import type { CallAction, Fault } from '../../simulator/faults/fault.ts'
import { listPossibleKinds } from '../../simulator/faults/generator.ts'
import { faultLabel, nodesMinByKind } from '../../simulator/faults/label.ts'
import { expandOutage } from '../../simulator/faults/outage.ts'
import type { ServiceFaultSettings } from '../../simulator/faults/service-faults.ts'
import { affectsOnlyMessages, faultTraits } from '../../simulator/faults/traits.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import { findAffectedNode, getFaultKind } from '../../simulator/simulation/faults/fault-log.ts'
import {
  drawFaults,
  getFaultContext,
  getNodeLocations,
} from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { checkScenarioCopy } from '../../simulator/simulation/scenario/validate-scenario.ts'
import { type FaultTemplate, stopsNode } from './fault-templates.ts'
import { getChangeTraits, getLatencyMax, listLinkFaults } from './link-table.ts'

export interface PossibleFaults {
  /** The listed faults, and those that the generators draw for the seed and in their samples. */
  readonly examples: readonly Fault[]
  readonly canLose: boolean
  readonly canDelay: boolean
  readonly canDuplicate: boolean
  /** Whether a partition may outlast the end of the faults. */
  readonly canStayCut: boolean
  /** The longest latency of a degraded link, in µs. */
  readonly degradedLatencyMax: Micros
}

export function findPossibleFaults(
  scenario: Scenario,
  seed: string,
  sampled: readonly FaultTemplate[],
): PossibleFaults {
  const nodes = Object.keys(scenario.nodes)
  const locations = getNodeLocations(scenario)
  const listed = scenario.faults.filter((source) => 'fault' in source)
  const examples = [...listed, ...drawFaults(scenario, seed), ...sampled].flatMap(({ fault }) =>
    fault.type === 'outage'
      ? [fault, ...expandOutage(fault, nodes, (node) => locations[node]!)]
      : fault,
  )
  const kinds = listFaultKinds(scenario)
  const changes = examples.flatMap((fault) =>
    fault.type === 'degrade' ? getChangeTraits(fault.change) : [],
  )
  return {
    examples,
    canLose:
      kinds.includes('loss') ||
      changes.some(({ isLossy }) => isLossy) ||
      examples.some(({ type }) => type !== 'degrade' && faultTraits[type].canLoseMessages),
    // On a connection, a loss is a delay too.
    canDelay: examples.some(affectsOnlyMessages),
    canDuplicate:
      kinds.includes('duplication') ||
      changes.some(({ duplicates }) => duplicates) ||
      examples.some((fault) => fault.type === 'delay' && fault.duplicate),
    canStayCut: kinds.includes('permanent-partition'),
    degradedLatencyMax: changes
      .map(({ latency }) => (latency ? getLatencyMax(latency, 'possible') : 0))
      .reduce((a, b) => Math.max(a, b), 0),
  }
}

/** Lists every kind of fault that a scenario's listed faults, generators and network can produce. */
export function listFaultKinds(scenario: Scenario): string[] {
  checkScenarioCopy(scenario)
  const { faults } = scenario
  const context = getFaultContext(scenario)
  const listed = faults.flatMap((source) => {
    if ('generate' in source) return listPossibleKinds(source, context)
    return 'fault' in source ? [faultLabel(source.fault)] : []
  })
  const possible = listed.filter((kind) => context.nodes.length >= (nodesMinByKind[kind] ?? 0))
  return [...new Set([...possible, ...listLinkFaults(scenario)])]
}

/** Whether `serviceFaults()` or `races()` with these settings may inject a fault. */
export function isServiceFault(
  { kinds, nodes, lastFor }: ServiceFaultSettings,
  fault: Fault,
): boolean {
  const action = getAction(fault)
  const kind = getFaultKind(action)
  const node = findAffectedNode(action)
  const affected = node ? [node] : fault.type === 'call' ? [fault.from, fault.to] : nodes
  return (
    // A silence at a heartbeat never ends.
    kinds.some((other) => other === kind || (other === 'silence' && kind === 'half-open')) &&
    (nodes === undefined || affected!.some((id) => nodes.includes(id))) &&
    getActionDuration(action) <= lastFor[1]
  )
}

export function getAction(fault: Fault): CallAction {
  return fault.type === 'call' ? fault.action : fault
}

/** Whether two faults are of one kind and, if they stop a node, stop the same. */
export function isSimilar(a: Fault, b: Fault): boolean {
  const [first, second] = [getAction(a), getAction(b)]
  // Removing nodes from a plan changes the shape of its partitions.
  if (first.type === 'partition') return second.type === 'partition'
  if (faultLabel(a) !== faultLabel(b)) return false
  return (
    !(isFaultAction(first) && stopsNode(first)) ||
    findAffectedNode(first) === findAffectedNode(second)
  )
}
