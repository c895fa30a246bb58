import { filterByGeneratorBudgets } from '../../faults/admission.ts'
import { crash, type Fault, type TimedFault } from '../../faults/fault.ts'
import type { FaultGenerator } from '../../faults/generator.ts'
import { faultLabel } from '../../faults/label.ts'
import type { Micros } from '../../kernel/time.ts'
import { createLatencySampler } from '../../network/latency.ts'
import { defaultLink } from '../../network/link.ts'
import { listNamedNodes } from '../../network/partition.ts'
import {
  createPlanWithout,
  drawFaults,
  getFaultContext,
  type Plan,
} from '../../simulation/scenario/plan.ts'
import type { Scenario } from '../../simulation/scenario/scenario.ts'

/**
 * A fault that a guided run can inject on a node. A cut isolates the node from the other servers.
 */
export type NodeFaultKind = 'crash' | 'pause' | 'cut' | 'cut one way'

const kindByLabel: Readonly<Record<string, NodeFaultKind>> = {
  crash: 'crash',
  pause: 'pause',
  partition: 'cut',
  'partition-isolate': 'cut',
  'partition-oneWay': 'cut one way',
}

/**
 * Whether guided search applies: the scenario generates suitable faults and expects no violations.
 */
export function supportsGuidedSearch({ faults, violates }: Scenario): boolean {
  return (
    violates.length === 0 &&
    faults.some(
      (source) =>
        'generate' in source &&
        source.kinds.some((kind) => kind in kindByLabel || kind === 'delay'),
    )
  )
}

/**
 * Fault kinds that can be injected independently. Clock and disk faults come in related sequences.
 */
const standaloneKinds = /^(?:crash|wipe|pause|slow|partition|clog|degrade|delay)\b/

/** Number of plans sampled to learn which faults a scenario's generators produce. */
const samplePlanCount = 24

/**
 * The faults that a guided run may inject: only those that the scenario's generators can produce.
 * Any violation it finds is therefore within the scenario's fault model.
 */
export class AllowedFaults {
  /** The nodes of the system under test. */
  readonly servers: readonly string[]
  /** The nodes that each fault kind may target; empty for kinds that are never generated. */
  readonly targets: Readonly<Record<NodeFaultKind, readonly string[]>>
  /** The nodes that may lose their disks, and the most wipes in one run. */
  readonly wipes: { readonly nodes: readonly string[]; readonly countMax: number }
  /** The maximum number of nodes that may be down at once. */
  readonly downMax: number
  /** Whether server-to-server messages may be heavily reordered. */
  readonly delaysMessages: boolean
  /** Whether server-to-server messages may be duplicated. */
  readonly repeatsMessages: boolean
  /**
   * Whether a `LateDeliveryRun` may withhold or duplicate messages, and the maximum delay in µs.
   */
  readonly lateDelivery: {
    readonly withholds: boolean
    readonly repeats: boolean
    readonly delayMax: Micros
  }
  /** Median message latency in µs. */
  readonly medianLatency: Micros
  /** The time after which no more faults are injected, in µs. */
  readonly end: Micros
  private readonly scenario: Scenario
  private readonly generators: readonly FaultGenerator[]
  /** The generators that the guided run replaces. */
  private readonly replacedGenerators: readonly FaultGenerator[]

