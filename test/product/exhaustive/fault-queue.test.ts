import { afterAll, beforeAll, expect, test } from 'vitest'
import { BuiltCommand } from '../../front-ends/cli/built-command.ts'
import { manyEvents } from '../../platform/runner/distributed/scenario-fixtures.ts'

let command: BuiltCommand
const cli = (line: string) => command.run(`${line} --no-corpus`.split(' '))
const parseLines = (text: string) =>
  text
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line))

beforeAll(() => {
  command = new BuiltCommand()
})

afterAll(() => command.remove())

test('merge reports a failure that only a shard reaches', async () => {
  command.write('scenarios/late.ts', manyEvents(200, 8))
  const run = 'run late --seeds 2 --jobs 1'
  expect((await cli(run)).code).toBe(0)
  for (const shard of [1, 2]) await cli(`${run} --shard ${shard}/2 --part late-${shard}.jsonl`)
  const { code, out } = await cli('merge late-*.jsonl --json --jobs 1')
  expect(code).toBe(1)
  expect(parseLines(out)).toMatchObject([{ seeds: 0 }, { seed: 'systematic 1' }])
})

test('a continuous run reaches the faults beyond its first budget', async () => {
  // An endless loop at the failure ends the run, so that the test depends on no clock.
  const text = manyEvents(500, 377).replace('!isBroken)', '{ while (isBroken); return true })')
  command.write('scenarios/long.ts', text)
  const { out } = await cli('run long --for 1h --stall 2s --jobs 1 --ledger long.jsonl --json')
  expect(parseLines(out)[0]).toMatchObject({ seeds: 100, error: { seed: 'systematic 1' } })
  const [{ faultQueue }] = parseLines(`${command.read('long.jsonl')}`)
  expect(faultQueue.tried).toBeGreaterThan(375)
})

test("merge says that a count of untested calls is one shard's", async () => {
  command.write('scenarios/wider.ts', manyEvents(375))
  for (const shard of [1, 2])
    await cli(`run wider --seeds 2 --jobs 1 --shard ${shard}/2 --part wider-${shard}.jsonl`)
  const [{ diagnostics }] = parseLines((await cli('merge wider-*.jsonl --json --jobs 1')).out)
  expect(diagnostics).toMatchObject([{ message: expect.stringContaining('in one shard') }])
})
