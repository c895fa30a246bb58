// Rejects shrunk plans that fail only because of what was removed: a client with fewer operations
// completes fewer, and a node without peers hears nothing, whatever the protocol does. Such a plan
// would still fail once the bug is fixed.
//
// As in a controlled experiment, a candidate is also run without faults, and that run must pass. If
// the bug needs no fault, there is no such control. What may be removed then depends on whether the
// property can be violated by omission, that is, by nodes that merely stay silent.

import { mapValues } from '../../simulator/data/collections.ts'
import { equal } from '../../simulator/data/equal.ts'
import type { Fault } from '../../simulator/faults/fault.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { Violation } from '../../simulator/simulation/properties/violation.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import type { PinnedNetwork } from '../../simulator/simulation/transport/pinned-network.ts'
import { restrictToProperty, TrialRunner } from './trial-runner.ts'

/** A plan, and the time of its violation in µs. */
export interface FailingPlan {
  readonly plan: Plan
  readonly at: Micros
}

/** Creates the check for shrinking `original`, the plan in which `violation` occurred. */
export function createControlCheck(
  scenario: Scenario,
  original: Plan,
  violation: Violation,
  /** The network to use if a plan does not fix one. */
  fixedNetwork: PinnedNetwork,
  /** The most events in one run. */
  eventLimit: number,
  vitals: Int32Array | undefined,
) {
  const { holds } = restrictToProperty(scenario, violation.property)
  const isLiveness = holds.some(({ type }) => type === 'eventually')
  const originalWords = listWords(violation)
  /** Whether the property checks consistency, which no prefix of a correct history violates. */
  const isPrefixClosed = holds.some(({ depict }) => depict !== undefined)
  const controls = new TrialRunner(scenario, violation, vitals, eventLimit)
  /** Runs the scenario with faults that never heal. */
  const probes = new TrialRunner({ ...scenario, healAt: null }, violation, vitals, eventLimit)

  /**
   * Whether the same failure occurs when all messages are lost, or all servers are down, from the
   * start or from halfway. Removing a server, or the end of a fault, may then cause it by itself.
   */
  function failsByOmission(): boolean {
    if (isLiveness) return true
    const isolation = isolateAll(original)
    const outage = listServers(original).map((node): Fault => ({ type: 'crash', node }))
    const control = withoutFaults(original, original)
    const failsAt = (faults: readonly Fault[], start: Micros) =>
      probes.failsAt({ ...control, faults: faults.map((fault) => ({ at: start, fault })) })
    // A bug that needs no fault may be past its cause by halfway, and then recurs unchanged.
    const isNew = (time: Micros | null) => time !== null && time !== controls.failsAt(control)
    const halfway = Math.floor(violation.at / 2)
    return (
      failsAt(isolation, 0) !== null ||
      isNew(failsAt(isolation, halfway)) ||
      isNew(failsAt(outage, halfway))
    )
  }

  /**
   * A property with several messages checks several things, and another message may be another
   * bug. Two messages count as different if they share no word after their common beginning.
   */
  function hasSameWording(violation: Violation): boolean {
    const words = listWords(violation)
    const start = words.findIndex((word, index) => word !== originalWords[index])
    const rest = start < 0 ? [] : originalWords.slice(start)
    return rest.length === 0 || words.slice(start).some((word) => rest.includes(word))
  }

  /** Lists the words of a message, without data and node names. An error is identified by its place. */
  function listWords({ message, origin }: Violation): string[] {
    const text = origin === undefined ? message.replace(/"[^"]*"|[{[].*[}\]]/g, '') : ''
    return text.split(/[^\w-]+/).filter((word) => /^\D+$/.test(word) && !scenario.nodes[word])
  }

  /** Whether `candidate` may replace `current`. */
  function allows(current: FailingPlan, { plan, at }: FailingPlan): boolean {
    // A property may presuppose a fault that the scenario prescribes, such as a member's departure.
    const removesPremise = () =>
      countScripted(plan) < countScripted(current.plan) &&
      failsByOmission() &&
      controls.fails(withoutFaults(original, plan))
    const removesServer = listServers(plan).length < listServers(current.plan).length
    if (removesPremise() || (removesServer && namesRemovedNode(plan))) return false
    const isCutShort = at === plan.until
    if (!isCutShort && hasSameWorkload(plan, original)) return true
    // The control need only pass up to the violation.
    const controlAt = controls.failsAt(withoutFaults(plan, plan))
    if (controlAt === null || controlAt > at) return true
    // If the original workload passes without faults, the removals are the cause.
    if (!controls.fails(withoutFaults(original, plan))) return false
    // The bug needs no fault. A server may go if the failure takes no notice.
    if (removesServer && (at !== current.at || !hasSameMessage(plan, current.plan))) return false
    const isShorter = isCutShort && at < current.at && !isPrefixClosed
    if (!isShorter && hasSameWorkload(plan, current.plan)) return true
    const isCheckedAtEnd = at === (plan.until ?? scenario.until)
    return !(isCheckedAtEnd || failsByOmission()) || !failsWithoutClients(plan)
  }

  /** Corrected code gets further, and may then turn to a node that the failing run never needed. */
  function namesRemovedNode(plan: Plan): boolean {
    const { until: _, ...control } = withoutFaults(plan, plan)
    const faults = isolateAll(plan).map((fault) => ({ at: 0, fault }))
    return probes.namesRemovedNode({ ...control, faults })
  }

  /** A thrown error is identified by its place, so its values may change. */
  function hasSameMessage(...plans: Plan[]): boolean {
    const [a, b] = plans.map((plan) => controls.run(plan)?.violations[0])
    return a?.origin !== undefined || a?.message === b?.message
  }

  function countScripted({ faults }: Plan): number {
    return faults.filter((timed) => scenario.faults.some((each) => equal(each, timed))).length
  }

  function isolateAll(plan: Plan): Fault[] {
    return listNodes(plan).map((node) => ({
      type: 'partition',
      cut: { shape: 'isolate', node },
    }))
  }

  function failsWithoutClients(plan: Plan): boolean {
    const operations = mapValues(plan.operations, () => [])
    const idle = { ...withoutFaults(plan, plan), operations }
    // Either may be impossible, for example if a property reads a client.
    return [idle, { ...idle, nodes: listServers(plan) }].some((each) => controls.fails(each))
  }

  /** Returns the workload of one plan with the seed and the latency of another. */
  function withoutFaults(
    { operations, nodes, until }: Plan,
    { seed, parameters, network }: Plan,
  ): Plan {
    return {
      seed,
      ...(parameters && { parameters }),
      faults: [],
      conditions: [],
      operations,
      ...(nodes && { nodes }),
      ...(until !== undefined && { until }),
      network: { ...(network ?? fixedNetwork), pins: [] },
    }
  }

  function hasSameWorkload(a: Plan, b: Plan): boolean {
    return equal([a.operations, listNodes(a)], [b.operations, listNodes(b)])
  }

  function listNodes({ nodes }: Plan): readonly string[] {
    return nodes ?? Object.keys(scenario.nodes)
  }

  function listServers(plan: Plan): string[] {
    return listNodes(plan).filter((id) => !scenario.nodes[id]!.definition.client)
  }

  return {
    isLiveness,
    /** The cost of all runs so far, in events. */
    getCost: () => controls.cost + probes.cost,
    failsByOmission,
    hasSameWording,
    allows,
  }
}

export type ControlCheck = ReturnType<typeof createControlCheck>
