import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import {
  readShardResults,
  serializeShardResult,
} from '../../../../src/platform/runner/distributed/shard-file.ts'
import {
  failsInContestedRun,
  failsInGuidedRun,
  failsLate,
  measuring,
  readCorpusFiles,
  restarts,
} from '../../../platform/runner/distributed/scenario-fixtures.ts'
import { BuiltCommand } from '../built-command.ts'

let command: BuiltCommand
const cli = (line: string) => command.run(line.split(' '))

beforeAll(() => {
  command = new BuiltCommand()
  command.write('scenarios/late.ts', failsLate)
  command.write('scenarios/game.ts', failsInGuidedRun)
  command.write('scenarios/contest.ts', failsInContestedRun)
  command.write('scenarios/measuring.ts', measuring)
  command.write('scenarios/small.ts', restarts(99))
})

afterAll(() => command.remove())

it.each([
  ['late', 2_100, 2, '"seed":1536', [1, 1]],
  ['game', 1_000, 3, '"seed":"game 314"', [0, 0, 0]],
  ['contest', 40, 2, '"seed":"contested run 19"', [0, 0]],
  ['measuring', 2, 3, '"measures"', [0, 0, 0]],
])(
  'reports and saves the same as one machine: %s, %i seeds, %i shards',
  { tags: 'slow' },
  async (name, seeds, shards, shown, codes) => {
    const run = `run ${name} --seeds ${seeds} --jobs 1 --json`
    for (let shard = 1; shard <= shards; shard++) {
      const { code, out } = await cli(`${run} --shard ${shard}/${shards}`)
      expect(code).toBe(codes[shard - 1])
      command.write(`parts-${name}/part-${shard}.jsonl`, out)
    }
    for (const corpus of ['alone', 'merged']) command.write(`${corpus}/.keep`, '')
    const alone = await cli(`${run} --corpus alone`)
    expect(alone.out).toContain(shown)
    expect(await cli(`merge parts-${name} --json --corpus merged`)).toEqual({
      ...alone,
      err: alone.err.replaceAll('alone/', 'merged/'),
    })
    expect(readCorpusFiles(command, 'merged')).toEqual(readCorpusFiles(command, 'alone'))
  },
)

describe('shard result files', () => {
  let second: string
  beforeAll(async () => {
    for (const shard of [1, 2]) await cli(`run small --seeds 10 --shard ${shard}/2`)
    second = `${command.read('part-2.jsonl')}`
  })
  const refusal = (message: string) => ({
    code: 64,
    out: '',
    err: expect.stringContaining(message),
  })

  it('are deduplicated, and may be reordered, concatenated or saved with a BOM and CRLF', async () => {
    command.write(
      'all.jsonl',
      `\uFEFF${second}\n${command.read('part-1.jsonl')}${second}`.replaceAll('\n', '\r\n'),
    )
    expect(await cli('merge all.jsonl')).toEqual(await cli('run small --seeds 10'))
  })

  it.each<[string, (text: string) => string]>([
    ['line 2: expected the line as it was written', (text) => text.slice(0, -20)],
    ['cut off or changed', (text) => text.replace('"passed":5', '"passed":6')],
    ['expected 2 lines of shard 2, got 1', (text) => text.split('\n')[0]!],
    ['expected the first line', (text) => text.split('\n')[1]!],
    ['which is empty', () => ''],
    ['line 1: expected a part', () => '{"type":"scenario"}'],
  ])('are refused when damaged: %s', async (message, damaged) => {
    command.write('damaged.jsonl', damaged(second))
    expect(await cli('merge part-1.jsonl damaged.jsonl')).toEqual(refusal(message))
  })

  it('of an earlier build are undecided if they left guided runs to merge', async () => {
    const paths = [1, 2].map((shard) => `${command.folder}/part-${shard}.jsonl`)
    const { run, results } = await readShardResults(paths)
    const slices = [...results.values()].map((result, index) => ({
      scenario: 0,
      first: 1 + 5 * index,
      result,
    }))
    const merge = (changes: Partial<typeof run>) => {
      const lines = slices.flatMap((slice, index) =>
        serializeShardResult({ ...run, ...changes }, index + 1, [slice]),
      )
      command.write('old.jsonl', lines.join(''))
      return cli('merge old.jsonl')
    }
    expect((await merge({ engine: '0.1.0+0' })).code).toBe(2)
    expect((await merge({ engine: '0.1.0+0', strategy: 'random' })).code).toBe(0)
    // As text, 0.9.0 would come after 0.10.0.
    expect((await merge({ engine: '0.9.0+0', strategy: 'random' })).code).toBe(0)
    expect(await merge({ engine: '10.0.0+0' })).toEqual(refusal('Expected lightcone 10.0.0'))
  })

  it('are all needed, and of one run', async () => {
    expect(await cli('merge part-2.jsonl')).toEqual(refusal('--shard 1/2'))
    expect(await cli('merge p*-2.jsonl')).toEqual(refusal('--shard 1/2'))
    expect(await cli('merge none-*.jsonl')).toEqual(refusal("No file matches 'none-*.jsonl'"))
    await cli('run small --seeds 12 --shard 2/2 --part other.jsonl')
    expect(await cli('merge part-1.jsonl other.jsonl')).toEqual(
      refusal('other.jsonl has --seeds 1..12'),
    )
  })

  it('merge in any folder with the same code, ignoring comments, but not with other code', async () => {
    const merge = () =>
      command.run(['merge', '../part-1.jsonl', '../part-2.jsonl'], { from: 'elsewhere' })
    command.write('elsewhere/scenarios/small.ts', `// A comment.\n${restarts(99)}`)
    expect((await merge()).code).toBe(0)
    command.write('elsewhere/scenarios/small.ts', restarts(98))
    expect(await merge()).toEqual(refusal("Expected the code of 'small' to have the hash"))
  })

  it.each([
    ['--shard 1/2 --until-quiet', '--shard or --until-quiet, got both'],
    ['--part a.jsonl', '--part together with --shard'],
    ['--shard 1/2 --part nowhere/a.jsonl', 'a folder that exists'],
  ])('are not made with %s', async (options, message) => {
    expect(await cli(`run small ${options}`)).toEqual(refusal(message))
  })
})

it('a run on one machine loads none of the distributed code', { tags: 'slow' }, async () => {
  await command.run(['run', 'small', '--seeds', '2'], { coverage: 'coverage' })
  const loaded = command.loadedSources('coverage')
  expect(loaded).toContain('platform/runner/campaign/parallel-campaign.ts')
  expect(
    loaded.filter((path) =>
      /distributed\/|campaign-log|(merge|worker)-command|(shard|queued|continuous)-run/.test(path),
    ),
  ).toEqual([])
})
