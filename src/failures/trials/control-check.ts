// Rejects shrunk plans that fail only because of what was removed: a client with fewer operations
// completes fewer, and a node without peers hears nothing, whatever the protocol does. Such a plan
// would still fail once the bug is fixed.
//
// As in a controlled experiment, a candidate is also run without faults, and that run must pass. If
// the bug needs no fault, there is no such control. What may be removed then depends on whether the
// property can be violated by nodes that merely stay silent (`silence.ts`).

import { listLastingChanges } from '../../search/fault-model/link-table.ts'
import { mapValues } from '../../simulator/data/collections.ts'
import { equal } from '../../simulator/data/equal.ts'
import type { Fault } from '../../simulator/faults/fault.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import {
  getInitialMessage,
  type Violation,
} from '../../simulator/simulation/properties/violation.ts'
import {
  keepOnlyNodes,
  listPlanNodes,
  type Plan,
} from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import type { PinnedNetwork } from '../../simulator/simulation/transport/pinned-network.ts'
import { isolate, type SilenceOptions, SilenceTest } from './silence.ts'
import { restrictToProperty, TrialRunner } from './trial-runner.ts'

/** A plan, and the time of its violation in µs. */
export interface FailingPlan {
  readonly plan: Plan
  readonly at: Micros
}

interface ControlOptions extends SilenceOptions {
  readonly network: PinnedNetwork
  readonly eventLimit: number
  /** The test of an earlier plan with this failure, so that it is not repeated. */
  readonly silence?: SilenceTest | undefined
}

/** The check for shrinking `original`, the plan in which `violation` occurred. */
export class ControlCheck {
  private readonly scenario: Scenario
  private readonly original: Plan
  private readonly fixedNetwork: PinnedNetwork
  readonly isLiveness: boolean
  private readonly originalWords: string[]
  /** Whether the property checks consistency, which no prefix of a correct history violates. */
  private readonly isPrefixClosed: boolean
  private readonly controls: TrialRunner
  readonly silence: SilenceTest
  private readonly inheritedCost: number

  constructor(scenario: Scenario, original: Plan, violation: Violation, options: ControlOptions) {
    const { network, eventLimit } = options
    this.scenario = scenario
    this.original = original
    this.fixedNetwork = network
    const { holds } = restrictToProperty(scenario, violation.property)
    this.isLiveness = holds.some(({ type }) => type === 'eventually')
    this.originalWords = this.listWords(violation)
    this.isPrefixClosed = holds.some(({ depict }) => depict !== undefined)
    this.controls = new TrialRunner(scenario, violation, eventLimit)
    this.silence = options.silence ?? new SilenceTest(scenario, original, violation, options)
    this.inheritedCost = this.silence.probes.cost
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
    const lasting = listLastingChanges(this.scenario, plan)
    const isRetained = (fault: Fault) => lasting.some((other) => equal(other, fault))
    if (!listLastingChanges(this.scenario, current.plan, at).every(isRetained)) return false
    // A property may presuppose a fault that the scenario prescribes, such as a member's departure.
    const removesPremise = () =>
      this.countScripted(plan) < this.countScripted(current.plan) &&
      this.silence.failsBySilence() &&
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
    // Such a scenario presupposes no operations, so a failure without any is a bug too.
    if (this.scenario.listShortcuts !== undefined) return true
    const isCheckedAtEnd = at === (plan.until ?? this.scenario.until)
    return !(isCheckedAtEnd || this.silence.failsBySilence()) || !this.failsWithoutClients(plan)
  }

  /** The cost of all runs so far, in events. */
  getCost(): number {
    return this.controls.cost + this.silence.probes.cost - this.inheritedCost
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
    const faults = this.listNodes(plan).map((id) => ({ at: 0, fault: isolate(id) }))
    return this.silence.probes.namesRemovedNode({ ...control, faults })
  }

  /** A thrown error is identified by its place, so its values may change. */
  private hasSameMessage(...plans: Plan[]): boolean {
    const [a, b] = plans.map((plan) => this.controls.run(plan)?.violations[0])
    return a?.origin !== undefined || a?.message === b?.message
  }

  private countScripted({ faults }: Plan): number {
    return faults.filter((timed) => this.scenario.faults.some((each) => equal(each, timed))).length
  }

  private failsWithoutClients(plan: Plan): boolean {
    const operations = mapValues(plan.operations, () => [])
    const idle = { ...this.withoutFaults(plan, plan), operations }
    // Either may be impossible, for example if a property reads a client.
    return [idle, keepOnlyNodes(this.scenario, idle, this.listServers(plan))].some((each) =>
      this.controls.fails(each),
    )
  }

  /** Returns the workload of one plan with the seed and the latency of another. */
  private withoutFaults(
    { operations, nodes, omittedNodes, until }: Plan,
    { seed, parameters, network }: Plan,
  ): Plan {
    return {
      seed,
      ...(parameters && { parameters }),
      faults: [],
      conditions: [],
      operations,
      ...(nodes && { nodes }),
      ...(omittedNodes && { omittedNodes }),
      ...(until !== undefined && { until }),
      network: { ...(network ?? this.fixedNetwork), pins: [] },
    }
  }

  private hasSameWorkload(a: Plan, b: Plan): boolean {
    return equal([a.operations, this.listNodes(a)], [b.operations, this.listNodes(b)])
  }

  private listNodes(plan: Plan): readonly string[] {
    return listPlanNodes(this.scenario, plan)
  }

  private listServers(plan: Plan): string[] {
    return this.listNodes(plan).filter((id) => !this.scenario.nodes[id]!.definition.client)
  }
}
