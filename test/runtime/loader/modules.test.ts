import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { Session } from 'node:inspector'
import { dirname, join } from 'node:path'
import { expect, it } from 'vitest'
import { type ProgramOptions, program } from '../../../src/entries/host.ts'
import { scenario, seconds } from '../../../src/index.ts'
import { emptyFolder, runAndGetOutput } from '../inline-programs.ts'

function writeProject(files: Record<string, string>): string {
  const root = emptyFolder()
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    writeFileSync(join(root, path), text)
  }
  return root
}

const run = (file: string, options?: ProgramOptions) =>
  runAndGetOutput(
    scenario({ title: 'p', nodes: { n1: program(file, options) }, until: seconds(1) }),
  )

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
  expect(run(join(root, 'apps/api/main.js'))).toEqual(['one two'])
})

it('an unsupported call names its package, and the option modules replaces what it needs', () => {
  const root = writeProject({
    'package.json': '{}',
    'main.mjs': `import connect from 'secure'; import tls from 'node:tls'\nconsole.log(connect(), tls.getCiphers())`,
    'node_modules/secure/index.js': `module.exports = () => require('tls').getCiphers()`,
    'plain.cjs': `module.exports = { getCiphers: () => require('node:tls').DEFAULT_MIN_VERSION }`,
  })
  const main = join(root, 'main.mjs')
  expect(() => run(main)).toThrow(
    /tls\.getCiphers.*package secure, at secure\/index.js:1, from main.mjs:2/,
  )
  expect(run(main, { modules: { 'node:tls': join(root, 'plain.cjs') } })).toEqual([
    'TLSv1.2 TLSv1.2',
  ])
  expect(() => run(main, { modules: { tls: './none.js' } })).toThrow(/replacement of tls/)
})

it('coverage tools do not take the rewritten code for the file', { tags: 'slow' }, () => {
  const main = join(writeProject({ 'uncovered.js': 'console.log(1)' }), 'uncovered.js')
  const urls: string[] = []
  const session = new Session()
  session.connect()
  session.on('Debugger.scriptParsed', ({ params }) => urls.push(params.url))
  run(main)
  session.post('Debugger.enable')
  session.disconnect()
  expect(urls.filter((url) => url.endsWith('uncovered.js'))).toEqual([
    expect.stringMatching(/^lightcone:/),
  ])
})
