import { afterAll, beforeAll, expect, test } from 'vitest'
import {
  charges,
  chargesTwice,
  manyEvents,
  restarts,
} from '../../../platform/runner/distributed/scenario-fixtures.ts'
import { twoSockets } from '../../../simulator/simulation/scenario/two-sockets.ts'
import { BuiltCommand } from '../built-command.ts'

let command: BuiltCommand
const cli = (line: string) => command.run(`${line} --no-corpus`.split(' '))
const parseLines = (text: string) =>
  text
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line))

/** Adds a program, so that the scenario counts as real code. */
const withProgram = (text: string) =>
  `import { program } from 'lightcone/host'${text}`.replace(
    'cluster(2, lamp())',
    "{ ...cluster(2, lamp()), idle: program('../empty.mjs') }",
  )

beforeAll(() => {
  command = new BuiltCommand()
  command.write('empty.mjs', '')
  const scenarios = {
    once: charges(),
    twice: chargesTwice,
    cached: charges('state.charges = cache ?? 0; cache = 1'),
    looping: charges('state.charges--; while (state.charges < -1) {}'),
    idle: charges().replace('serviceFaults()', "serviceFaults({ kinds: ['failover'] })"),
    real: withProgram(restarts(99)),
    // Seeds 1 to 16 pass, but guided run 6 fails.
    guided: withProgram(restarts(99, 'if (ctx.random.int(1, 90) === 7) state.starts = 99')),
  }
  for (const [name, text] of Object.entries(scenarios)) command.write(`scenarios/${name}.ts`, text)
})

afterAll(() => command.remove())

test('a failing systematic run ends the campaign before its seeds', async () => {
  const { code, out } = await cli('run twice --seeds 1..3000 --json')
  expect(code).toBe(1)
  expect(parseLines(out)).toMatchObject([
    { seeds: 0, failed: 1, diagnostics: [] },
    { seed: 'systematic 1' },
  ])
  const random = await cli('run twice --strategy random --json')
  expect(parseLines(random.out)[0].seeds).toBe(100)
})

test('a failing systematic run keeps its warnings', { tags: 'slow' }, async () => {
  command.write('hooks.cjs', "require('module').register('tracer'); process.exit(1)")
  const text = charges().replace('shop: shop()', "shop: program('../hooks.cjs')")
  command.write('scenarios/hooks.ts', `import { program } from 'lightcone/host'${text}`)
  expect(parseLines((await cli('run hooks --jobs 1 --json')).out)[0]).toMatchObject({
    seeds: 0,
    diagnostics: [{ code: 'not-simulated' }],
  })
})

test('a pass says what it covered, as a line and as data', async () => {
  const { code, out, err } = await cli('run once --json')
  const [{ seeds, callCoverage }] = parseLines(out)
  expect([code, seeds, callCoverage.calls.length]).toEqual([0, 100, 2])
  expect(err).toMatch(
    RegExp(`Passed once: 100 seeds; ${callCoverage.singleFaults} faults .*at 2 calls`),
  )
})

test('faults that fit no call count as not exercised', async () => {
  const { code, out } = await cli('run idle --strict --json')
  expect(parseLines(out)[0]).toMatchObject({ notExercised: ['serviceFaults()'], failed: 0 })
  expect(code).not.toBe(0)
})

test('real code gets guided runs between its seeds', { tags: 'slow' }, async () => {
  expect(parseLines((await cli('run guided --json')).out).slice(0, 2)).toMatchObject([
    { seeds: 16 },
    { seed: expect.stringMatching(/^game/) },
  ])
})

test('threads and shards give the same results', { tags: 'slow' }, async () => {
  const run = 'run once twice real guided --seeds 40'
  const { code, out } = await cli(`${run} --json --jobs 1`)
  expect(parseLines(out).filter(({ type }) => type === 'scenario')).toHaveLength(4)
  expect(await cli(`${run} --json --jobs 2`)).toMatchObject({ code, out })
  // Two shards get whole scenarios, and six get slices of each.
  for (const count of [2, 6]) {
    for (let shard = 1; shard <= count; shard++)
      await cli(`${run} --jobs 1 --shard ${shard}/${count} --part of-${count}-${shard}.jsonl`)
    expect(await cli(`merge of-${count}-*.jsonl --json --jobs 1`)).toMatchObject({ code, out })
  }
})

