import { stripVTControlCharacters } from 'node:util'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { BuiltCommand } from '../built-command.ts'
import { ballGame } from '../games.ts'
import { ctrlC, inTerminal } from '../terminal.ts'

let command: BuiltCommand

beforeAll(() => {
  command = new BuiltCommand()
  command.write('ball.ts', ballGame)
})

afterAll(() => command.remove())

/** Returns the successive contents of the progress line. */
function getProgressLines(screen: string): string[] {
  return screen
    .split('\r\x1b[2K')
    .slice(1)
    .map((text) => text.split('\n')[0]!.replace('^C', ''))
    .filter((text) => text !== '')
}

describe('in a terminal, a slow run', () => {
  const many = ['run', 'ball.ts', '--seeds', '100000000', '--no-corpus']

  it('shows progress on one line, and prints the report on Ctrl-C', {
    tags: ['slow', 'posix'],
  }, async () => {
    let isStopped = false
    const { code, screen } = await inTerminal(command, many, {
      onScreen: (screenSoFar, type) => {
        if (isStopped || getProgressLines(screenSoFar).length < 4) return
        isStopped = true
        type(ctrlC)
      },
    })
    expect(code).toBe(130)
    const lines = getProgressLines(screen)
    const counts = lines.slice(0, 4).map((line) => {
      expect(line).toMatch(
        /^\d+\/100000000 seeds, (\d+ other runs, )?[\d.]+\/s, 0 failed, .* left, \d+ faults fired: ball$/,
      )
      return Number.parseInt(line, 10)
    })
    expect(counts).toEqual([...counts].sort((a, b) => a - b))
    // The progress line is cleared before the report.
    const report = screen.slice(screen.lastIndexOf('\r\x1b[2K'))
    expect(report).not.toMatch(/seeds, .*\/s/)
    expect(stripVTControlCharacters(report)).toMatch(/ball .*stopped/)
    expect(report).toMatch(/Stopped: \d+ of 100000000 runs were done\./)
  })

  it('truncates the progress line to the terminal width', { tags: ['slow', 'posix'] }, async () => {
    let isStopped = false
    const { screen } = await inTerminal(command, many, {
      columns: 30,
      onScreen: (screenSoFar, type) => {
        if (isStopped || getProgressLines(screenSoFar).length < 2) return
        isStopped = true
        type(ctrlC)
      },
    })
    for (const line of getProgressLines(screen).slice(0, 2)) {
      expect(line).toMatch(/^\d+\/100000000 seeds, .*…$/)
      expect(line.length).toBeLessThan(30)
    }
  })
})

it('in a terminal, an error replaces the progress line', { tags: ['slow', 'posix'] }, async () => {
  command.write(
    'hangs-late.ts',
    `
import { always, defineNode, each, scenario } from 'lightcone'
const counter = defineNode('counter', {
  initial: () => ({ count: 0 }),
  boot: (_state, ctx) => ctx.after(1, 'tick'),
  timeout: {
    tick(state, ctx) {
      state.count = ctx.random.int(0, 1) + 2 * state.count + 1
      if (state.count > 100_000) for (;;);
      ctx.after(1, 'tick')
    },
  },
})
export default scenario({
  title: 'A counter hangs',
  nodes: { a: counter() },
  until: 20,
  holds: [always('is not negative', counter, each(({ count }) => count >= 0))],
  verify: { timeouts: 20 },
})`,
  )
  const args = ['verify', 'hangs-late.ts', '--stall', '2s', '--jobs', '2']
  const { code, screen } = await inTerminal(command, args)
  const lines = getProgressLines(screen)
  expect(lines[0]).toMatch(/^depth \d+/)
  expect(lines.at(-1)).toMatch(/^Expected the run to finish/)
  expect(code).toBe(64)
})

describe('in a pipe', () => {
  it('run, explain and the replay of a guided run show progress during one slow run', {
    tags: 'slow',
  }, async () => {
    // Only the first run in a worker thread is slow.
    const pause = `
import { isMainThread } from 'node:worker_threads'
let pauseMs = isMainThread ? 0 : 6_500
const pause = () => { Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, pauseMs); pauseMs = 0 }`
    command.write('pauses.ts', pause + ballGame.replace('state.balls++', 'pause(); state.balls--'))
    const lines = [
      ['run', 'pauses.ts', '--seeds', '2', '--jobs', '2', '--no-corpus'],
      ['explain', 'pauses.ts', '--seed', '1', '--alone', '--no-corpus'],
      ['replay', 'pauses.ts', '--seed', 'guided run 1'],
    ]
    const results = await Promise.all(
      lines.map((args) =>
        command.runInNewProcess([...args, '--stall', '60s'], { keepsProgress: true }),
      ),
    )
    for (const { code, out, err } of results) {
      expect(err).toMatch(/^lightcone: .* \[\d+ s\]$/m)
      expect(out).not.toContain('lightcone: ')
      expect(code).toBe(1)
    }
  })
})
