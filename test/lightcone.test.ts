// Properties of the built package that a refactoring can break without changing any result in
// Node.js: its speed, and that browsers can load it.

import { execFileSync } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'
import { isBuiltin } from 'node:module'
import { basename, dirname, join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { builtPackage } from './front-ends/cli/built-package.ts'

/** The default of V8's flag `--max-inlined-bytecode-size`. */
const inlinedBytecodeMax = 460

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

// A chunk of the build may mix modules, so the layers of the source do not guarantee this.
it.each(['engine', 'lightcone', 'course', 'failures/recording/playable-scenario'])(
  'the built %s imports nothing from Node.js, so that a browser can run it',
  (entry) => {
    const files = new Set([join(builtPackage(), 'dist', `${entry}.js`)])
    const builtins: string[] = []
    for (const file of files)
      for (const [, source] of readFileSync(file, 'utf8').matchAll(
        /^(?:import .*|export .* from )"(.+)";$/gm,
      ))
        if (source.startsWith('.')) files.add(join(dirname(file), source))
        else if (isBuiltin(source)) builtins.push(`${source} in ${basename(file)}`)
    expect(files.size).toBeGreaterThan(1)
    expect(builtins).toEqual([])
  },
)
