import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { BuiltCommand } from '../built-command.ts'

let command: BuiltCommand
beforeAll(() => {
  command = new BuiltCommand()
  command.write(
    'scenarios/clock/it-ticks.ts',
    `
import { always, defineNode, ms, scenario, seconds } from 'lightcone'
const clock = defineNode<{ ticks: number }, { type: 'tick' }, Record<never, never>, 'tick'>('clock', {
  initial: () => ({ ticks: 0 }),
  boot: (_state, ctx) => ctx.after(ctx.random.int(ms(1), ms(9)), 'tick'),
  timeout: { tick(state, ctx) { state.ticks++; ctx.after(ctx.random.int(ms(1), ms(9)), 'tick') } },
})
const few = always('few ticks', clock, ([c]) => (c?.ticks ?? 0) < 205)
export default scenario({ title: 'A clock ticks', nodes: { n1: clock() }, until: seconds(1), holds: [few] })
`,
  )
})
afterAll(() => command.remove())

/** Reads the origin metadata embedded in a report. */
function readOrigin(file: string): {
  scenario: string
  commands: string[]
  notLive: string | null
  explained: unknown
} {
  const html = readFileSync(join(command.folder, file), 'utf8')
  return JSON.parse(/id="lightcone-origin">([^<]*)/.exec(html)![1]!)
}

describe('--report', () => {
  it.each([
    ['run', 'clock', '--no-corpus'],
    ['replay', 'clock/it-ticks', '--seed', '1'],
    ['explain', 'clock/it-ticks', '--seed', '1', '--no-corpus'],
  ])('%s rejects a non-HTML file name before running anything', async (...args) => {
    const { code, err, out } = await command.run([...args, '--report', 'run.txt'])
    expect([code, out]).toEqual([64, ''])
    expect(err).toBe("Expected --report to name an HTML file, such as run.html, got 'run.txt'.\n")
  })

  it('says that a file cannot be written', { tags: 'slow' }, async () => {
    const { code, err } = await command.run([
      'replay',
      'clock',
      '--seed',
      '1',
      '--report',
      'no/where/run.html',
    ])
    expect(code).toBe(64)
    expect(err).toMatch(
      /^Expected to save the page of --report in '.*no.where.run\.html', but .*ENOENT/,
    )
  })

  it('run shows the first failing seed, shrunk and explained', { tags: 'slow' }, async () => {
    const { out } = await command.run([
      'run',
      '--seeds',
      '30',
      '--no-corpus',
      '--report',
      'run.html',
    ])
    const [, seed] = /seed (\d+): 'few ticks' does not hold/.exec(out)!
    expect(out).toMatch(/HTML report: file:.*run\.html$/m)
    expect(readOrigin('run.html')).toMatchObject({
      scenario: 'clock/it-ticks',
      commands: [`npx lightcone replay clock/it-ticks --seed ${seed}`],
      notLive: null,
      explained: {
        story: expect.arrayContaining([
          { entry: expect.any(Number), text: expect.stringContaining('✗') },
        ]),
      },
    })
  })

  it('replay does not shrink a saved failure again', { tags: 'slow' }, async () => {
    const { out } = await command.run(['run', '--seeds', '30', '--no-corpus'])
    const [, seed] = /seed (\d+): 'few ticks' does not hold/.exec(out)!
    const explained = await command.run(['explain', 'clock', '--seed', seed!])
    const [, path] = /commit (\S+\.json)/.exec(explained.out)!
    const saved = JSON.parse(readFileSync(join(command.folder, path!), 'utf8'))
    // Shrinking would remove this fault.
    saved.plan.faults = [{ at: 0, fault: { type: 'pause', node: 'n1', lasts: 1 } }]
    command.write('paused.json', JSON.stringify(saved))
    await command.run(['replay', 'paused.json', '--report', 'saved.html'])
    expect(readOrigin('saved.html').explained).toMatchObject({
      plan: null,
      script: expect.arrayContaining([expect.stringContaining('pause n1')]),
    })
  })

  it('has no explanation for a passing run', { tags: 'slow' }, async () => {
    const { out } = await command.run(['run', '--seeds', '30', '--json', '--no-corpus'])
    const failed = new Set(
      out.split('\n').flatMap((line) => (line.includes('"failure"') ? JSON.parse(line).seed : [])),
    )
    const passing = [...Array(30).keys()].map((seed) => seed + 1).find((seed) => !failed.has(seed))!
    await command.run(['replay', 'clock', '--seed', String(passing), '--report', 'passing.html'])
    expect(readOrigin('passing.html').explained).toBeNull()
  })
})
