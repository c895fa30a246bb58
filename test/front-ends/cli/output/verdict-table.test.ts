import { expect, it } from 'vitest'
import { formatFailureReport } from '../../../../src/front-ends/cli/output/verdict-table.ts'
import { emptyBatch } from '../../../../src/search/campaign/batch.ts'
import { countedBoots, fewBoots } from '../../../failures/shrink/counted-boots.ts'

function getExplainCommand(seeds: number) {
  const failures = ['12', '350', '720'].map((seed) => ({
    seed,
    property: fewBoots.name,
    node: 'n',
    at: 0,
    message: 'too many',
    hash: '',
  }))
  const batch = { ...emptyBatch(countedBoots), seeds, failed: 3, failures }
  const file = { name: 'boots', path: 'boots.ts' }
  const outcome = {
    file,
    scenario: countedBoots,
    batch,
    runError: null,
    complete: true,
    novelty: null,
  }
  return formatFailureReport(outcome, null, () => '').at(-2)
}

it('passes other failing seeds to explain if failures are rare', () => {
  const command =
    '  Found with seed 12. To shrink and explain it: npx lightcone explain boots --seed 12 --property "few boots"'
  expect(getExplainCommand(1_000)).toBe(`${command} --also "350,720"`)
  expect(getExplainCommand(100)).toBe(command)
})
