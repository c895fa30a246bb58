import { readdirSync, readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { simulate, withParameters } from 'lightcone'
import { expect, it } from 'vitest'
import chord from '../../bench/search-targets/published/chord.ts'
import { listSeeds, runCampaign } from '../../src/search/campaign/campaign.ts'
import { showsSharedObject } from '../../src/simulator/simulation/isolation/shared-objects.ts'

function listModels(set: string): string[] {
  return readdirSync(`bench/search-targets/${set}`)
    .filter((name) => /\.[jt]s$/.test(name))
    .map((name) => `${set}/${name}`)
}

const models = ['published', 'published-held-out'].flatMap(listModels)

it.for(models)('each bug of %s has a failing plan, which the correction passes', async (file) => {
  const { bugs, default: corrected } = await import(resolve('bench/search-targets', file))
  expect(bugs).not.toEqual([])
  for (const bug of bugs) {
    const plan = JSON.parse(readFileSync(`bench/search-targets/plans/${bug}.json`, 'utf8'))
    expect(simulate(withParameters(corrected, { bug }), { plan }).violations).toHaveLength(1)
    expect(simulate(corrected, { plan }).violations).toEqual([])
  }
})

it.for([...models, ...['tuned', 'held-out'].flatMap(listModels)])(
  'the nodes of %s share no mutable object, whose checks would distort the benchmark',
  { tags: 'slow' },
  async (file) => {
    const { default: model } = await import(resolve('bench/search-targets', file))
    const { batch } = runCampaign(model, { seeds: listSeeds(1, 4), firstGuidedRun: null })
    expect(showsSharedObject(batch.diagnostics)).toBe(false)
  },
)

it('finds a bug that needs another order of joining than seeds have', { tags: 'slow' }, () => {
  const faulty = withParameters(chord, { bug: 'joins-with-one-successor' })
  const { failures } = runCampaign(faulty, { seeds: listSeeds(1, 100), firstGuidedRun: 1 })
  expect(failures).toMatchObject([{ kind: 'guided' }])
  expect(simulate(chord, { plan: failures[0].runs[0].plan }).violations).toEqual([])
})
