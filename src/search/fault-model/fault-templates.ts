/**
 * The faults for guided runs (runs that observe the nodes and aim their faults). Fault
 * generators are opaque functions, so their output is sampled: a guided run may inject a fault that
 * a generator was seen to draw, on the same nodes, for a duration within the range that it declares
 * or was seen to use, and within its budget (the limit on nodes down at once, which its `within`
 * function enforces). The run is free to choose when, and (except for wipes, slowdowns and
 * generators without a budget) how often.
 */

import { appendTo, getOrCreate } from '../../simulator/data/collections.ts'
import type { Fault, TimedFault } from '../../simulator/faults/fault.ts'
import type { FaultOrigins } from '../../simulator/faults/fault-origins.ts'
import type { FaultGenerator, GeneratorContext, Span } from '../../simulator/faults/generator.ts'
import { faultLabel } from '../../simulator/faults/label.ts'
import {
  affectsOnlyMessages,
  faultTraits,
  getDuration,
  isStandaloneKind,
} from '../../simulator/faults/traits.ts'
import { Random } from '../../simulator/kernel/random.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import { listNamedNodes, type PartitionShape } from '../../simulator/network/partition.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'

/**
 * A fault that a guided run can aim at a node. An `isolation` is a partition into two sides, with
 * the node on the smaller one, and a `split` is one that leaves clients connected to both sides;
 * `partition` includes all other shapes too. A `wipe` is a crash that erases the disk, and a `clog`
 * holds messages back.
 */
export type AimedFaultKind =
  'crash' | 'wipe' | 'pause' | 'slow' | 'split' | 'isolation' | 'partition' | 'clog'

/** A fault that a generator drew, which a guided run may repeat at another time. */
export interface FaultTemplate {
  readonly fault: Fault
  readonly limits: FaultLimits
}

/** Bounds an outage of a node or link. Times are in µs. */
export interface OutageLimit {
  readonly durationMax: Micros
  /** The time without a disturbance that ends an outage. */
  readonly recoveryTime: Micros
}

/** What one generator was seen to do with one type of fault. */
interface FaultLimits {
  readonly generator: FaultGenerator
  /** The shortest and the longest duration in µs. */
  readonly durations: Span
  readonly outage: OutageLimit
  /** The most faults of this type in one run; `Infinity` if only the budget limits them. */
  readonly countMax: number
  /** Whether even the densest sample hits its nodes only a few times each. */
  readonly isRare: boolean
}

/** Number of schedules sampled from each generator. */
const sampleCount = 24

/** A generator that draws this many faults per node in one run leaves no time for repairs. */
const frequentFaultsPerNode = 4

/** A node or link gets this fraction of the declared interval between faults to recover. */
const recoveryShare = 1 / 8

/** Whether the scenario generates faults that a guided run can time or order differently. */
export function hasAimableFaults(scenario: Scenario): boolean {
  return (
    hasMovableFaults(scenario) ||
    scenario.faults.some((source) => 'generate' in source && changesMembership(source))
  )
}

function changesMembership({ kinds }: FaultGenerator): boolean {
  return kinds.includes('add') || kinds.includes('remove')
}

/** Whether the scenario generates faults that a guided run can move to steps and messages. */
export function hasMovableFaults({ faults, nodes }: Scenario): boolean {
  return (
    Object.values(nodes).some(({ definition }) => !definition.client) &&
    faults.some((source) => 'generate' in source && source.kinds.some(isStandaloneKind))
  )
}

/** Lists the nodes that are real Node.js programs. */
export function listPrograms({ nodes }: Scenario): string[] {
  return Object.keys(nodes).filter((id) => nodes[id]!.definition.isReal)
}

/** Lists the real servers among the nodes, as `PostgreSQL 15.4, Node.js 26.1.0`. */
export function listDatabases({ nodes }: Scenario): string[] {
  return Object.values(nodes).flatMap(({ definition }) => definition.database?.version ?? [])
}

