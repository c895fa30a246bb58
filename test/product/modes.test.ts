/**
 * Differential tests: a random protocol must mean the same in every mode.
 *
 * For a longer campaign, set the number of protocols and the seed:
 * `LIGHTCONE_PROTOCOLS=100000 LIGHTCONE_TEST_SEED=7 npx vitest run test/product/modes.test.ts`
 */

import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { cases } from '../cases.ts'
import { protocols } from './modes/protocol.ts'
import { regressions } from './modes/regressions.ts'
import { observe, runChecks } from './modes/runs.ts'
import { checkConditions, checkSearches } from './modes/searches.ts'

const numRuns = Number(process.env.LIGHTCONE_PROTOCOLS ?? cases(1_500, 100))

it('a random protocol behaves the same in every simulation and model-checking mode', {
  tags: 'slow',
  timeout: 0,
}, async () => {
  const outcomes: Record<string, number> = {}
  await fc.assert(
    fc.property(protocols(), (protocol) => {
      const plain = observe(protocol)
      for (const [name, check] of Object.entries(runChecks))
        try {
          check(protocol, plain)
        } catch (cause) {
          throw new Error(`The check '${name}' failed`, { cause })
        }
      for (const outcome of [
        ...checkSearches(protocol, plain),
        ...checkConditions(protocol, plain),
      ])
        outcomes[outcome] = (outcomes[outcome] ?? 0) + 1
    }),
    { numRuns: numRuns + regressions.length, examples: regressions.map((protocol) => [protocol]) },
  )
  if (process.env.LIGHTCONE_PROTOCOLS) console.log(`${numRuns} protocols:`, outcomes)
  for (const outcome of [
    'safety verified',
    'safety violated',
    'liveness verified',
    'liveness violated',
    'found by a run and by verify',
    'reduced',
    'sharded',
    'deadlock verified',
    'deadlock violated',
    'target shown',
    'constrained',
  ])
    expect(outcomes[outcome], outcome).toBeGreaterThan(numRuns / 50)
})
