import { symlinkSync } from 'node:fs'
import { Session } from 'node:inspector'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { runProgram, writeProject } from '../inline-programs.ts'

it('a workspace package and a hoisted package read their own files', () => {
  const reader = `module.exports = require('fs').readFileSync(__dirname + '/../data', 'utf8')`
  const root = writeProject({
    'apps/api/package.json': '{}',
    'apps/api/main.js': `console.log(require('shared'), require('hoisted'))`,
    'shared/package.json': '{"main": "src/index.js"}',
    'shared/src/index.js': reader,
    'shared/data': 'one',
    'node_modules/hoisted/package.json': '{"main": "src/index.js"}',
    'node_modules/hoisted/src/index.js': reader,
    'node_modules/hoisted/data': 'two',
  })
  symlinkSync(join(root, 'shared'), join(root, 'node_modules/shared'), 'junction')
  expect(runProgram(join(root, 'apps/api/main.js'))).toEqual(['one two'])
})

it('an unsupported call names its package, and the option modules replaces what it needs', () => {
  const root = writeProject({
    'package.json': '{}',
    'main.mjs': `import connect from 'secure'; import tls from 'node:tls'\nconsole.log(connect(), tls.createServer())`,
    'node_modules/secure/index.js': `module.exports = () => require('tls').createServer()`,
    'plain.cjs': `module.exports = { createServer: () => require('node:tls').DEFAULT_MIN_VERSION }`,
  })
  const main = join(root, 'main.mjs')
  expect(() => runProgram(main)).toThrow(
    /tls\.createServer.*package secure, at secure\/index.js:1, from main.mjs:2/,
  )
  expect(runProgram(main, { modules: { 'node:tls': join(root, 'plain.cjs') } })).toEqual([
    'TLSv1.2 TLSv1.2',
  ])
  expect(() => runProgram(main, { modules: { tls: './none.js' } })).toThrow(/replacement of tls/)
})

it('coverage tools do not take the rewritten code for the file', { tags: 'slow' }, () => {
  const main = join(writeProject({ 'uncovered.js': 'console.log(1)' }), 'uncovered.js')
  const urls: string[] = []
  const session = new Session()
  session.connect()
  session.on('Debugger.scriptParsed', ({ params }) => urls.push(params.url))
  runProgram(main)
  session.post('Debugger.enable')
  session.disconnect()
  expect(urls.filter((url) => url.endsWith('uncovered.js'))).toEqual([
    expect.stringMatching(/^lightcone:/),
  ])
})
