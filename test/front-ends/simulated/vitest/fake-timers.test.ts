// Fake timers change their process, so these tests run in a vitest of their own.

import { spawnSync } from 'node:child_process'
import { resolve } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { BuiltCommand } from '../../cli/built-command.ts'
import { builtPackage } from '../../cli/built-package.ts'

/** A test's name, the code before `simulated`, the body, and the function that is refused. */
type Case = readonly [name: string, setup: string, body: string, refused?: string]

const fake = 'vi.useFakeTimers()'
const sleep = 'const start = Date.now(); await sim.sleep(5000); expect(Date.now() - start).toBe(5)'

const refusals: readonly Case[] = [
  ['fake timers in the body', '', `${fake}; await sim.sleep(1)`, 'useFakeTimers'],
  ['fake timers in a node', '', `sim.node('a', () => { ${fake} })`, 'useFakeTimers'],
  ['fake timers installed twice', fake, fake, 'useFakeTimers'],
  ['advancing', fake, 'vi.advanceTimersByTime(5)', 'advanceTimersByTime'],
  ['a caught refusal', fake, 'try { await vi.runAllTimersAsync() } catch {}', 'runAllTimersAsync'],
  ['counting timers', fake, 'expect(vi.getTimerCount()).toBe(0)', 'getTimerCount'],
  ['setting an overridden clock', fake, 'vi.setSystemTime(0)', 'setSystemTime'],
]

const passes: readonly Case[] = [
  ['after the refusals', '', sleep],
  ['under fake timers that it never advances', fake, sleep],
  ['under a fake date', 'vi.setSystemTime(0)', 'expect(new Date().getUTCFullYear()).toBe(2025)'],
  [
    'if it replaces a fake date',
    'vi.setSystemTime(0)',
    'vi.setSystemTime(7); expect([Date.now(), +new Date(), +vi.getMockedSystemTime()]).toEqual([7, 7, 7])',
  ],
  ['if it advances by 0', fake, `vi.advanceTimersByTime(0); ${sleep}`],
  ['if it asks for real timers', fake, `vi.useRealTimers(); ${sleep}`],
  ['if vi.waitFor need not wait', fake, 'await vi.waitFor(() => true)'],
  [
    'if it removes its fake timers before it waits',
    '',
    `${fake}; let calls = 0; setInterval(() => calls++, 10); vi.advanceTimersByTime(30); vi.useRealTimers(); expect(calls).toBe(3); ${sleep}`,
  ],
  [
    'if it stops the clock and releases it',
    '',
    `vi.setSystemTime(7); await sim.sleep(5000); expect(+new Date()).toBe(7); vi.useRealTimers(); ${sleep}`,
  ],
]

const stoppedClock: Case = [
  'a stopped clock',
  '',
  `const a = sim.node('a', () => {}); vi.setSystemTime(1234567); await sim.sleep(5000); expect(await a.run(() => Date.now())).toBe(0)`,
]

const testFile = [
  `import { simulated } from 'lightcone/inline'; import { afterEach, expect, test, vi } from 'vitest'`,
  'afterEach(() => { vi.useRealTimers(); expect(setTimeout.clock ?? Date.isFake).toBeUndefined() })',
  ...[...refusals, ...passes, stoppedClock].map(
    ([name, setup, body]) =>
      `test('${name}', () => { ${setup}; return simulated({ seeds: 3, corpus: false }, async (sim) => { ${body} }) })`,
  ),
].join('\n')

describe('an inline test with fake timers', { tags: 'slow' }, () => {
  let command: BuiltCommand
  let printed: string

  beforeAll(() => {
    command = new BuiltCommand()
    command.link('node_modules/lightcone', builtPackage())
    command.link('node_modules/vitest', 'node_modules/vitest')
    command.write('package.json', '{ "type": "module" }')
    command.write('timers.test.js', testFile)
    const { stdout, stderr } = spawnSync(
      process.execPath,
      [resolve('node_modules/vitest/vitest.mjs'), 'run', '--reporter=verbose'],
      { cwd: command.folder, encoding: 'utf8', env: { ...process.env, NO_COLOR: '1' } },
    )
    printed = stdout + stderr
  })

  afterAll(() => command.remove())

  it.for(refusals)('is refused for %s', ([name, , , refused]) => {
    const line = testFile.split('\n').findIndex((text) => text.includes(`'${name}'`)) + 1
    expect(printed).toMatch(
      new RegExp(`> ${name}\\nUsageError: .* vi.${refused} at timers.test.js:${line},.*sim.sleep`),
    )
  })

  it.for(passes)('passes %s', ([name]) => {
    expect(printed).toContain(`✓ timers.test.js > ${name}`)
  })

  it('warns of a stopped clock, and shows its time in the timeline', () => {
    expect(printed).toMatch(
      /releases it\nNote: .*\[identical-runs:seeds\]\nWarning: vi.setSystemTime stops Date/,
    )
    expect(printed).toMatch(/returns 1,?234,?567/)
  })
})
