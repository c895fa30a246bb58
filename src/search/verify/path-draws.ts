import { getOrCreate } from '../../simulator/data/collections.ts'
import { Random } from '../../simulator/kernel/random.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import { isChoice } from './states/nodes/draws.ts'
import type { Step } from './step.ts'

/** Half of the seeds enable a label, so this suffices for about 17 labels on one path. */
const seedAttemptsMax = 1_000_000

/**
 * Returns the fields of a plan that make a run draw as the steps did. The seed decides which labels
 * of `ctx.buggify` are enabled, so it is replaced by one that enables all that the steps take.
 */
export function pinDraws(original: string, steps: readonly Step[]): Pick<Plan, 'seed' | 'draws'> {
  const all = steps.flatMap(({ node, draws = [] }) => draws.map((draw) => ({ node, ...draw })))
  const choosers = new Set(all.filter(isChoice).map(({ node }) => node))
  if (choosers.size === 0) return { seed: original }
  const taken = [...new Set(all.flatMap(({ label, index }) => (index === 1 ? (label ?? []) : [])))]
  let seed = original
  const isEnabled = (label: string) => new Random(`${seed}/buggify/${label}`).chance(1, 2)
  for (let attempt = 1; attempt < seedAttemptsMax && !taken.every(isEnabled); attempt++)
    seed = `${original}~${attempt}`
  const wordsByNode = new Map<string, number[]>()
  // A label that is not enabled draws nothing.
  for (const { node, words, label } of all)
    if (choosers.has(node) && (label === undefined || isEnabled(label)))
      getOrCreate(wordsByNode, node, () => []).push(...words)
  return { seed, draws: Object.fromEntries(wordsByNode) }
}
