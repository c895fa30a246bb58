// test/environments/installed/test-runners.test.ts has the loaders that keep a cache.

import { spawn } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { expect, it } from 'vitest'
import { writeProject } from '../programs/inline-programs.ts'
import { runOnce } from './run-once.ts'

/** Returns a function that loads `main`. Every `DATA` in the files is the path of a folder with data. */
function createProject(main: string, files: Record<string, string>) {
  const data = writeProject({ 'users.json': 'ann' })
  const sources = Object.entries(files).map(([path, source]) => [
    path,
    source.replaceAll('DATA', JSON.stringify(data)),
  ])
  const require = createRequire(join(writeProject(Object.fromEntries(sources)), 'test.js'))
  return { data, require, load: () => require(main) }
}

const write = "require('fs').writeFileSync(DATA + '/users.json', '')"

it.for<[string, string, Record<string, string>]>([
  ['overwrite a file', './a.cjs', { 'a.cjs': write }],
  ['overwrite a file and hide the error', './a.cjs', { 'a.cjs': `try { ${write} } catch {}` }],
  ['remove a file', './a.cjs', { 'a.cjs': "require('fs').rmSync(DATA + '/users.json')" }],
  ['create a folder', './a.cjs', { 'a.cjs': "require('fs').mkdirSync(DATA + '/logs')" }],
  ['truncate a file', './a.cjs', { 'a.cjs': "require('fs').openSync(DATA + '/users.json', 'w')" }],
  [
    'write asynchronously',
    './a.cjs',
    { 'a.cjs': write.replace('writeFileSync', 'promises.writeFile') },
  ],
  [
    'start a process',
    './a.cjs',
    { 'a.cjs': "require('child_process').execSync('echo > log', { cwd: DATA })" },
  ],
  [
    'write as an ES module',
    './a.mjs',
    { 'a.mjs': `import fs from 'fs'\n${write.replace("require('fs')", 'fs')}` },
  ],
  ['write as a package', 'db', { 'node_modules/db/index.js': `'use strict'\n\n${write}` }],
  [
    'write as a package of ES modules',
    'db/a.mjs',
    { 'node_modules/db/a.mjs': `\nimport fs from 'fs'\n${write.replace("require('fs')", 'fs')}` },
  ],
  [
    'write through a package',
    './a.cjs',
    { 'a.cjs': "require('db')()", 'node_modules/db/index.js': `\nmodule.exports = () => ${write}` },
  ],
])('a module that a node loads cannot %s', async ([, main, files]) => {
  const { data, load } = createProject(main, files)
  await expect(runOnce((sim) => sim.node('api', load))).rejects.toThrow(
    /^'api' (used a real|called)/,
  )
  expect(readdirSync(data)).toEqual(['users.json'])
  expect(readFileSync(join(data, 'users.json'), 'utf8')).toBe('ann')
})

it('a module that a node loads may read a file', async () => {
  const { load } = createProject('./a.cjs', {
    'a.cjs': "module.exports = require('fs').readFileSync(DATA + '/users.json', 'utf8')",
  })
  await runOnce(() => expect(load()).toBe('ann'))
})

it("a loader's hook writes its cache, also for a module that another one loads", async ({
  onTestFinished,
}) => {
  const { data, require, load } = createProject('./a.cjs', {
    'a.cjs': "module.exports = require('./b.compiled')",
    'b.compiled': '',
    'node_modules/compiler/index.js': `const fs = require('fs')
      require.extensions['.compiled'] = (module, path) => {
        fs.writeFileSync(DATA + '/code', '')
        fs.promises.writeFile(DATA + '/new', '').then(() => fs.promises.rename(DATA + '/new', DATA + '/map'))
        module._compile('module.exports = 1', path)
      }`,
  })
  require('./node_modules/compiler')
  onTestFinished(() => Reflect.deleteProperty(require.extensions, '.compiled'))
  await runOnce(() => expect(load()).toBe(1))
  await expect.poll(() => readdirSync(data).sort()).toEqual(['code', 'map', 'users.json'])
})

it("a hook's message to another process is dropped, and fails no test", { tags: 'slow' }, async ({
  onTestFinished,
}) => {
  const { require, load } = createProject('./a.reported', {
    'a.reported': '',
    'node_modules/reporter/index.js': `
      module.exports = (socket) => require.extensions['.reported'] = (module, path) => {
        socket.write(path)
        module._compile('module.exports = 1', path)
      }`,
  })
  const child = spawn(process.execPath, ['-e', 'process.stdin.pipe(process.stdout)'])
  onTestFinished(() => child.kill())
  require('./node_modules/reporter')(child.stdin)
  onTestFinished(() => Reflect.deleteProperty(require.extensions, '.reported'))
  await runOnce(() => expect(load()).toBe(1))
  child.stdin.end('end')
  expect(await text(child.stdout)).toBe('end')
})
