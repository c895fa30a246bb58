// A saved plan injects its faults whatever the scenario declares now. This module finds one that
// the scenario rules out, by its kind, its node or its duration. Searches and shrinking turn faults
// of links into faults of single messages, so those are compared by their effect. The result only
// adds a note to a failure, and a fault counts as allowed in case of doubt.

import { allowedFaults } from '../../search/campaign/batch.ts'
import { AllowedFaults, listPrograms } from '../../search/fault-model/fault-templates.ts'
import { findExcess, getChangeTraits, LinkTable } from '../../search/fault-model/link-table.ts'
import { breaksLinkRules } from '../../search/fault-model/pin-correction.ts'
import { getActionDuration, isFaultAction } from '../../simulator/faults/call-fault.ts'
import { describeFault } from '../../simulator/faults/describe.ts'
import type { CallAction, Fault } from '../../simulator/faults/fault.ts'
import type { FaultOrigins } from '../../simulator/faults/fault-origins.ts'
import { faultLabel } from '../../simulator/faults/label.ts'
import { expandOutage } from '../../simulator/faults/outage.ts'
import { listUnavoidableFaults } from '../../simulator/faults/program-faults.ts'
import { isRecovery } from '../../simulator/faults/recovery.ts'
import {
  isServiceFaults,
  type ServiceFaultSettings,
} from '../../simulator/faults/service-faults.ts'
import { affectsOnlyMessages, faultTraits } from '../../simulator/faults/traits.ts'
import { formatTime } from '../../simulator/kernel/time.ts'
import { findAffectedNode, getFaultKind } from '../../simulator/simulation/faults/fault-log.ts'
import { listJitterFaults } from '../../simulator/simulation/scenario/jitter.ts'
import {
  drawFaults,
  getNodeLocations,
  type Plan,
} from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { selectVariant } from '../../simulator/simulation/scenario/swarm.ts'
import type { Pin } from '../../simulator/simulation/transport/pinned-network.ts'

/** Describes the first fault of a plan that its scenario does not allow, if there is one. */
export function findDisallowedFault(scenario: Scenario, plan: Plan): string | undefined {
  const variant = selectVariant(scenario, plan)
  // A trigger's callbacks may inject any fault, which shrinking then writes into the plan.
  if (variant.faults.some((source) => 'trigger' in source && !isServiceFaults(source)))
    return undefined
  const declared = new DeclaredFaults(variant, plan.seed)
  const timed = plan.faults.find(({ fault }) => !declared.allows(fault))
  if (timed !== undefined) return describeFault(timed.fault)
  const pin = [...(plan.pins ?? []), ...(plan.network?.pins ?? [])]
    .map((each) => declared.describeDisallowedPin(each))
    .find((description) => description !== undefined)
  if (pin !== undefined || !breaksLinkRules(variant, plan)) return pin
  return 'deliver a message that its link would lose, corrupt or deliver later'
}

class DeclaredFaults {
  private readonly origins: FaultOrigins
  private readonly services: ServiceFaultSettings[]
  /** The listed faults, and those that the generators draw for the seed and for the searches. */
  private readonly examples: Fault[]
  private readonly links: LinkTable
  private readonly isJitterRun: boolean
  private readonly canLose: boolean
  private readonly canDelay: boolean
  private readonly canDuplicate: boolean

  constructor(scenario: Scenario, seed: string) {
    const nodes = Object.keys(scenario.nodes)
    const locations = getNodeLocations(scenario)
    const jitter = listJitterFaults(scenario, seed)
    const { sampled, origins } = new AllowedFaults(scenario)
    this.origins = origins
    this.services = scenario.faults.filter(isServiceFaults).map(({ service }) => service)
    this.links = new LinkTable(scenario, 'possible')
    this.isJitterRun = jitter.length > 0
    this.examples = [
      ...scenario.faults.filter((source) => 'fault' in source),
      ...jitter,
      ...drawFaults(scenario, seed),
      ...sampled,
    ].flatMap(({ fault }) =>
      fault.type === 'outage'
        ? [fault, ...expandOutage(fault, nodes, (node) => locations[node]!)]
        : fault,
    )
    if (!this.isJitterRun)
      this.examples.push(...listPrograms(scenario).flatMap(listUnavoidableFaults))
    const labels = allowedFaults(scenario)
    this.canLose = labels.includes('loss') || this.examples.some(losesMessages)
    this.canDuplicate = labels.includes('duplication') || this.examples.some(duplicatesMessages)
    // On a connection, a loss is a delay too.
    this.canDelay = this.examples.some(affectsOnlyMessages)
  }

  allows(fault: Fault): boolean {
    if (isRecovery(fault)) return true
    // The other searches add faults of the runtime that no scenario declares.
    if (fault.type === 'runtime' && !this.isJitterRun) return true
    if (this.services.some((service) => this.isServiceFault(service, fault))) return true
    const action = getAction(fault)
    if (action.type === 'drop' && this.canLose) return true
    if (action.type === 'hold' && this.canDelay) return true
    const similar = this.examples.filter((example) => isSimilar(example, fault))
    return similar.some((example) => getActionDuration(action) <= this.getDurationMax(example))
  }

  describeDisallowedPin({ from, to, arrivals, over }: Pin): string | undefined {
    // These pins may record the effect of another fault.
    if (over !== undefined || this.services.length > 0) return undefined
    const delayMax = this.canDelay ? Infinity : this.links.get({ from, to }).latencyMax
    const bounds = {
      canLose: this.canLose,
      delayMax,
      copyDelayMax: this.canDuplicate ? Infinity : -1,
    }
    const excess = findExcess(bounds, arrivals)
    const amount = excess === 'delay' ? ` by ${formatTime(arrivals[0]!)}` : ''
    return excess && `${excess} a message from ${from} to ${to}${amount}`
  }

  private isServiceFault({ kinds, nodes, lastFor }: ServiceFaultSettings, fault: Fault): boolean {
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

  /** The longest duration in µs of faults like this one; infinity if no range is declared. */
  private getDurationMax(example: Fault): number {
    const { origins } = this
    const drawn = origins.restoreOutage(example)
    const limits = origins
      .listGenerators(drawn)
      .map((generator) => generator.ranges?.(drawn, origins.context).lasts?.[1] ?? Infinity)
    return limits.length === 0 ? Infinity : Math.max(getActionDuration(example), ...limits)
  }
}

function getAction(fault: Fault): CallAction {
  return fault.type === 'call' ? fault.action : fault
}

/** Whether two faults are of one kind and, if they stop a node, stop the same. */
function isSimilar(a: Fault, b: Fault): boolean {
  const [first, second] = [getAction(a), getAction(b)]
  // Removing nodes from a plan changes the shape of its partitions.
  if (first.type === 'partition') return second.type === 'partition'
  if (faultLabel(a) !== faultLabel(b)) return false
  const stopsNode = isFaultAction(first) && faultTraits[first.type].stopsNode
  return !stopsNode || findAffectedNode(first) === findAffectedNode(second)
}

function losesMessages(fault: Fault): boolean {
  if (fault.type === 'degrade') return getChangeTraits(fault.change).isLossy
  return faultTraits[fault.type].canLoseMessages === true
}

function duplicatesMessages(fault: Fault): boolean {
  if (fault.type === 'degrade') return getChangeTraits(fault.change).duplicates
  return fault.type === 'delay' && fault.duplicate === true
}
