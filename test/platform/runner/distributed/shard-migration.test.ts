// The parts and the ledger that 0.10.0 wrote have other keys than today's.

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import {
  appendEntries,
  readCampaignLog,
} from '../../../../src/platform/runner/campaign-log/log-file.ts'
import {
  readShardResults,
  serializeShardResult,
  sliceKey,
} from '../../../../src/platform/runner/distributed/shard-file.ts'
import { migrateSlice } from '../../../../src/platform/runner/distributed/shard-migration.ts'
import { getSeedLabel } from '../../../../src/platform/runner/workers/run-worker.ts'
import { BuiltCommand } from '../../../front-ends/cli/built-command.ts'

const folder = 'test/released/059eb116a/parts'
const read = (name: string) => readFileSync(join(folder, name), 'utf8')
const parseLines = (text: string) => JSON.parse(`[${text.trim().replaceAll('\n', ',')}]`)
const parts = ['part-1.jsonl', 'part-2.jsonl']
let command: BuiltCommand

beforeAll(() => {
  command = new BuiltCommand()
  for (const name of ['passing.ts', 'stuck.ts']) command.write(name, read(`${name}.txt`))
  for (const name of parts) command.write(name, read(name))
})

afterAll(() => command.remove())

describe('the parts of 0.10.0', () => {
  const readParts = (...names: string[]) =>
    readShardResults(names.map((name) => join(command.folder, name)))

  test('merge with their guided runs and their error', { tags: 'slow' }, async () => {
    const { code, out } = await command.run(['merge', ...parts, '--json'])
    expect(code).toBe(1)
    expect(parseLines(out)).toMatchObject([
      { scenario: 'passing', verdict: 'passed', guidedRuns: 1_562, hash: '6afe8f0763e0aa37' },
      {
        scenario: 'stuck',
        verdict: 'failed',
        error: {
          type: 'stuck',
          seed: 1,
          message: expect.stringContaining('spinner has been busy'),
        },
      },
    ])
    expect((await command.run(['merge', ...parts])).out).toContain(
      '1,562 runs of searches (289,155 events)',
    )
  })

  test("read as the same results in today's format, and beside a part in it", async () => {
    const { run, results } = await readParts(...parts)
    for (const scenario of [0, 1]) {
      const slices = [{ scenario, first: 1, result: results.get(sliceKey(scenario, 1))! }]
      const text = serializeShardResult(run, scenario + 1, slices).join('')
      expect(text).not.toMatch(/games|trouble|sentence|harvest/i)
      command.write('new.jsonl', text)
      expect((await readParts('new.jsonl', parts[1 - scenario]!)).results).toEqual(results)
    }
  })
})

test.each([
  ['seeds', { isGuided: false }, 3],
  ['systematic', { isGuided: true, isSystematic: true }, 'systematic 3'],
  ['games', { isGuided: true }, 'game 3'],
  ['games', { isGuided: true, isJitter: true }, 'jitter 3'],
  ['games', { isGuided: true, isRough: true }, 'rough run 3'],
  ['games', { kind: 'rough' }, 'rough run 3'],
])('a hang that a part stores under %s with %j is that of %s', (field, marks, label) => {
  const findings = { batch: {}, trouble: { type: 'stuck', seed: 3, ...marks } }
  const harvest = { seeds: { batch: {}, trouble: null }, games: null, [field]: findings }
  const { result } = migrateSlice({ scenario: 0, first: 1, harvest })
  expect(getSeedLabel(result[field === 'games' ? 'guided' : field].runError)).toBe(label)
})

describe('the ledger of 0.10.0', () => {
  const open = (text: string) => {
    command.write('ledger.jsonl', text)
    return join(command.folder, 'ledger.jsonl')
  }

  test('keeps its guided runs beside new lines', async () => {
    const path = open(read('ledger.jsonl'))
    const [{ run, scenario, code, engine, strategy }] = await readCampaignLog(path, expect.fail)
    const counts = { guidedRuns: 7, events: 9, failed: 0, failures: [], situations: [] }
    const added = { at: '2100-01-01T00:00:00Z', seeds: [{ first: 1_501, last: 1_600 }], hash: '1' }
    appendEntries(path, [{ run, scenario, code, engine, strategy, ...counts, ...added }])
    const entries = await readCampaignLog(path, expect.fail)
    expect(entries.map(({ guidedRuns }) => guidedRuns)).toEqual([1_506, 3_883, 1_504, 7])
    expect(readFileSync(path, 'utf8').startsWith(read('ledger.jsonl'))).toBe(true)
    const { out } = await command.run(['ledger', '--since', '36500d', '--json'])
    expect(parseLines(out)).toMatchObject([{ seedsInAll: 1_600, situations: 14 }])
  })

  test('is refused with the key that a wrong line has', async () => {
    const path = open(read('ledger.jsonl').replace('"games":1506', '"games":-1'))
    await expect(readCampaignLog(path, expect.fail)).rejects.toThrow('line 1: expected "games"')
  })
})
