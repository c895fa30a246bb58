import * as url from 'node:url'
import { describe, expect, test } from 'vitest'
import { runProgram, writeProject } from '../inline-programs.ts'

function evaluate(expression: string): string[] {
  const root = writeProject({
    'package.json': '{}',
    'main.mjs': `import * as url from 'node:url'; console.log(String(${expression}))`,
    'other.mjs': 'export default 7',
  })
  return runProgram(`${root}/main.mjs`)
}

describe('file URLs have Linux paths on every host', () => {
  test.for([
    ['url.fileURLToPath(import.meta.url)', '/app/main.mjs'],
    ["url.fileURLToPath(new URL('a b', import.meta.url))", '/app/a b'],
    ["url.fileURLToPath('file:///C:/a', { windows: true })", 'C:\\a'],
    ["url.pathToFileURL('/app/a b')", 'file:///app/a%20b'],
    ["url.pathToFileURL('wal')", 'file:///data/wal'],
    ["url.pathToFileURL('./')", 'file:///data/'],
    ["url.pathToFileURL('/app/')", 'file:///app/'],
    ["url.pathToFileURL('/')", 'file:///'],
    ["(await import(url.pathToFileURL('/app/other.mjs').href)).default", '7'],
  ])('%s', ([expression, result]) => expect(evaluate(expression)).toEqual([result]))

  test('fileURLToPathBuffer, which exists only if the host has it', () => {
    const result = 'fileURLToPathBuffer' in url ? '/app/main.mjs' : 'undefined'
    expect(evaluate('url.fileURLToPathBuffer?.(import.meta.url)')).toEqual([result])
  })
})
