import { getOrCreate } from '../../simulator/data/collections.ts'
import type { Fault } from '../../simulator/faults/fault.ts'
import type { FaultGenerator, FaultOutlook } from '../../simulator/faults/generator.ts'
import { faultLabel } from '../../simulator/faults/label.ts'
import { affectsLinks } from '../../simulator/faults/traits.ts'
import { Random } from '../../simulator/kernel/random.ts'
import { listNamedNodes } from '../../simulator/network/partition.ts'

const sampleCount = 24

/**
 * Tells which generators may have drawn a fault, which a plan does not record. Generators are opaque
 * functions, so their targets are sampled.
 */
export class FaultOrigins {
  private readonly generators: readonly FaultGenerator[]
  private readonly context: FaultOutlook
  private readonly targets = new Map<FaultGenerator, ReadonlySet<string>>()

  constructor(generators: readonly FaultGenerator[], context: FaultOutlook) {
    this.generators = generators
    this.context = context
  }

  /** Lists the generators of the fault's kind that hit its nodes, or all if none was seen to. */
  listGenerators(fault: Fault): FaultGenerator[] {
    const ofKind = this.generators.filter(({ kinds }) => kinds.includes(faultLabel(fault)))
    if (ofKind.length < 2) return ofKind
    const ofNodes = ofKind.filter((generator) => {
      const targets = getOrCreate(this.targets, generator, () => this.sampleTargets(generator))
      return this.listTargets(fault).every((target) => targets.has(target))
    })
    return ofNodes.length > 0 ? ofNodes : ofKind
  }

  private sampleTargets(generator: FaultGenerator): Set<string> {
    const schedules = Array.from({ length: sampleCount }, (_, number) =>
      generator.generate(new Random(`sample ${number}/targets`), this.context),
    )
    return new Set(schedules.flat().flatMap(({ fault }) => this.listTargets(fault)))
  }

  /** Each has its type of fault, since `chaos` may disturb the links of nodes that it never stops. */
  private listTargets(fault: Fault): string[] {
    return this.listNodes(fault).map((node) => `${fault.type} ${node}`)
  }

  private listNodes(fault: Fault): readonly string[] {
    if ('node' in fault) return [fault.node]
    if (fault.type === 'partition') return listNamedNodes(fault.cut)
    const { nodes } = this.context
    return affectsLinks(fault) ? [...(fault.from ?? nodes), ...(fault.to ?? nodes)] : []
  }
}
