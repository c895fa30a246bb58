import * as fc from 'fast-check'
import { ms, races, serviceFaults } from 'lightcone'
import { program } from 'lightcone/host'
import { type Sim, type SimulatedOptions, simulated } from 'lightcone/inline'
import { expect, test } from 'vitest'
import { programs } from '../../../bench/races/programs.mjs'
import { readCorpus } from '../../../src/platform/corpus/corpus.ts'
import { formatPass } from '../../../src/search/campaign/pass-summary.ts'
import { atCall } from '../../../src/simulator/faults/call-fault.ts'
import { createCorpus } from '../../front-ends/testing/temporary-corpus.ts'
import { catchFailure, runOnce } from '../../real-code/inline/run-once.ts'
import { writeTempFile } from '../../real-code/programs/inline-programs.ts'
import {
  checkCache,
  connectByHttp,
  type Declare,
  declareFake,
  declareServer,
  staleMessage,
} from './stale-cache.ts'

const run = (body: (sim: Sim) => unknown, options: SimulatedOptions = {}) =>
  simulated({ faults: [races()], seeds: 1, corpus: false, budget: 0, ...options }, body)

async function expectRace(body: (sim: Sim) => unknown, options?: SimulatedOptions) {
  const failure = await catchFailure(run(body, options))
  expect(failure.seed).toMatch(/^race /)
  return failure
}

test('a race of two delays is found, repeated by its label, and saved with those two', {
  tags: 'slow',
}, async () => {
  const { corpus } = createCorpus()
  const body = checkCache(declareFake)
  const faults = [races()]
  const { seed, plan, message } = await catchFailure(
    simulated({ faults, corpus, save: true, full: true }, body),
  )
  expect(message).toMatch(/A race run with \d faults fails/)
  expect((await catchFailure(runOnce(body, { faults, seed, budget: 0 }))).plan).toEqual(plan)
  const [saved] = readCorpus(corpus).saved
  expect(saved!.failure.plan.faults).toHaveLength(2)
  await expect(simulated({ faults, replay: saved!.path, budget: 0 }, body)).rejects.toThrow(
    staleMessage,
  )
  await run(checkCache(declareFake, true), { corpus })
})

function createPrograms(): Declare {
  const spec = program(
    writeTempFile(
      `let value = ''
    require('node:http').createServer(async (request, response) => {
      if (request.method === 'PUT') value = await require('node:stream/consumers').text(request)
      response.end(value)
    }).listen(80)`,
      'register.cjs',
    ),
  )
  return (sim, name) => {
    sim.node(name, spec)
    return connectByHttp(name)
  }
}

test.for([
  ['HTTP servers', () => declareServer],
  ['programs', createPrograms],
] as const)('it is found between %s', { tags: 'slow' }, async ([_name, create]) => {
  const declare = create()
  expect((await expectRace(checkCache(declare))).message).toContain(staleMessage)
  await run(checkCache(declare, true))
})

test.for<[string, SimulatedOptions]>([
  ['under serviceFaults()', { faults: [serviceFaults({ kinds: ['delay'] })] }],
  ['in the first shard', { shard: '1/3' }],
  ['in a later shard with a time limit', { shard: '2/3', for: 100_000_000 }],
  ['with generated operations', { operations: fc.array(fc.nat()) }],
  ['with swarm parameters', { swarm: { unused: [1, 2] } }],
  ['with keepGoing', { keepGoing: true }],
])('it is found %s', { tags: 'slow' }, async ([_name, options]) => {
  await expect(run(checkCache(declareFake), options)).rejects.toThrow('other orders of calls')
})

test('it is found beside a known failure, and can be one', { tags: 'slow' }, async () => {
  await expectRace((sim) => {
    sim.knownFailure('another bug', () => expect(1).toBe(2))
    return checkCache(declareFake)(sim)
  })
  expect((await run(checkCache(declareFake), { fails: /stale/ })).failed).toBeGreaterThan(0)
})

test('it is found if the writes are named like reads', { tags: 'slow' }, () =>
  expectRace(
    checkCache((sim, name) => {
      const register = sim.fake(name, {
        value: '',
        async get() {
          return this.value
        },
        async load({ value }: { value: string }) {
          this.value = value
        },
      })
      return { get: () => register.get(), set: (value) => register.load({ value }) }
    }),
  ),
)

test('two calls are slow enough to time out, although their delays have one limit', () =>
  expectRace(async (sim) => {
    const db = declareFake(sim, 'db')
    const timesOut = () => Promise.race([db.get(), sim.sleep(ms(300)).then(() => true)])
    expect((await timesOut()) && (await timesOut())).toBeFalsy()
  }))

test('an accepted delay does not hide a failure of two others that are close together', async () => {
  const faults = ['a', 'b', 'known'].map((to) =>
    atCall({ from: 'test', to, name: 'get', nth: 1 }, 'request', { type: 'hold', by: ms(200) }),
  )
  const plan = { seed: '1', faults, conditions: [], operations: {} }
  const result = simulated({ faults: [races()], plan, corpus: false, budget: 0 }, async (sim) => {
    for (const fake of ['a', 'b', 'known'].map((name) => declareFake(sim, name))) await fake.get()
    sim.knownFailure('slow', () => expect(performance.now()).toBeLessThan(400), [
      { call: 'test → known: get' },
    ])
  })
  expect((await catchFailure(result)).plan.faults).toEqual(faults.slice(0, 2))
})

test('a pass counts its race runs, which end with the changes before sim.endFaults()', async () => {
  const { callCoverage, batch } = await run(async (sim) => {
    const db = declareFake(sim, 'db')
    await db.set('new')
    await sim.endFaults()
    expect(await db.get()).toBe('new')
  })
  expect(callCoverage!.raceRuns).toBe(5)
  expect(formatPass(batch)).toMatch(/^Passed: .*5 runs with other orders of calls.*$/)
})

test.for([
  [1, 150],
  [200, 300],
] as const)('%i seeds pay for about %i race runs', { tags: 'slow' }, async ([seeds, runs]) => {
  const { callCoverage, batch } = await run((sim) => programs['double-collect'].body(sim, true), {
    seeds,
  })
  expect(callCoverage!.raceRuns! / runs).toBeCloseTo(1, 1)
  expect(formatPass(batch)).toContain('Not tried: more orders of calls (raise seeds).')
})

test.for(Object.keys(programs).filter((name) => name !== 'retried-unlock'))(
  'race runs alone find the bug of the benchmark %s',
  { tags: 'slow' },
  async (name) => {
    const { hasFailures, body } = programs[name]
    const options = { seed: 'race 1', faults: [hasFailures ? serviceFaults() : races()], budget: 0 }
    await expect(runOnce((sim) => body(sim, false), options)).rejects.toThrow('BUG: ')
  },
)
