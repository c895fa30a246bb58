import { Random } from '../../simulator/kernel/random.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'

/**
 * Returns the pause before a pre-generated client operation (its `after` field) in µs, if it has
 * one.
 */
export function getThinkTime(operation: unknown): Micros | undefined {
  const after = (operation as { after?: unknown } | null)?.after
  return typeof after === 'number' ? after : undefined
}

/**
 * Returns the shortest pause in µs that a client's workload is known to allow. Workloads do not
 * declare a range, so this generates one and watches its draws: a pause drawn with
 * `random.int(min, max)` allows `min`, and any other pause allows only itself.
 */
export function findThinkTimeMin({ nodes, until }: Scenario, client: string): Micros {
  const spec = nodes[client]
  const random = new RangeRecorder('think times')
  const initialNodes = Object.keys(nodes).filter((id) => !nodes[id]!.isLater)
  const context = { self: client, nodes: initialNodes, until }
  const bounds = (spec?.definition.operations?.(spec.options, random, context) ?? [])
    .flatMap((operation) => getThinkTime(operation) ?? [])
    .map((pause) => random.minByResult.get(pause) ?? pause)
  return bounds.length === 0 ? 0 : bounds.reduce((a, b) => Math.min(a, b))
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
