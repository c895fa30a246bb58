import { expect, it } from 'vitest'
import { failureReport } from '../../../src/cli/output/verdict-table.ts'
import { emptyBatch } from '../../../src/explore/batch.ts'
import { countedBoots, fewBoots } from '../../explore/shrink/counted-boots.ts'

function toldOf(seeds: number) {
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
  const outcome = { file, scenario: countedBoots, batch, trouble: null, complete: true, novelty: null }
  return failureReport([outcome], []).at(-1)
}

it('hands on the other seeds that fail where explain would hardly find any', () => {
  const command = '  npx lightcone explain boots --seed 12 --property "few boots"'
  expect(toldOf(1_000)).toBe(`${command} --also "350,720"`)
  expect(toldOf(100)).toBe(command)
})
