// The order of a campaign's stages, which all front ends share. Systematic runs come first, then
// the seeds, and then guided runs, whose budget depends on the seeds before them. Real code, whose
// runs are expensive, gets guided runs between its seeds too, and jitter runs after them.
// Swarm tests and conformance suites end with rough runs.

import { listServiceJitter } from '../simulator/simulation/scenario/jitter.ts'
import { hasRoughRuns } from '../simulator/simulation/scenario/rough-runs.ts'
import type { Scenario } from '../simulator/simulation/scenario/scenario.ts'
import type { Batch } from './batch.ts'
import type { SearchEffort } from './guided/guided-run-budget.ts'
import { hasRealCode } from './systematic/systematic-search.ts'

export type Stage<Block> =
  | { readonly type: 'systematic' }
  | { readonly type: 'seeds'; readonly block: Block }
  | { readonly type: 'jitter' }
  | { readonly type: 'guided'; readonly effort: SearchEffort }
  | { readonly type: 'rough' }

/** The searches that a campaign has besides its seeds. */
export interface Searches {
  readonly systematic: boolean
  readonly guided: boolean
}

/**
 * Yields the stages in order. The caller executes each, and decides whether a failure ends them.
 * @param blocks The seeds, in the units that the caller runs at once. A block is requested only
 *   after the previous one has run, so their number need not be known in advance.
 */
export function* listStages<Block>(
  scenario: Scenario,
  blocks: Iterable<Block>,
  { systematic, guided }: Searches,
): Generator<Stage<Block>, void> {
  if (systematic) yield { type: 'systematic' }
  const interleaves = guided && interleavesGuidedRuns(scenario)
  let isFirst = true
  for (const block of blocks) {
    if (interleaves && !isFirst) yield { type: 'guided', effort: 'light' }
    yield { type: 'seeds', block }
    isFirst = false
  }
  if (systematic && hasRealCode(scenario)) yield { type: 'jitter' }
  if (guided) yield { type: 'guided', effort: 'full' }
  if (guided && hasRoughRuns(scenario)) yield { type: 'rough' }
}

export function interleavesGuidedRuns(scenario: Scenario): boolean {
  return hasRealCode(scenario)
}

/** Seeds come in blocks: so many first, and then each block is as long as all before it. */
export const firstBlockLength = 16

/** Returns the last seed of the block that contains `seed`, in a campaign that starts at seed 1. */
export function findBlockEnd(seed: number): number {
  let end = firstBlockLength
  while (end < seed) end *= 2
  return end
}

/** Two writes at the same instant arrive in each order in about half of the runs. */
const jitterRunsMin = 8
const seedsPerJitterRun = 10

/** Returns how many jitter runs follow these seeds; 0 if they would be like any other seed. */
export function countJitterRuns(scenario: Scenario, batch: Batch): number {
  if (batch.failed > 0 || scenario.violates.length > 0) return 0
  const mayDiffer =
    batch.hasConcurrentSockets ||
    Object.keys(scenario.nodes).some((node) => listServiceJitter(scenario, node).length > 0)
  return mayDiffer ? jitterRunsMin + Math.floor(batch.seeds / seedsPerJitterRun) : 0
}
