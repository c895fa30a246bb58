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
import {
  getInitialMessage,
  type Violation,
} from '../../simulator/simulation/properties/violation.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import type { PinnedNetwork } from '../../simulator/simulation/transport/pinned-network.ts'
import { restrictToProperty, TrialRunner } from './trial-runner.ts'

/** A plan, and the time of its violation in µs. */
export interface FailingPlan {
  readonly plan: Plan
  readonly at: Micros
}

/** The check for shrinking `original`, the plan in which `violation` occurred. */
export class ControlCheck {
  private readonly scenario: Scenario
  private readonly original: Plan
  private readonly violation: Violation
  private readonly fixedNetwork: PinnedNetwork
  readonly isLiveness: boolean
  private readonly originalWords: string[]
  /** Whether the property checks consistency, which no prefix of a correct history violates. */
  private readonly isPrefixClosed: boolean
  private readonly controls: TrialRunner
  /** Runs the scenario with faults that never heal. */
  private readonly probes: TrialRunner

  constructor(
    scenario: Scenario,
    original: Plan,
    violation: Violation,
    /** The network to use if a plan does not fix one. */
    fixedNetwork: PinnedNetwork,
    /** The most events in one run. */
    eventLimit: number,
    vitals: Int32Array | undefined,
  ) {
    this.scenario = scenario
    this.original = original
    this.violation = violation
    this.fixedNetwork = fixedNetwork
    const { holds } = restrictToProperty(scenario, violation.property)
    this.isLiveness = holds.some(({ type }) => type === 'eventually')
    this.originalWords = this.listWords(violation)
    this.isPrefixClosed = holds.some(({ depict }) => depict !== undefined)
    this.controls = new TrialRunner(scenario, violation, vitals, eventLimit)
    this.probes = new TrialRunner({ ...scenario, healAt: null }, violation, vitals, eventLimit)
  }

  /**
   * Whether the same failure occurs when all messages are lost, or all servers are down, from the
   * start or from halfway. Removing a server, or the end of a fault, may then cause it by itself.
   */
  failsByOmission(): boolean {
    if (this.isLiveness) return true
    const isolation = this.isolateAll(this.original)
    const outage = this.listServers(this.original).map((node): Fault => ({ type: 'crash', node }))
    const control = this.withoutFaults(this.original, this.original)
    const failsAt = (faults: readonly Fault[], start: Micros) =>
      this.probes.failsAt({ ...control, faults: faults.map((fault) => ({ at: start, fault })) })
    // A bug that needs no fault may be past its cause by halfway, and then recurs unchanged.
    const isNew = (time: Micros | null) => time !== null && time !== this.controls.failsAt(control)
    const halfway = Math.floor(this.violation.at / 2)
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
  hasSameWording(violation: Violation): boolean {
    const words = this.listWords(violation)
    const start = words.findIndex((word, index) => word !== this.originalWords[index])
    const rest = start < 0 ? [] : this.originalWords.slice(start)
    return rest.length === 0 || words.slice(start).some((word) => rest.includes(word))
  }

  /** Whether `candidate` may replace `current`. */
  allows(current: FailingPlan, { plan, at }: FailingPlan): boolean {
    // A property may presuppose a fault that the scenario prescribes, such as a member's departure.
    const removesPremise = () =>
      this.countScripted(plan) < this.countScripted(current.plan) &&
      this.failsByOmission() &&
      this.controls.fails(this.withoutFaults(this.original, plan))
    const removesServer = this.listServers(plan).length < this.listServers(current.plan).length
    if (removesPremise() || (removesServer && this.namesRemovedNode(plan))) return false
    const isCutShort = at === plan.until
    if (!isCutShort && this.hasSameWorkload(plan, this.original)) return true
    // The control need only pass up to the violation.
    const controlAt = this.controls.failsAt(this.withoutFaults(plan, plan))
    if (controlAt === null || controlAt > at) return true
    // If the original workload passes without faults, the removals are the cause.
    if (!this.controls.fails(this.withoutFaults(this.original, plan))) return false
    // The bug needs no fault. A server may go if the failure takes no notice.
    if (removesServer && (at !== current.at || !this.hasSameMessage(plan, current.plan)))
      return false
    const isShorter = isCutShort && at < current.at && !this.isPrefixClosed
    if (!isShorter && this.hasSameWorkload(plan, current.plan)) return true
    const isCheckedAtEnd = at === (plan.until ?? this.scenario.until)
    return !(isCheckedAtEnd || this.failsByOmission()) || !this.failsWithoutClients(plan)
  }

  /** The cost of all runs so far, in events. */
  getCost(): number {
    return this.controls.cost + this.probes.cost
  }

  /** Lists the words of a message, without data and node names. An error is identified by its place. */
  private listWords(violation: Violation): string[] {
    if (violation.origin !== undefined) return []
    const text = getInitialMessage(violation).replace(/"[^"]*"|[{[].*[}\]]/g, '')
    return text.split(/[^\w-]+/).filter((word) => /^\D+$/.test(word) && !this.scenario.nodes[word])
  }

  /** Corrected code gets further, and may then turn to a node that the failing run never needed. */
  private namesRemovedNode(plan: Plan): boolean {
    const { until: _, ...control } = this.withoutFaults(plan, plan)
    const faults = this.isolateAll(plan).map((fault) => ({ at: 0, fault }))
    return this.probes.namesRemovedNode({ ...control, faults })
  }

  /** A thrown error is identified by its place, so its values may change. */
  private hasSameMessage(...plans: Plan[]): boolean {
    const [a, b] = plans.map((plan) => this.controls.run(plan)?.violations[0])
    return a?.origin !== undefined || a?.message === b?.message
  }

  private countScripted({ faults }: Plan): number {
    return faults.filter((timed) => this.scenario.faults.some((each) => equal(each, timed))).length
  }

  private isolateAll(plan: Plan): Fault[] {
    return this.listNodes(plan).map((node) => ({
      type: 'partition',
      cut: { shape: 'isolate', node },
    }))
  }

  private failsWithoutClients(plan: Plan): boolean {
    const operations = mapValues(plan.operations, () => [])
    const idle = { ...this.withoutFaults(plan, plan), operations }
    // Either may be impossible, for example if a property reads a client.
    return [idle, { ...idle, nodes: this.listServers(plan) }].some((each) =>
      this.controls.fails(each),
    )
  }

  /** Returns the workload of one plan with the seed and the latency of another. */
  private withoutFaults(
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
      network: { ...(network ?? this.fixedNetwork), pins: [] },
    }
  }

  private hasSameWorkload(a: Plan, b: Plan): boolean {
    return equal([a.operations, this.listNodes(a)], [b.operations, this.listNodes(b)])
  }

  private listNodes({ nodes }: Plan): readonly string[] {
    return nodes ?? Object.keys(this.scenario.nodes)
  }

  private listServers(plan: Plan): string[] {
    return this.listNodes(plan).filter((id) => !this.scenario.nodes[id]!.definition.client)
  }
}
