import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { describe, expect, onTestFinished, test } from 'vitest'
import { builtPackage } from '../front-ends/cli/built-package.ts'

function runCase(name: string, coverageFolder = '') {
  const entry = pathToFileURL(join(builtPackage(), 'dist/entries/inline.js'))
  return spawnSync(process.execPath, ['test/real-code/inline/idle-hooks.mjs', entry.href, name], {
    encoding: 'utf8',
    env: { ...process.env, NODE_V8_COVERAGE: coverageFolder },
    timeout: 100_000,
  })
}

describe('after an inline test', { tags: 'slow' }, () => {
  test.each([
    ['the async hook is on only while a real client may reconnect', 'client'],
    ['the async hook is off in the hermetic mode', 'hermetic'],
    ['a promise of a run sends nothing, although the async hook was off', 'promise'],
    ['a bound callback of a run sends nothing, although the async hook was off', 'resource'],
    ['the debugger is turned off for other code, and on again for the next test', 'debugger'],
  ])('%s', (_, name) => {
    const { status, stderr } = runCase(name)
    expect(status, stderr).toBe(0)
  })

  test('the debugger stays on while V8 counts coverage', () => {
    const folder = mkdtempSync(join(tmpdir(), 'lightcone-'))
    onTestFinished(() => rmSync(folder, { recursive: true }))
    const { status, stderr } = runCase('debugger', folder)
    expect(status, stderr).toBe(0)
  })
})
