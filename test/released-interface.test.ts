import { cpSync, readFileSync } from 'node:fs'
import { planOf } from 'lightcone'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { recordRun } from '../src/explore/recording/recording.ts'
import { readShardResults } from '../src/runner/distributed/shard-file.ts'
import { BuiltCommand } from './cli/built-command.ts'
import { builtPackage } from './cli/built-package.ts'
import type { ApiReport } from './released/api-report.ts'
import { type CommandReport, reportCommands } from './released/command-report.ts'
import lock from './released/lock.ts'

// The files in released/5c2a81a describe that release or were written by it. Never change them:
// a failure here means that a user's program or stored file has stopped working.

const folder = 'test/released/5c2a81a'
const read = (name: string) => readFileSync(`${folder}/${name}`, 'utf8')
const splitLines = (text: string) => text.trim().split('\n')
const parseLines = (text: string) => splitLines(text).map((line) => JSON.parse(line))

/** The items of `released` that `current` lacks, each after its key. */
function findMissing(
  released: Record<string, string[]>,
  current: Record<string, string[]> = {},
): string[] {
  return Object.entries(released).flatMap(([key, items]) =>
    items.filter((item) => !current[key]?.includes(item)).map((item) => `${key} ${item}`),
  )
}

describe('the API of 5c2a81a', () => {
  const released: ApiReport = JSON.parse(read('api.json'))

  test('keeps every value, type, member and argument of every entry point', {
    tags: 'long',
  }, async () => {
    const { reportApi } = await import('./released/api-report.ts')
    const current = reportApi(builtPackage())
    const missing = Object.keys(released).flatMap((entry) =>
      findMissing(released[entry]!, current[entry]).map((fact) => `${entry}: ${fact}`),
    )
    expect(missing).toEqual([])
  })
})

describe('the command line of 5c2a81a', () => {
  let command: BuiltCommand

  beforeAll(() => {
    command = new BuiltCommand()
    cpSync(folder, command.folder, { recursive: true })
    for (const name of ['lock', 'register'])
      command.write(`scenarios/${name}.ts`, readFileSync(`test/released/${name}.ts`, 'utf8'))
  })

  afterAll(() => command.remove())

  test('keeps every command and flag', async () => {
    const released: CommandReport = JSON.parse(read('commands.json'))
    const current = await reportCommands(
      async (path) => (await command.run([...path, '--help'])).out,
    )
    expect(findMissing(released, current)).toEqual([])
  })

  test('reproduces its saved failures', async () => {
    const { out } = await command.run(['corpus', 'list', '--json'])
    expect(parseLines(out).map(({ outcome }) => outcome)).toEqual([
      'reproduced',
      'reproduced',
      'reproduced',
    ])
  })

  test('replays its token', async () => {
    // A replay that diverges exits with 3.
    expect((await command.run(['replay', read('token.txt').trim()])).code).toBe(1)
  })

  test('reads its campaign log', async () => {
    const { out } = await command.run(['ledger', '--json', '--since', '876000h'])
    expect(parseLines(out)).toMatchObject(parseLines(read('ledger-report.jsonl')))
  })

  test('reads its course progress, and has all its exercises', async () => {
    const { out } = await command.run(['learn', '--list'])
    expect(out).toMatch(/\b2 of \d+ done/)
    expect(splitLines(read('exercises.txt')).filter((name) => !out.includes(name))).toEqual([])
  })
})

describe('other files of 5c2a81a', () => {
  // `merge` itself accepts only the parts of its own build, since it runs scenarios again.
  test('the result files of a sharded run can be read', async () => {
    const { run, results } = await readShardResults([
      `${folder}/part-1.jsonl`,
      `${folder}/part-2.jsonl`,
    ])
    expect(run).toMatchObject({ shards: 2, seeds: { first: 1, last: 20 }, strategy: 'adversary' })
    expect([...results.values()].map(({ seeds }) => seeds?.batch)).toMatchObject([
      { seeds: 20, failed: 20, hash: '5605e6beb0621641' },
      { seeds: 20, failed: 0 },
    ])
  })

  test('a recording keeps its format', () => {
    const { violations: _prose, ...released } = JSON.parse(read('recording.json'))
    const recording = JSON.parse(JSON.stringify(recordRun(lock, planOf(lock, 1))))
    // Events refer to `kinds` by index, so new kinds may be added at its end.
    recording.journal.kinds.splice(released.journal.kinds.length)
    expect(recording).toMatchObject(released)
  })
})
