import { lateMessages, ms, serviceFaults, traceProperty } from 'lightcone'
import { check } from 'lightcone/fast-check'
import 'lightcone/vitest'
import { type Sim, type SimulatedOptions, simulated } from 'lightcone/inline'
import { expect, it } from 'vitest'
import {
  encodeSearchToken,
  parseSearchToken,
  parseToken,
} from '../../../src/platform/corpus/token.ts'
import { catchFailure } from '../../real-code/inline/run-once.ts'
import lock from './lock-server.ts'

async function ping(sim: Sim) {
  sim.node('server', (node) => node.onMessage(() => 'pong'))
  expect(await sim.call('server', 'ping')).toBe('pong')
}

const run = (options: SimulatedOptions, body: (sim: Sim) => unknown = ping) =>
  simulated({ corpus: false, budget: 0, ...options }, body)
const findToken = async (test: Promise<unknown>) =>
  /lc1_[\w-]+/.exec((await catchFailure(test)).message)![0]

const faults = [serviceFaults({ kinds: ['drop'] })]

it.concurrent('a test without a name gets the command of its file', { tags: 'slow' }, async () => {
  const { message } = await catchFailure(run({ faults }))
  expect(message).toMatch(/^Replay: .* vitest run \S+report-ending\.test\.ts(?:;|$)/m)
  const [replay] = /lc1_[\w-]+/.exec(message)!
  await expect(run({ faults, replay })).rejects.toThrow('The given token fails')
})

it('a long plan is replaced by the options that find it again', async () => {
  const long = { operations: () => ['x'.repeat(2_000)], seeds: [7, 9] } as const
  const rejectOperations = (sim: Sim) => expect(sim.operations).toEqual([])
  const findSearch = async (options: SimulatedOptions) =>
    parseSearchToken(await findToken(run(options, rejectOperations)))!.search
  expect(await findSearch(long)).toEqual({ seed: '7' })
  expect(await findSearch({ ...long, faults, shard: '1/2' })).toEqual({
    seeds: [7, 9],
    shard: '1/2',
  })
})

it('a token sets no options but those of a search', () => {
  const search = { seed: 7, corpus: '/' }
  const token = encodeSearchToken({ failure: { engine: '0', scenario: 'lock' }, search })
  expect(parseSearchToken(token)!.search).toEqual({ seed: 7 })
})

it("a token does not hold the failure's message", async () => {
  const token = await findToken(run({}, () => expect.fail('postgres://app:hunter2@db/shop')))
  expect(JSON.stringify(parseToken(token))).not.toContain('hunter2')
})

it.each([
  ['Its run is the saved one up to', 0],
  ['Its run is not the saved one', ms(5)],
])('a token that passes gets a note: %s', { tags: 'slow' }, async (text, delay) => {
  const createBody = (start: number, isFixed: boolean) => async (sim: Sim) => {
    for (const pause of [start, 1, 1, 1]) await sim.sleep(ms(1) + pause)
    expect(isFixed).toBe(true)
  }
  const replay = await findToken(run({}, createBody(0, false)))
  const fixed = createBody(delay, true)
  const diagnostics = { 'passing-replay': 'error', 'stale-replay': 'error' } as const
  await expect(run({ replay, diagnostics }, fixed)).rejects.toThrow(text)
  await run({ replay, diagnostics: 'error' }, fixed)
})

it.each(['guided run 2', 'game 2', 'systematic 1', 'race 1'])(
  'the name %s gets a note if its run does not fail',
  async (seed) => {
    const options = {
      seed,
      faults: [lateMessages()],
      diagnostics: { 'stale-replay': 'error' },
    } as const
    const body = (sim: Sim) => {
      sim.node('idle', () => {})
      expect(Date.now()).toBeGreaterThan(0)
    }
    await expect(run(options, body)).rejects.toThrow(`[stale-replay:${seed}]`)
  },
)

const catchError = async (test: () => unknown) => await catchFailure(Promise.try(test))
const options = { corpus: false, budget: 0 } as const

it.each([
  ['toUphold', () => expect(lock).toUphold(options)],
  ['check', () => check(lock, { ...options, seed: 1 })],
  ['an assertion of check', () => check(lock, { ...options, seed: 1, assert: () => false })],
  ['simulated', () => run({ faults })],
  [
    'a property of simulated',
    () => run({ holds: [traceProperty('never', { memory: () => ({}), atEnd: () => false })] }),
  ],
])(
  'the report of %s has the ending, and a stack in the test',
  { tags: 'slow' },
  async (_, test) => {
    const { message, stack } = await catchError(test)
    expect(message).toMatch(
      /\n\nFound (?:with seed \d+|by a search of [a-z ]+)\. Add \{ full: true \} for every event\..*\nReplay: .*\nDebug: .*\nViewer: .*$/,
    )
    expect(message).not.toMatch(/Counterexample|systematic run|seeds fail/)
    expect(stack!.split(message)[1]).toMatch(/^\n +at .*report-ending\.test\.ts/)
  },
)

it('two calls with the same run have their own pages', { tags: 'slow' }, async () => {
  const findPage = async () =>
    /^Viewer: (.*)/m.exec((await catchError(() => expect(lock).toUphold(file))).message)![1]
  const file = { ...options, file: 'lock' }
  expect(await findPage()).not.toBe(await findPage())
})

it('a report lists the operations that the failure needs', { tags: 'slow' }, async () => {
  const operations = () => ['a', 'b', 'c', 'd', 'e', 'f']
  const body = (sim: Sim) => expect(sim.operations.length).toBeLessThan(6)
  const { message } = await catchFailure(simulated({ operations, corpus: false }, body))
  expect(message.match(/^ {2}operation#\d: test: /gm)).toHaveLength(6)
})