/** The faults that a scenario's generators were seen to draw. */
export class FaultTemplates {
  /** By fault kind, then by the node that the fault is aimed at. */
  private readonly templates = new Map<AimedFaultKind, Map<string, FaultTemplate[]>>()
  readonly context: GeneratorContext
  private readonly origins: FaultOrigins
  /** By generator, then by `getLimitsKey`. */
  private readonly limits = new Map<FaultGenerator, Map<string, FaultLimits>>()
  /** Every fault of the sampled schedules. */
  readonly sampled: FaultTemplate[]
  /** Whether a budget limits how many nodes are cut off. Losing chosen messages could exceed it. */
  readonly limitsPartitions: boolean

  constructor(origins: FaultOrigins) {
    this.origins = origins
    this.context = origins.context
    this.sampled = origins.generators.flatMap((generator, index) => this.sample(generator, index))
    this.limitsPartitions = origins.generators.some((each) => this.countsPartitions(each))
  }

  allows(kind: AimedFaultKind): boolean {
    return this.templates.has(kind)
  }

  /** Lists the nodes that a kind of fault can be aimed at. */
  listTargets(kind: AimedFaultKind): string[] {
    return [...(this.templates.get(kind)?.keys() ?? [])]
  }

  /** Lists the faults of a kind that can be aimed at a node. */
  list(kind: AimedFaultKind, node: string): readonly FaultTemplate[] {
    return this.templates.get(kind)?.get(node) ?? []
  }

  /** Returns the limit of a generator that may have drawn a fault, and allows its duration. */
  findOutageLimit(fault: Fault): OutageLimit | undefined {
    const lasts = getDuration(fault) ?? Infinity
    return this.origins
      .listGenerators(fault)
      .map((generator) => this.limits.get(generator)!.get(this.getLimitsKey(generator, fault)))
      .find((limits) => limits !== undefined && lasts <= limits.outage.durationMax)?.outage
  }

  /** Adds the templates of a generator, and returns all faults that it drew. */
  private sample(generator: FaultGenerator, index: number): FaultTemplate[] {
    const schedules = Array.from({ length: sampleCount }, (_, number) =>
      generator
        .generate(new Random(`sample ${number}/faults/${index}`), this.context)
        .filter(({ fault }) => isMovable(fault)),
    )
    const faults = ([] as TimedFault[]).concat(...schedules)
    const limitsByKey = new Map<string, FaultLimits>()
    this.limits.set(generator, limitsByKey)
    const keys = faults.map(({ fault }) => this.getLimitsKey(generator, fault))
    return faults.map(({ fault }, position) => {
      const key = keys[position]!
      const limits = getOrCreate(limitsByKey, key, () => {
        const { lasts: declared, every } = generator.ranges?.(fault, this.context) ?? {}
        const durations =
          declared ??
          findDurationRange(
            faults.filter((_, other) => keys[other] === key),
            this.context.until,
          )
        const interval = every ?? (this.context.until * sampleCount) / faults.length
        const outage = {
          durationMax: durations[1],
          recoveryTime: Math.ceil(interval * recoveryShare),
        }
        return { generator, durations, outage, ...deriveFrequency(generator, fault, schedules) }
      })
      const template = { fault, limits }
      for (const [kind, targets] of classifyFault(fault))
        for (const node of targets)
          appendTo(
            getOrCreate(this.templates, kind, () => new Map()),
            node,
            template,
          )
      return template
    })
  }

  /** A generator's faults with the same key share their limits. The parts of `together` may differ. */
  private getLimitsKey(generator: FaultGenerator, fault: Fault): string {
    const { lasts, every } = generator.ranges?.(fault, this.context) ?? {}
    if (lasts !== undefined) return `${fault.type} ${lasts[0]} ${lasts[1]} ${every}`
    // Without a declared range, the generator may treat each node differently.
    return 'node' in fault ? `${fault.type} ${fault.node}` : fault.type
  }

