import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { runProgram, writeProject } from '../../real-code/programs/inline-programs.ts'

it('import and require load one copy of a package with the condition module-sync', () => {
  const exports = { 'module-sync': './module.mjs', default: './script.cjs' }
  const project = writeProject({
    'package.json': '{}',
    'node_modules/dual/package.json': JSON.stringify({ exports }),
    'node_modules/dual/module.mjs': 'export class Schema {}',
    'node_modules/dual/script.cjs': 'exports.Schema = class {}',
    'main.mjs': `import { createRequire } from 'node:module'
      import { Schema } from 'dual'
      console.log(String(Schema === createRequire(import.meta.url)('dual').Schema))`,
  })
  const main = join(project, 'main.mjs')
  expect(execFileSync(process.execPath, [main], { encoding: 'utf8' }).trim()).toBe('true')
  expect(runProgram(main)).toEqual(['true'])
})
