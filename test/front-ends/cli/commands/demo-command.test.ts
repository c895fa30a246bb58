import { stripVTControlCharacters } from 'node:util'
import { expect, it } from 'vitest'
import { findBrowserCommand } from '../../../../src/front-ends/cli/pages/browser.ts'
import { BuiltCommand } from '../built-command.ts'

it('lightcone demo finds a stale read and explains it on one screen', {
  tags: 'slow',
}, async () => {
  const command = new BuiltCommand()
  const { code, out } = await command.run(['demo'])
  expect([code, stripVTControlCharacters(out)]).toEqual([
    0,
    expect.stringMatching(
      /write \[(\d)\].*answered by n\d, leader of term 2\)[\s\S]*read → \[(?!\1\b)\d?\].*answered by n\d, leader of term 1\)/,
    ),
  ])
  expect(out).toMatch(/random delays → 0\n/)
  expect(out).toMatch(/◆ correct Raft would not send result/)
  const rows = out
    .trimEnd()
    .split('\n')
    .filter((row) => !row.includes('file://'))
  expect(rows.length).toBeLessThanOrEqual(24)
  expect(Math.max(...rows.map((row) => row.length))).toBeLessThanOrEqual(120)
  expect(command.read('lightcone-demo.html').toString()).toMatch(/^<!doctype html>/i)
  const nowhere = await command.run(['demo', '--report', 'no/where.html'])
  expect([nowhere.code, nowhere.out]).toEqual([64, ''])
  command.remove()
})

it.each([
  [{ platform: 'darwin', isTerminal: true, env: {} }, 'open'],
  [{ platform: 'linux', isTerminal: true, env: { DISPLAY: ':0' } }, 'xdg-open'],
  [{ platform: 'linux', isTerminal: true, env: {} }, null],
  [{ platform: 'linux', isTerminal: false, env: { DISPLAY: ':0' } }, null],
  [{ platform: 'linux', isTerminal: true, env: { DISPLAY: ':10', SSH_TTY: '/dev/pts/1' } }, null],
] as const)('a browser opens only in an interactive local session: %j', (surroundings, program) => {
  expect(findBrowserCommand(surroundings)).toBe(program)
})