  /** Whether a generator's budget counts the nodes that partitions cut off. */
  private countsPartitions({ within, kinds }: FaultGenerator): boolean {
    const groups = this.context.nodes.map((node) => [node])
    const fault: Fault = { type: 'partition', cut: { shape: 'groups', groups }, lasts: 1 }
    const cutsLinks = kinds.some((kind) => /^(?:partition|clog)/.test(kind))
    return cutsLinks && groups.length > 1 && within?.([{ at: 0, fault }], this.context).length === 0
  }
}

/** Whether the fault takes a node down. */
export function stopsNode({ type }: Fault): boolean {
  return faultTraits[type].stopsNode === true
}

/** Whether a generated fault could equally occur at another time. */
export function isMovable(fault: Fault): boolean {
  return getDuration(fault) !== undefined && isStandaloneKind(faultLabel(fault))
}

function findDurationRange(faults: readonly TimedFault[], until: Micros): Span {
  let shortest = Infinity
  let longest = 1
  for (const { at, fault } of faults) {
    const lasts = getDuration(fault)!
    longest = Math.max(longest, lasts)
    // A fault at the very end is cut short, which says nothing about the shortest duration.
    if (at + lasts < until - 1) shortest = Math.min(shortest, lasts)
  }
  return [Math.max(1, Math.min(shortest, longest)), longest]
}

/**
 * A system survives a wipe only if it has time for repairs, no budget counts slowdowns, and a
 * generator without a budget may draw exactly as many crashes as the system tolerates. These are
 * limited to the most in a sample.
 */
function deriveFrequency(
  { within }: FaultGenerator,
  fault: Fault,
  schedules: readonly (readonly TimedFault[])[],
): Pick<FaultLimits, 'countMax' | 'isRare'> {
  const isSameType = (timed: TimedFault) => timed.fault.type === fault.type
  const nodes = new Set<string>()
  let count = 0
  for (const schedule of schedules) {
    const similar = schedule.filter(isSameType)
    count = Math.max(count, similar.length)
    for (const timed of similar) nodes.add('node' in timed.fault ? timed.fault.node : '')
  }
  const isLimited =
    fault.type === 'wipe' || fault.type === 'slow' || (within === undefined && stopsNode(fault))
  return {
    countMax: isLimited ? count : Infinity,
    isRare: count < frequentFaultsPerNode * nodes.size,
  }
}

/** Lists the kinds that a fault belongs to, each with the nodes that it counts as aimed at. */
function classifyFault(fault: Fault): [AimedFaultKind, readonly string[]][] {
  const { type } = fault
  if (type === 'crash' || type === 'wipe' || type === 'pause' || type === 'slow')
    return [[type, [fault.node]]]
  if (fault.type === 'clog') return [['clog', listSmallestSides([fault.from, fault.to])]]
  if (!affectsOnlyMessages(fault) || fault.type === 'degrade' || fault.type === 'delay') return []
  const { cut } = fault
  const targets = listCutOffNodes(cut)
  const isSplit = cut.shape === 'groups' && cut.groups.length === 2
  return [
    ['partition', targets],
    ['isolation', isSplit || cut.shape === 'isolate' ? targets : []],
    ['split', isSplit ? targets : []],
  ]
}

function listCutOffNodes(cut: PartitionShape): readonly string[] {
  if (cut.shape === 'groups') return listSmallestSides(cut.groups)
  if (cut.shape === 'oneWay') return listSmallestSides([cut.from, cut.to])
  return cut.shape === 'bridge' ? cut.sides.flat() : listNamedNodes(cut)
}

function listSmallestSides(sides: readonly (readonly string[])[]): string[] {
  const size = Math.min(...sides.map(({ length }) => length))
  return sides.filter(({ length }) => length === size).flat()
}
