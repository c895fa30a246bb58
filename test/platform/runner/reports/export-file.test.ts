import { mkdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import mermaid from 'mermaid'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { readHistory } from '../../../../src/simulator/checkers/formats/history-reader.ts'
import { BuiltCommand } from '../../../front-ends/cli/built-command.ts'
import { ballGame } from '../../../front-ends/cli/games.ts'
import { formatComplaints } from '../../../simulator/trace/exporters/trace-event-format.ts'

let command: BuiltCommand

beforeAll(() => {
  command = new BuiltCommand()
  command.write('ball.ts', ballGame)
  mkdirSync(join(command.folder, 'folder.json'))
})

afterAll(() => command.remove())

const read = (path: string) => readFileSync(join(command.folder, path), 'utf8')

/** Runs a seed with `--export` and returns the file's content. */
async function exported(path: string, ...args: string[]): Promise<string> {
  const { err } = await command.run(['run', 'ball.ts', '--seed', '7', '--export', path, ...args])
  expect(err).toMatch(/^Exported seed 7 of ball \(\d+ events\) as \w+: /m)
  return read(path)
}

describe('run --export', () => {
  it('writes the events as JSON Lines, as many as the transcript has', {
    tags: 'slow',
  }, async () => {
    const lines = (await exported('run.jsonl')).trim().split('\n')
    const { out } = await command.run(['replay', 'ball.ts', '--seed', '7'])
    expect(lines.length).toBe(
      out.indexOf('\n\n') < 0 ? 0 : out.slice(0, out.indexOf('\n\n')).split('\n').length,
    )
    expect(JSON.parse(lines[0]!)).toMatchObject({ index: 0, at: 0, kind: 'boot', node: 'n1' })
  })

  it('writes a ShiViz log whose every event the default parser reads', {
    tags: 'slow',
  }, async () => {
    const [parser, delimiter, ...log] = (await exported('run.log')).trim().split('\n')
    expect(delimiter).toBe('')
    const matches = [...log.join('\n').matchAll(new RegExp(parser!, 'g'))]
    expect(matches.length).toBe(log.length / 2)
  })

  it('writes a trace for Chrome and Perfetto', { tags: 'slow' }, async () => {
    const { traceEvents } = JSON.parse(await exported('run.trace.json'))
    expect(traceEvents.length).toBeGreaterThan(100)
    expect(traceEvents.flatMap(formatComplaints)).toEqual([])
  })

  it('writes a diagram that Mermaid reads', { tags: 'slow' }, async () => {
    const text = await exported('run.mmd', '--until', '100ms')
    await expect(mermaid.parse(text)).resolves.toMatchObject({ diagramType: 'sequence' })
  })

  it('writes the history in EDN, which check-history reads', { tags: 'slow' }, async () => {
    expect(readHistory(await exported('run.edn')).length).toBeGreaterThan(50)
    const args = ['check-history', 'run.edn', '--model', 'register', '--json']
    expect(JSON.parse((await command.run(args)).out)).toMatchObject({ verdict: 'invalid' })
  })

  it.for(['jsonl', 'log', 'json', 'mmd', 'svg', 'edn'])(
    'replaces its own .%s file',
    { tags: 'slow' },
    async (extension) => {
      const path = `again.${extension}`
      const first = await exported(path)
      command.write(path, `${first}earlier`)
      expect(await exported(path)).toBe(first)
    },
  )

  it('rejects a history that Jepsen cannot represent, and leaves the file unchanged', {
    tags: 'slow',
  }, async () => {
    const before = await exported('kept.edn')
    const { code, err } = await command.run([
      'replay',
      'hdfs/files-under-chaos',
      '--seed',
      '1',
      '--export',
      'kept.edn',
    ])
    expect([code, read('kept.edn')]).toEqual([64, before])
    expect(err).toContain('cannot be exported for Jepsen')
  })

  it('writes the metrics as an SVG chart', async () => {
    command.write(
      'dice.ts',
      `import { defineNode, ms, scenario } from 'lightcone'
const player = defineNode<object, never, object, 'throw'>('player', {
  initial: () => ({}),
  boot: (_state, ctx) => ctx.after(ms(1), 'throw'),
  timeout: {
    throw(_state, ctx) {
      ctx.measure('eyes', ctx.random.int(1, 6))
      ctx.after(ms(1), 'throw')
    },
  },
})
export default scenario({ title: 'Somebody throws a die', nodes: { p: player() }, until: ms(50) })`,
    )
    await command.run(['replay', 'dice.ts', '--seed', '1', '--export', 'run.svg'])
    expect(read('run.svg')).toMatch(/^<svg .*eyes.*median.*<\/svg>\n$/s)
  })

  it('takes the format from --format, whatever the name', { tags: 'slow' }, async () => {
    expect(await exported('run.txt', '--format', 'mermaid')).toMatch(/^sequenceDiagram\n/)
  })

  it('writes the first failing seed of many', { tags: 'slow' }, async () => {
    const args = ['run', 'ball.ts', '--seeds', '4..9', '--export', 'many.jsonl', '--json']
    const { out, err } = await command.run(args)
    expect(err).toContain('Exported seed 4 of ball')
    for (const line of out.trim().split('\n')) expect(() => JSON.parse(line)).not.toThrow()
  })
})

describe('replay --export', () => {
  it('writes the same file as run does', { tags: 'slow' }, async () => {
    const { out } = await command.run([
      'replay',
      'ball.ts',
      '--seed',
      '7',
      '--export',
      'again.jsonl',
    ])
    expect(out).toMatch(/\nExported the run \(\d+ events\) as jsonl: again\.jsonl\n/)
    expect(read('again.jsonl')).toBe(await exported('run.jsonl'))
  })
})

describe('a space-time diagram', { tags: 'slow' }, () => {
  it('is what .svg means for a run without metrics', async () => {
    expect(await exported('run.svg', '--until', '100ms')).toContain('Space-time diagram of n1')
  })

  it('shows the numbered steps of an explained failure', async () => {
    const args = ['paxos/bugs/forgets-its-promise', '--seed', '1', '--alone', '--no-corpus']
    const { out, code } = await command.run(['explain', ...args, '--export', 'steps.svg'])
    expect([code, out]).toEqual([1, expect.stringContaining('as diagram: steps.svg')])
    const numbers = new Set(read('steps.svg').match(/(?<=data-step=")\d+/g))
    expect([...numbers]).toEqual(out.match(/(?<=^[!◆ ]+)\d+(?=\. )/gm))
  })
})

describe('a file that cannot be written', () => {
  it.each([
    [
      ['--export', 'run.trc'],
      'Expected --export to name a file that ends in .jsonl (jsonl), .log (shiviz)',
    ],
    [
      ['--export', 'run.log', '--format', 'png'],
      'Expected --format to be one of jsonl, shiviz, chrome',
    ],
    [['--export', 'folder.json'], "Expected --export to name a file, got the folder 'folder.json'"],
    [['--export', 'none/run.log'], "got 'none/run.log'; make the folder 'none' first"],
    [['--export', 'ball.ts/run.log'], 'run.log'],
    [['--format', 'edn'], 'Expected --export with the file to write, got --format alone'],
    [['--seed', 'rough run 1'], 'pass --seed "rough run 1" to lightcone replay'],
    [['--seed', 'x'], "Expected --seed to be a whole number, such as 17, got 'x'"],
  ])('%j is refused before anything is run', async (args, message) => {
    const { code, out, err } = await command.run(['run', 'ball.ts', ...args])
    expect(err).toContain(message)
    expect([code, out]).toEqual([64, ''])
  })

  it('a chart without metrics is a usage error', async () => {
    const { code, err } = await command.run([
      'replay',
      'ball.ts',
      '--seed',
      '1',
      '--export',
      'run.svg',
      '--format',
      'svg',
    ])
    expect([code, err]).toEqual([
      64,
      expect.stringContaining('Expected the run to measure something to draw'),
    ])
  })

  it('a file system error is a usage error', async () => {
    const path = `${'x'.repeat(300)}.log`
    const { code, err } = await command.run(['replay', 'ball.ts', '--seed', '1', '--export', path])
    expect(code).toBe(64)
    // The error code depends on the system.
    expect(err).toMatch(new RegExp(`Expected to save the export in '${path}', but .*\\(E[A-Z]+`))
  })
})
