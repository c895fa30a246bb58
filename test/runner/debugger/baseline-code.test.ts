// The crash depends on V8's version, so `test/installed/by-npm.test.ts` runs this file on each Node.

import { execFileSync } from 'node:child_process'
import { describe, expect, it } from 'vitest'

function runCase(name: string): string {
  const args = [
    '--import=./config/register-source-hooks.mjs',
    '--expose-gc',
    'test/runner/debugger/baseline-code.mjs',
    name,
  ]
  return execFileSync(process.execPath, args, { encoding: 'utf8' })
}

describe("after the search for a report's methods, Node survives", { tags: 'slow' }, () => {
  it('the use of a compiler that was loaded from its code cache', () => {
    runCase('write the code cache')
    expect(runCase('read the code cache')).toBe('survived\n')
  })

  it('the use of a module that a file of inline tests has evaluated twice', () => {
    expect(runCase('evaluate a module again')).toBe('survived\n')
  })
})