test('a cache that a systematic run fills is nondeterminism', { tags: 'slow' }, async () => {
  const { out } = await cli('run cached --check-determinism --jobs 1 --json')
  expect(parseLines(out)[0].error).toMatchObject({ type: 'difference', seed: 'systematic 1' })
})

test('a continuous run logs a systematic run that hangs', { tags: 'slow' }, async () => {
  await cli('run looping --for 1h --stall 500ms --jobs 1 --ledger looping.jsonl')
  const [entry] = parseLines(`${command.read('looping.jsonl')}`)
  expect(entry.failures).toMatchObject([{ seed: 'systematic 1' }])
})

test('a continuous run goes on after a systematic failure', { tags: 'slow' }, async () => {
  // A rare endless loop ends the run, so that the test depends on no clock.
  const text = charges('state.charges++; if (ctx.random.int(1, 300) === 1) for (;;) {}')
  command.write('scenarios/ending.ts', text)
  const { out } = await cli('run ending --for 1h --stall 500ms --jobs 1 --json')
  const lines = parseLines(out)
  expect(lines[0].seeds).toBeGreaterThan(0)
  expect(lines.map(({ seed }) => seed)).toContain('systematic 1')
})

test('shards together fail the calls that one budget leaves out', { tags: 'slow' }, async () => {
  command.write('scenarios/wide.ts', manyEvents(200))
  const run = 'run wide --seeds 2 --jobs 1'
  const [alone] = parseLines((await cli(`${run} --json`)).out)
  expect(alone.diagnostics).toMatchObject([{ subject: 'calls' }])
  for (const shard of [1, 2]) await cli(`${run} --shard ${shard}/2 --part wide-${shard}.jsonl`)
  expect(parseLines((await cli('merge wide-*.jsonl --json --jobs 1')).out)[0]).toMatchObject({
    callCoverage: { runs: 201, singleFaults: 200, skipped: { calls: [] } },
    diagnostics: [],
    hash: alone.hash,
  })
})

test('two sockets overtake each other after the seeds', { tags: 'slow' }, async () => {
  for (const [name, code] of Object.entries(twoSockets)) command.write(`${name}.cjs`, code)
  command.write(
    'scenarios/pool.ts',
    `import { scenario, seconds } from 'lightcone'
import { program } from 'lightcone/host'
const nodes = { store: program('../store.cjs'), app: program('../app.cjs') }
export default scenario({ title: 'Pool', nodes, until: seconds(1) })`,
  )
  const { code, out } = await cli('run pool --seeds 2 --jobs 1 --json')
  const [summary, { seed }] = parseLines(out)
  expect([code, summary.seeds, seed]).toEqual([1, 2, expect.stringMatching(/^jitter /)])
  expect((await command.run(['replay', 'pool', '--seed', seed])).out).toContain('overtaken')
})

test('rough runs follow the guided runs, whatever the jobs', { tags: 'slow' }, async () => {
  command.write(
    'scenarios/refuses.ts',
    `import { coordinator, defineVariant, twoPhaseCommitSwarmTest } from 'lightcone'
export default twoPhaseCommitSwarmTest(defineVariant(coordinator, {
  on: {
    begin(state, { request }, ctx, next) {
      const isOpen = Object.values(state.voting).some(({ client }) => client?.node === ctx.from)
      if (request !== state.requests[ctx.from] || isOpen) return next()
      ctx.reply({ type: 'outcome', transaction: '', decision: 'abort', results: {} })
    },
  },
}))`,
  )
  const run = async (jobs: number) =>
    parseLines((await cli(`run refuses --seeds 20 --jobs ${jobs} --json`)).out)
  const [summary, { seed }] = await run(1)
  expect([summary.seeds, seed]).toEqual([20, expect.stringMatching(/^rough run /)])
  expect((await run(2))[0]).toEqual(summary)
  expect((await command.run(['replay', 'refuses', '--seed', seed])).out).toContain('G1a')
})
