// How early a client's operations may start. Workloads declare no ranges, so one workload is generated,
// and its draws are watched.

import { getOrCreate, mapValues } from '../../simulator/data/collections.ts'
import { Random } from '../../simulator/kernel/random.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'

export class WorkloadLimits {
  private readonly scenario: Scenario
  private readonly thinkTimeMins = new Map<string, Micros>()
  private readonly startTimeMins = new Map<string, Micros>()

  constructor(scenario: Scenario) {
    this.scenario = scenario
  }

  /**
   * Whether a client's workload could pause as briefly as it does before this operation. A pause drawn
   * with `random.int(min, max)` allows `min`, and any other pause allows only itself.
   */
  allowsOperation(client: string, operation: unknown): boolean {
    const min = getOrCreate(this.thinkTimeMins, client, () => {
      const random = new RangeRecorder('think times')
      const bounds = sampleOperations(this.scenario, client, random)
        .flatMap((sampled) => getThinkTime(sampled) ?? [])
        .map((pause) => random.minByResult.get(pause) ?? pause)
      return bounds.length === 0 ? 0 : bounds.reduce((a, b) => Math.min(a, b))
    })
    return (getThinkTime(operation) ?? min) >= min
  }

  /** Returns the earliest start time that a client's workload draws; infinity if it draws none. */
  getStartTimeMin(client: string): Micros {
    return getOrCreate(this.startTimeMins, client, () => {
      const random = new RangeRecorder('start times')
      return sampleOperations(this.scenario, client, random)
        .flatMap((operation) => getStartTime(operation) ?? [])
        .reduce((min, at) => Math.min(min, random.minByResult.get(at) ?? Infinity), Infinity)
    })
  }
}

/** Returns the pause in µs before an operation (its `after` field), if it has one. */
export function getThinkTime(operation: unknown): Micros | undefined {
  const after = (operation as { after?: unknown } | null)?.after
  return typeof after === 'number' ? after : undefined
}

/** Returns the time in µs at which an operation starts (its `at` field), if it has one. */
export function getStartTime(operation: unknown): Micros | undefined {
  const { at } = Object(operation)
  return typeof at === 'number' ? at : undefined
}

/** Returns a plan with another seed, and the workload that the clients draw from it. */
export function redrawWorkload(scenario: Scenario, plan: Plan, seed: string): Plan {
  const draw = (client: string) =>
    scenario.drawOperations?.(seed, client) ??
    sampleOperations(scenario, client, new Random(`${seed}/operations/${client}`))
  return { ...plan, seed, operations: mapValues(plan.operations, (_, client) => draw(client)) }
}

function sampleOperations(
  { nodes, until }: Scenario,
  client: string,
  random: Random,
): readonly unknown[] {
  const spec = nodes[client]
  const initialNodes = Object.keys(nodes).filter((id) => !nodes[id]!.isLater)
  const context = { self: client, nodes: initialNodes, until }
  return spec?.definition.operations?.(spec.options, random, context) ?? []
}

class RangeRecorder extends Random {
  /** The lower bound of the range from which each integer was drawn; the highest, if several. */
  readonly minByResult = new Map<number, number>()

  override int(min: number, max: number): number {
    const result = super.int(min, max)
    this.minByResult.set(result, Math.max(min, this.minByResult.get(result) ?? min))
    return result
  }
}