  constructor(scenario: Scenario) {
    const { faults, network } = scenario
    const { nodes, until } = getFaultContext(scenario)
    this.scenario = scenario
    this.generators = faults.filter((source) => 'generate' in source)
    this.replacedGenerators = this.generators.filter(({ kinds }) =>
      kinds.every((kind) => standaloneKinds.test(kind)),
    )
    this.servers = nodes
    this.end = until
    // The sampler maps a uniform 32-bit draw to a latency, so the midpoint gives the median.
    this.medianLatency = createLatencySampler(network.latency ?? defaultLink.latency)(0x8000_0000)
    const schedules = this.drawSchedules()
    const drawn = schedules.flat()
    const findTargets = (faultKind: NodeFaultKind) => {
      const affected = new Set(
        drawn.flatMap((fault) =>
          kindByLabel[faultLabel(fault)] === faultKind ? getAffectedNodes(fault) : [],
        ),
      )
      return this.servers.filter((id) => affected.has(id))
    }
    this.targets = {
      crash: findTargets('crash'),
      pause: findTargets('pause'),
      cut: findTargets('cut'),
      'cut one way': findTargets('cut one way'),
    }
    const wipes = schedules.map((schedule) =>
      schedule.filter(({ type }) => type === 'wipe').flatMap(getAffectedNodes),
    )
    this.wipes = {
      nodes: this.servers.filter((id) => wipes.some((wiped) => wiped.includes(id))),
      countMax: Math.max(...wipes.map(({ length }) => length)),
    }
    this.downMax = this.computeDownMax()
    const linkChanges = drawn.flatMap((fault) => (fault.type === 'degrade' ? fault.change : []))
    const allowsReordering = [network, ...Object.values(network.links ?? {})].every(
      ({ order }) => order !== 'fifo',
    )
    this.delaysMessages =
      allowsReordering && linkChanges.some(({ latency }) => latency !== undefined)
    this.repeatsMessages =
      allowsReordering && [network, ...linkChanges].some(({ duplication = 0 }) => duplication > 0)

    const delays = drawn.filter((fault) => fault.type === 'delay')
    const delayMax =
      this.delaysMessages || this.repeatsMessages
        ? until
        : Math.max(0, ...delays.map(({ by }) => by))
    const delaysOriginals = delays.some(({ duplicate }) => !duplicate)
    this.lateDelivery = {
      delayMax,
      // A message that is withheld for longer than it may be delayed is lost, as in a partition.
      withholds:
        this.delaysMessages ||
        (delaysOriginals && (delayMax >= until || this.targets.cut.length > 0)),
      repeats: this.repeatsMessages || delays.some(({ duplicate }) => duplicate),
    }
  }

  /** Returns the seed's plan without the faults that a guided run injects itself. */
  createBasePlan(seed: string): Plan {
    const plan = createPlanWithout(this.replacedGenerators, this.scenario, seed)
    return { ...plan, faults: plan.faults.filter(({ fault }) => !this.isReplaceable(fault)) }
  }

  /** Whether a plan stays within the limits of the scenario's generators. */
  allows({ faults }: Plan): boolean {
    const drawn = faults.filter(({ fault }) => !this.isExplicit(fault))
    return this.filterWithinBudgets(drawn).length === drawn.length
  }

  /** Whether the fault was generated, and could equally occur at another time. */
  private isReplaceable(fault: Fault): boolean {
    return standaloneKinds.test(faultLabel(fault)) && !this.isExplicit(fault)
  }

  /** Whether the scenario specifies this very fault, as opposed to a generator drawing it. */
  private isExplicit(fault: Fault): boolean {
    if (fault.type === 'delay' && fault.where !== undefined) return true
    return this.scenario.faults.some((source) => 'fault' in source && source.fault === fault)
  }

  private filterWithinBudgets(schedule: readonly TimedFault[]): readonly TimedFault[] {
    return filterByGeneratorBudgets(this.generators, schedule, getFaultContext(this.scenario))
  }

  /** Samples fault schedules from the generators, with the scenario's current parameters. */
  private drawSchedules(): Fault[][] {
    return Array.from({ length: samplePlanCount }, (_, number) =>
      drawFaults(this.scenario, `${number}~repertoire`)
        .map(({ fault }) => fault)
        .filter((fault) => this.isReplaceable(fault)),
    )
  }

  private computeDownMax(): number {
    return this.filterWithinBudgets(
      this.targets.crash.map((node) => ({ at: 0, fault: crash(node) })),
    ).length
  }
}

function getAffectedNodes(fault: Fault): readonly string[] {
  if (fault.type === 'partition') return listNamedNodes(fault.cut)
  return 'node' in fault ? [fault.node] : []
}
