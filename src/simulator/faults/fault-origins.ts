import { getOrCreate } from '../data/collections.ts'
import { Random } from '../kernel/random.ts'
import { listNamedNodes } from '../network/partition.ts'
import { filterByBudget } from './budget.ts'
import { isFaultAction } from './call-fault.ts'
import type { Fault, Place, TimedFault } from './fault.ts'
import type { FaultGenerator, GeneratorContext } from './generator.ts'
import { faultLabel } from './label.ts'
import { defaultLocation } from './outage.ts'
import { affectsLinks, getDuration } from './traits.ts'

const sampleCount = 24

/**
 * Decides which generators may have drawn a fault, which a plan does not record. It calls their
 * `canDraw`, and samples the targets of those that have none.
 */
export class FaultOrigins {
  readonly generators: readonly FaultGenerator[]
  readonly context: GeneratorContext
  private readonly targets = new Map<FaultGenerator, ReadonlySet<string>>()
  private readonly downCounts = new Map<FaultGenerator, number>()

  constructor(generators: readonly FaultGenerator[], context: GeneratorContext) {
    this.generators = generators
    this.context = context
  }

  /** Whether some generator draws such a fault, for whatever duration. */
  canDraw(fault: Fault): boolean {
    return this.listOfKind(fault).some((generator) => this.isDrawnBy(generator, fault))
  }

  /**
   * Lists the generators of the fault's kind that fit its targets and its duration. A criterion that
   * none meets is ignored, because a sample may miss a node and the end of a run cuts faults short.
   */
  listGenerators(fault: Fault): FaultGenerator[] {
    const action = fault.type === 'call' && isFaultAction(fault.action) ? fault.action : fault
    const lasts = getDuration(action) ?? Infinity
    const getRange = (generator: FaultGenerator) =>
      generator.ranges?.(action, this.context).lasts ?? ([0, Infinity] as const)
    const ofTargets = narrow(this.listOfKind(action), (each) => this.isDrawnBy(each, action))
    const longEnough = narrow(ofTargets, (each) => lasts <= getRange(each)[1])
    return narrow(longEnough, (each) => lasts >= getRange(each)[0])
  }

  /**
   * Shrinking reduces the crash of a machine, rack or site to that of one node. Returns that outage
   * if it alone explains the fault, and otherwise the fault itself.
   */
  restoreOutage(fault: Fault): Fault {
    if (fault.type !== 'crash' && fault.type !== 'wipe') return fault
    const { type, node, lasts } = fault
    const { locate = defaultLocation } = this.context
    const outage = Object.entries(locate(node) ?? {})
      .map(([kind, name]): Fault => {
        const place = { [kind]: name } as Place
        return { type: 'outage', fault: type, place, ...(lasts !== undefined && { lasts }) }
      })
      .find((each) => this.canDraw(each))
    return outage === undefined || this.canDraw(fault) ? fault : outage
  }

  /** Returns the most nodes that are down at once in a sample of a generator's schedules; at least 1. */
  sampleDownCount(generator: FaultGenerator): number {
    const { nodes, locate } = this.context
    return getOrCreate(this.downCounts, generator, () => {
      let downCount = 1
      for (const schedule of this.sample(generator)) {
        const countAdmitted = (atMost: number) =>
          filterByBudget(schedule, nodes, { atMost }, locate).length
        while (countAdmitted(downCount) < countAdmitted(Infinity)) downCount++
      }
      return downCount
    })
  }

  private listOfKind(fault: Fault): FaultGenerator[] {
    const label = faultLabel(fault)
    return this.generators.filter(({ kinds }) => kinds.includes(label))
  }

  private isDrawnBy(generator: FaultGenerator, fault: Fault): boolean {
    if (generator.canDraw !== undefined) return generator.canDraw(fault, this.context)
    const targets = getOrCreate(this.targets, generator, () => this.sampleTargets(generator))
    return this.listTargets(fault).every((target) => targets.has(target))
  }

  private sample(generator: FaultGenerator): TimedFault[][] {
    return Array.from({ length: sampleCount }, (_, number) =>
      generator.generate(new Random(`sample ${number}/targets`), this.context),
    )
  }

  private sampleTargets(generator: FaultGenerator): Set<string> {
    const faults = this.sample(generator).flat()
    return new Set(faults.flatMap(({ fault }) => this.listTargets(fault)))
  }

  /** Each has its type of fault, since a generator may cut the links of nodes that it never stops. */
  private listTargets(fault: Fault): string[] {
    const names = fault.type === 'outage' ? Object.values(fault.place) : listTargetNodes(fault)
    return names.map((name) => `${fault.type} ${name}`)
  }
}

/** Lists the nodes that a fault names. */
export function listTargetNodes(fault: Fault): readonly string[] {
  if ('node' in fault) return [fault.node]
  if (fault.type === 'partition') return listNamedNodes(fault.cut)
  return affectsLinks(fault) ? [...(fault.from ?? []), ...(fault.to ?? [])] : []
}

function narrow<Item>(items: Item[], fits: (item: Item) => boolean): Item[] {
  const fitting = items.length < 2 ? items : items.filter(fits)
  return fitting.length > 0 ? fitting : items
}
