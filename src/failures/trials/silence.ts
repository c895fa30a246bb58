// Finds out whether a property presupposes that messages arrive, as those of failure detectors, leases
// and three-phase commit do. Shrinking could then replace the bug by a silence, in which correct code
// fails too. The plan is run without its faults, and then with nodes cut off for good. That is a sample
// of all silences, so it can miss one that only several nodes together cause.
//
// Cutting off nodes may also trigger the bug itself. That is taken to be so if the failure needs a
// fault, and a partition as short as those that the scenario generates suffices: correct code has to
// tolerate that one. It may still fail in a longer silence.

import { AllowedFaults } from '../../search/fault-model/allowed-faults.ts'
import { getOrCreate, groupBy } from '../../simulator/data/collections.ts'
import type { Fault } from '../../simulator/faults/fault.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { NodeId } from '../../simulator/node/context.ts'
import type { Violation } from '../../simulator/simulation/properties/violation.ts'
import { listPlanNodes, type Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import type { PinnedNetwork } from '../../simulator/simulation/transport/pinned-network.ts'
import { restrictToProperty, TrialRunner } from './trial-runner.ts'

export interface SilenceOptions {
  /** The network to use if the plan does not fix one. */
  readonly network?: PinnedNetwork
  /** The most events in one run. */
  readonly eventLimit?: number
  /** Returning true ends the test, which then assumes that silence causes the failure. */
  readonly stop?: (() => boolean) | undefined
}

/** Who is silent: all nodes, one client, one server, or all until the end of the whole run. */
type Silence = 'network' | 'client' | 'server' | 'outage'

const allSilences: readonly Silence[] = ['outage', 'network', 'client', 'server']

/** What a silence does: nothing, trigger the bug, or violate the property by itself. */
type Effect = 'none' | 'trigger' | 'cause'

interface Isolation {
  readonly start: Micros
  readonly silent: readonly NodeId[]
}

/** The most times from which all nodes are cut off. Three-phase commit needs one of its first five. */
const startsMax = 16
/** The most nodes of one kind that are cut off singly. */
const nodesMax = 16

/** The test for one failure. Each probe runs at most once, when it is first needed. */
export class SilenceTest {
  /** Runs the scenario with faults that never heal. */
  readonly probes: TrialRunner
  private readonly scenario: Scenario
  private readonly faultless: Plan
  private readonly violation: Violation
  private readonly nodes: readonly NodeId[]
  private readonly stop: () => boolean
  private readonly results = new Map<Silence, Effect>()
  private allowed: AllowedFaults | undefined

  /**
   * @param scenario The variant for the plan.
   * @param plan The plan in which `violation` occurred.
   */
  constructor(scenario: Scenario, plan: Plan, violation: Violation, options: SilenceOptions = {}) {
    const { eventLimit, stop = () => false } = options
    const { pins: _pins, network = options.network, ...rest } = plan
    this.scenario = restrictToProperty(scenario, violation.property)
    this.faultless = {
      ...rest,
      faults: [],
      conditions: [],
      ...(network && { network: { ...network, pins: [] } }),
    }
    this.violation = violation
    this.nodes = listPlanNodes(scenario, plan)
    this.stop = stop
    this.probes = new TrialRunner({ ...scenario, healAt: null }, violation, eventLimit)
  }

  /**
   * Whether an unlimited silence leads to the failure, or brings it about sooner. The removal of a
   * server or of the end of a fault may then cause it by itself, and so may a series of losses.
   */
  failsBySilence(): boolean {
    const isLiveness = this.scenario.holds.some(({ type }) => type === 'eventually')
    return isLiveness || allSilences.some((silence) => this.findEffect(silence) !== 'none')
  }

  /** Whether losses may be added, at least within the outages that the scenario generates. */
  allowsLosses(): boolean {
    return !this.isCausedByAny(...allSilences)
  }

  /** Whether a slice may omit deliveries. It neither takes a node down nor outlasts its run. */
  allowsSlicing(): boolean {
    return !this.isCausedByAny('network', 'client', 'server')
  }

  /**
   * Whether a client may pause for longer than its workload does. It is then silent, and the property
   * may presuppose that it is not: that it renews a lease, or finishes by the end of the run.
   */
  allowsWaiting(): boolean {
    const { scenario, violation } = this
    return (
      supportsSteps(scenario) &&
      !dependsOnEnd(scenario, violation) &&
      !this.isCausedByAny('network', 'client')
    )
  }

  private isCausedByAny(...silences: Silence[]): boolean {
    return silences.some((silence) => this.findEffect(silence) === 'cause')
  }

  private findEffect(silence: Silence): Effect {
    return getOrCreate(this.results, silence, () => this.probe(silence))
  }

  private probe(silence: Silence): Effect {
    if (this.stop()) return 'cause'
    const hasWorkload = (id: NodeId) => this.isClient(id) || id in this.faultless.operations
    switch (silence) {
      case 'network':
        return this.isolateAll()
      case 'client':
        return this.isolateEach(this.nodes.filter(hasWorkload))
      case 'server':
        // Single servers are cut off at too few times to tell a trigger from a cause as well.
        if (this.findEffect('network') === 'trigger') return 'trigger'
        return this.isolateEach(this.nodes.filter((id) => !hasWorkload(id)))
      case 'outage':
        return this.failsInOutage() ? 'cause' : 'none'
      default:
        return silence satisfies never
    }
  }

  /** All nodes fall silent at a time at which a message is sent. */
  private isolateAll(): Effect {
    const { probes, violation } = this
    const isolation = this.nodes.map((id) => isolate(id))
    if (probes.fails(this.createProbe(0, isolation))) return 'cause'
    const { sent = [] } = probes.simulate(this.createProbe(0, []), { recordSent: true }) ?? {}
    const times = sent.map(({ at }) => at).filter((time) => time < violation.at)
    const starts = sampleEvenly([...new Set([0, ...times])], startsMax)
    return this.tryIsolations(starts.map((start) => ({ start, silent: this.nodes })))
  }

  /** One node falls silent, from the start or from halfway. */
  private isolateEach(nodes: readonly NodeId[]): Effect {
    const kinds = groupBy(nodes, (id) => this.scenario.nodes[id]!.kind)
    const sample = [...kinds.values()].flatMap((peers) => sampleEvenly(peers, nodesMax))
    return this.tryIsolations(
      [0, this.halfway].flatMap((start) => sample.map((id) => ({ start, silent: [id] }))),
    )
  }

  /** If one of the isolations triggers the bug, the others that fail are taken to do so too. */
  private tryIsolations(isolations: readonly Isolation[]): Effect {
    let fails = false
    for (const isolation of isolations) {
      if (this.stop()) return 'cause'
      if (!this.failsSooner(isolation)) continue
      const lasts = this.findLongestPartition(isolation.silent)
      if (lasts === undefined || this.findControlTime() < Infinity) return 'cause'
      if (this.failsSooner(isolation, lasts)) return 'trigger'
      fails = true
    }
    return fails ? 'cause' : 'none'
  }

  /** For how long the scenario's generators may cut off these nodes, if they may. */
  private findLongestPartition(silent: readonly NodeId[]): Micros | undefined {
    const allowed = (this.allowed ??= new AllowedFaults(this.scenario))
    const servers = silent.filter((id) => !this.isClient(id))
    if (servers.length > 1 && allowed.deliveries.limitsPartitions) return undefined
    const durations = (servers.length > 0 ? servers : silent).map((id) =>
      allowed
        .listTemplates('partition', id)
        .reduce((longest, { limits }) => Math.max(longest, limits.outage.durationMax), 0),
    )
    return Math.min(...durations) || undefined
  }

  /** All messages are lost, or all servers are down, for as long as the plan runs. */
  private failsInOutage(): boolean {
    const { nodes, halfway } = this
    const isolation = nodes.map((id) => isolate(id))
    const servers = nodes.filter((id) => !this.isClient(id))
    const crashes = servers.map((node): Fault => ({ type: 'crash', node }))
    const failsAt = (start: Micros, faults: readonly Fault[]) =>
      this.probes.failsAt(this.addFaults(start, faults))
    // A bug that needs no fault may be past its cause by halfway, and then recurs unchanged.
    const isNew = (time: Micros | null) => time !== null && time !== failsAt(0, [])
    return (
      failsAt(0, isolation) !== null ||
      isNew(failsAt(halfway, isolation)) ||
      isNew(failsAt(halfway, crashes))
    )
  }

  /** A bug that needs no fault also recurs beside a silence, so only an earlier failure counts. */
  private failsSooner({ start, silent }: Isolation, lasts?: Micros): boolean {
    const faults = silent.map((id) => isolate(id, lasts))
    const time = this.probes.failsAt(this.createProbe(start, faults))
    return time !== null && time < this.findControlTime()
  }

  /** When the plan fails without any fault; infinity if it does not. */
  private findControlTime(): Micros {
    return this.probes.failsAt(this.createProbe(this.violation.at, [])) ?? Infinity
  }

  private createProbe(start: Micros, faults: readonly Fault[]): Plan {
    const { scenario, violation } = this
    const plan = this.addFaults(start, faults)
    // No timeout that the failure waits for is longer than its run.
    const until = Math.min(scenario.until, start + violation.at)
    return dependsOnEnd(scenario, violation) ? plan : { ...plan, until }
  }

  private addFaults(at: Micros, faults: readonly Fault[]): Plan {
    return { ...this.faultless, faults: faults.map((fault) => ({ at, fault })) }
  }

  private isClient(id: NodeId): boolean {
    return this.scenario.nodes[id]!.definition.client
  }

  private get halfway(): Micros {
    return Math.floor(this.violation.at / 2)
  }
}

/** Cuts a node off from all others, by default for good. */
export function isolate(node: NodeId, lasts?: Micros): Fault {
  return { type: 'partition', cut: { shape: 'isolate', node }, ...(lasts && { lasts }) }
}

function sampleEvenly<Item>(items: readonly Item[], countMax: number): Item[] {
  const stride = Math.ceil(items.length / countMax)
  return items.filter((_, index) => index % stride === 0)
}

/**
 * Whether a scenario, restricted to one property, may have failures that consist of steps. Liveness
 * also fails without any step, and programs and fakes act outside their steps.
 * @param violation Admits async code, if it is a failed `sim.always`. Any other error may be an
 *   assertion that presupposes progress, which correct code fails too once steps are omitted.
 */
export function supportsSteps({ nodes, holds }: Scenario, violation?: Violation): boolean {
  const isInvariant = violation?.thrownBy === 'sim.always'
  return (
    holds.every(({ type }) => type !== 'eventually' && type !== 'distribution') &&
    Object.values(nodes).every(({ definition }) =>
      definition.identifyTimer ? isInvariant : !definition.isReal,
    )
  )
}

/**
 * Whether a violation was found at the end of its run by a property that may presuppose progress. A
 * consistency check does not, because no prefix of a correct history violates it.
 */
export function dependsOnEnd({ holds }: Scenario, { node }: Violation): boolean {
  return node === null && holds.every(({ depict }) => depict === undefined)
}
