// Properties of the built package on which its speed depends, and which a refactoring can break
// without changing any result.

import { execFileSync } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { builtPackage } from './cli/built-package.ts'

/** The code is tuned for Node.js 20. Other versions generate other bytecode. */
const inlinedBytecodeMax = process.versions.node.startsWith('20.') ? 460 : 0

function readChunk(name) {
  const folder = join(builtPackage(), 'dist/shared')
  const file = readdirSync(folder).find((one) => one.startsWith(`${name}-`) && one.endsWith('.js'))
  return readFileSync(join(folder, file), 'utf8')
}

describe('the built package', { tags: 'slow' }, () => {
  it.for(['runEventLoop', 'send', 'pop'])('keeps %s too long for V8 to inline', (name) => {
    const flags = ['--print-bytecode', `--print-bytecode-filter=${name}`, '--input-type=module']
    const listing = execFileSync(process.execPath, [...flags, '-', '1', '1'], {
      cwd: builtPackage(),
      input: readFileSync('bench/peers/lightcone/ping-pong.mjs'),
      encoding: 'utf8',
    })
    const lengths = listing.match(/(?<=Bytecode length: )\d+/g).map(Number)
    expect(Math.max(...lengths)).toBeGreaterThan(inlinedBytecodeMax)
  })

  it.for(['engine', 'problems', 'tools'])('has only ASCII characters in its %s', (name) => {
    expect(readChunk(name).match(/\P{ASCII}/gu)).toBeNull()
  })
})
