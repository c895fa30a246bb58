import { seconds, serviceFaults } from 'lightcone'
import { type SimulatedOptions, simulated } from 'lightcone/inline'
import { expect, test } from 'vitest'
import { CampaignLimits } from '../../../../src/front-ends/simulated/scheduling/campaign-limits.ts'

const run = (options: SimulatedOptions) =>
  simulated(
    { faults: [serviceFaults({ kinds: ['drop'] })], seeds: 4, corpus: false, ...options },
    (sim) => {
      sim.node('sink', (node) => node.onMessage(() => {}))
      for (let index = 0; index < 4; index++) sim.send('sink', { type: `event${index}` })
      return sim.endFaults()
    },
  )

test('shards divide the seeds and the faults', async () => {
  const [whole, ...shards] = await Promise.all(['1/1', '1/2', '2/2'].map((shard) => run({ shard })))
  expect(shards.map((runs) => runs.map(({ plan }) => plan.seed))).toEqual([
    ['1', '3'],
    ['2', '4'],
  ])
  expect(shards.flatMap(({ callCoverage }) => callCoverage!.calls).sort()).toEqual(
    whole!.callCoverage!.calls,
  )
})

test('a time limit that has passed leaves one fault and one seed, and names the other calls', async () => {
  const { seeds, callCoverage } = await run({ for: 1, diagnostics: 'off' })
  expect([seeds, callCoverage!.singleFaults, callCoverage!.skipped.calls.length]).toEqual([1, 1, 3])
})

test('a time limit continues the faults beyond their budget', { tags: 'slow' }, async () => {
  const lost = new Set<string>()
  const options = {
    faults: [serviceFaults({ kinds: ['drop'] })],
    seeds: 1,
    for: seconds(3600),
    corpus: false,
    budget: 1,
  } as const
  const search = simulated(options, async (sim) => {
    const missing = new Set(Array.from({ length: 150 }, (_, index) => `event${index}`))
    sim.node('sink', (node) => node.onMessage<{ type: string }>(({ type }) => missing.delete(type)))
    for (const type of missing) sim.send('sink', { type })
    await sim.endFaults()
    for (const type of missing) lost.add(type)
    expect(missing.size === 0 || lost.size < 150).toBe(true)
  })
  await expect(search).rejects.toMatchObject({ seed: 'systematic 1' })
})

test('the environment sets the limits, and seeds then go on past the last', () => {
  let now = 0
  const environment = { LIGHTCONE_FOR: '4s', LIGHTCONE_SHARD: '2/3' }
  const limits = new CampaignLimits({ seeds: 2 }, environment, () => (now += 1000))
  expect([...limits.listSeeds()]).toEqual([2, 5, 8, 11])
})

test('invalid limits are refused by name', () => {
  expect(() => new CampaignLimits({}, { LIGHTCONE_FOR: '10' })).toThrow('LIGHTCONE_FOR')
  expect(() => new CampaignLimits({}, { LIGHTCONE_SHARD: '0/2' })).toThrow('LIGHTCONE_SHARD')
  expect(() => run({ shard: '3/2' })).toThrow('simulated({ shard })')
  expect(() => run({ shard: '1/2', seed: 1 })).toThrow('single run')
})
