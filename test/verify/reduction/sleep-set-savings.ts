import fc from 'fast-check'
import {
  type Reductions,
  type Scenario,
  type Verification,
  type VerifyOptions,
  verify,
} from 'lightcone'
import { expect } from 'vitest'

interface SearchResult {
  readonly result: Verification
  readonly seen: ReadonlySet<string>
}

function search(model: Scenario, options: VerifyOptions): SearchResult {
  const seen = new Set<string>()
  const result = verify(model, {
    ...options,
    visit: ({ nodes, messages }) =>
      seen.add(JSON.stringify([nodes, messages.map((message) => JSON.stringify(message)).sort()])),
  })
  return { result, seen }
}

/** Returns how many steps sleep sets save, after asserting that all other results are unchanged. */
export function countSavedSteps(
  model: Scenario,
  reductions: Reductions,
  bounds: VerifyOptions['bounds'] = {},
): number {
  const full = search(model, {
    reductions: { ...reductions, sleep: false },
    bounds: { states: 2_000, ...bounds },
  })
  fc.pre(full.result.verdict !== 'undecided')
  const reduced = search(model, { reductions: { ...reductions, sleep: true }, bounds })
  const shape = ({ verdict, depth, exhausted, notShown }: Verification) => ({
    verdict,
    depth,
    exhausted,
    notShown,
  })
  expect(shape(reduced.result)).toEqual(shape(full.result))
  const [first] = full.result.violations
  const [reducedFirst] = reduced.result.violations
  expect(reducedFirst?.depth).toBe(first?.depth)
  expect(reducedFirst?.replays).toBe(first?.replays)
  if (full.result.verdict !== 'verified') return 0
  const { states, ends, reached, generated } = reduced.result
  expect({ states, ends, reached }).toEqual({
    states: full.result.states,
    ends: full.result.ends,
    reached: full.result.reached,
  })
  if (bounds.symmetry === undefined) expect(reduced.seen).toEqual(full.seen)
  expect(generated).toBeLessThanOrEqual(full.result.generated)
  return full.result.generated - generated
}
