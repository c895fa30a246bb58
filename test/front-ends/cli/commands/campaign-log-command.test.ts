import { appendFileSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { summarizeLog } from '../../../../src/front-ends/cli/output/campaign-log-summary.ts'
import { createLogCharts } from '../../../../src/front-ends/cli/pages/campaign-log-page.ts'
import {
  appendEntries,
  type LogEntry,
  readCampaignLog,
} from '../../../../src/platform/runner/campaign-log/log-file.ts'
import { BuiltCommand } from '../built-command.ts'

let command: BuiltCommand
beforeAll(() => {
  command = new BuiltCommand()
})
afterAll(() => command.remove())

/** A thousand seeds in ten seconds. */
function night(day: number, code: string, properties: string[], situations: number[]): LogEntry {
  return {
    ...{
      run: `2020-01-0${day}T22:00:00Z`,
      at: `2020-01-0${day}T22:00:10Z`,
      scenario: 'lock',
      code,
      engine: '1',
    },
    ...{
      strategy: 'random',
      guidedRuns: 0,
      events: 1,
      hash: `${day}`,
      situations,
      failed: properties.length,
    },
    seeds: [{ first: 1_000 * day, last: 1_000 * day + 999 }],
    failures: properties.map((property) => ({ property, seed: `${1_000 * day}`, count: 1 })),
  }
}

const nights = [
  night(1, 'a', ['back'], [1, 2]),
  night(2, 'a', ['still', 'gone'], [3]),
  night(3, 'b', ['new', 'back', 'still'], [3, 4]),
]

it("compares with last night's run even if it ended less than a day ago", () => {
  expect(summarizeLog(nights, Date.parse('2020-01-02T22:00:05Z'))).toMatchObject([
    {
      ...{
        code: 'changed',
        seeds: 1_000,
        seedsOfLatestCode: 1_000,
        seedsInAll: 3_000,
        newSituations: 1,
        situations: 4,
      },
      failures: ['still', 'gone', 'new', 'back'].map((status) => ({ property: status, status })),
    },
  ])
})

it('tells thrown errors apart, unless an older entry does not say where they were thrown', () => {
  const throwing = (day: number, origins: string[]): LogEntry => ({
    ...night(day, 'a', [], []),
    failures: origins.map((origin) => ({ property: 'no-crash', origin, seed: '1', count: 1 })),
  })
  const summarize = (before: LogEntry) =>
    summarizeLog([before, throwing(3, ['b', 'c'])], Date.parse('2020-01-03'))[0]!.failures.map(
      ({ origin, status }) => `${origin} ${status}`,
    )
  expect(summarize(throwing(2, ['a', 'b']))).toEqual(['a gone', 'b still', 'c new'])
  expect(summarize(night(2, 'a', ['no-crash'], []))).toEqual(['b still', 'c still'])
})

it('does not report a failure as gone if there was no recent run', () => {
  expect(summarizeLog(nights, Date.parse('2020-02-01T00:00:00Z'))).toMatchObject([
    { seeds: 0, failures: [] },
  ])
})

it('charts failures, coverage and speed, excluding the time between runs', () => {
  const drawn = createLogCharts(nights).map(({ title, curves }) => [
    title,
    curves[0]!.points.map(({ y }) => y),
  ])
  expect(Object.fromEntries(drawn)).toEqual({
    Failures: [1, 2, 3],
    Coverage: [2, 3, 4],
    Speed: [100, 100, 100],
  })
})

it('skips a truncated line and deduplicates entries', async () => {
  command.write('ledger.jsonl', '{"format":"lightcone-led')
  appendEntries(join(command.folder, 'ledger.jsonl'), [...nights, ...nights].reverse())
  const { code, out, err } = await command.run(['ledger', '--since', '36500d', '--json'])
  expect([code, err]).toEqual([0, 'ledger.jsonl, line 1 is cut off or damaged, and is left out.\n'])
  expect(JSON.parse(out)).toMatchObject({ seeds: 3_000, failed: 6, seedsOfLatestCode: 1_000 })
})

it.each([
  ['one byte', Buffer.from('{')],
  [
    'half a character',
    Buffer.from('{"format":"lightcone-ledger/1","scenario":"a→').subarray(0, -1),
  ],
  ['zeros', Buffer.alloc(512)],
  ['zeros within a record', Buffer.concat([Buffer.from('{"format":"light'), Buffer.alloc(512)])],
])('loses only a torn record that ends with %s', async (name, tail) => {
  const path = join(command.folder, `${name}.jsonl`)
  appendEntries(path, nights.slice(0, 1))
  appendFileSync(path, tail)
  const torn = readFileSync(path)
  const notes: string[] = []
  expect(await readCampaignLog(path, (note) => notes.push(note))).toMatchObject(nights.slice(0, 1))
  expect(notes).toEqual([expect.stringContaining('line 2')])

  appendEntries(path, nights.slice(1))
  expect(await readCampaignLog(path, () => {})).toMatchObject(nights)
  // Two ledgers joined with `cat`, of which the first is torn.
  writeFileSync(path, Buffer.concat([torn, readFileSync(path).subarray(torn.length + 1)]))
  expect(await readCampaignLog(path, () => {})).toMatchObject(nights)
})

it('names the line and the field that are wrong', async () => {
  appendEntries(join(command.folder, 'wrong.jsonl'), [
    nights[0]!,
    { ...nights[1]!, at: '01/02/2020' },
  ])
  const { code, err } = await command.run(['ledger', 'wrong.jsonl'])
  expect([code, err]).toEqual([
    64,
    expect.stringContaining('wrong.jsonl, line 2: expected "at" to be a time'),
  ])
})

it('does not append to a file that is not a campaign log', async () => {
  command.write('notes.txt', 'milk')
  const { code, err } = await command.run([
    'run',
    'raft/leader-crashes',
    '--for',
    '1s',
    '--ledger',
    'notes.txt',
  ])
  expect([code, err, `${command.read('notes.txt')}`]).toEqual([
    64,
    expect.stringContaining("got 'milk'"),
    'milk',
  ])
})
