import type { Reductions } from '../../../search/verify/states/transition-system.ts'
import { parseName } from '../../../simulator/kernel/nearest.ts'

/**
 * State-space reductions that lower the counts only on request. `sleep` is partial-order reduction
 * with sleep sets.
 */
export const OPT_IN_REDUCTIONS = ['sleep'] as const satisfies readonly (keyof Reductions)[]
/**
 * State-space reductions that are enabled by default. `symmetry` merges states that differ only by
 * a permutation of nodes, `unheard` drops messages that have no handler, and `idle` skips
 * deliveries that would change nothing.
 */
export const DEFAULT_REDUCTIONS = [
  'symmetry',
  'unheard',
  'idle',
] as const satisfies readonly (keyof Reductions)[]

/**
 * Parses `--with` and `--without`.
 * @throws UsageError for an unknown reduction.
 */
export function parseReductions(
  enabled: readonly string[],
  disabled: readonly string[],
): Reductions {
  const names: readonly string[] = [...DEFAULT_REDUCTIONS, ...OPT_IN_REDUCTIONS]
  const reductions: Record<string, boolean> = {}
  for (const [option, values, isOn] of [
    ['with', enabled, true],
    ['without', disabled, false],
  ] as const)
    for (const name of values) {
      parseName(name, names, `--${option} to name a reduction: ${names.join(', ')}`)
      reductions[name] = isOn
    }
  return reductions
}

/** Returns the names of the enabled reductions, comma-separated. */
export function formatReductions(reductions: Reductions): string {
  const active = [
    ...DEFAULT_REDUCTIONS.filter((name) => reductions[name] !== false),
    ...OPT_IN_REDUCTIONS.filter((name) => reductions[name] === true),
  ]
  return active.join(', ')
}
