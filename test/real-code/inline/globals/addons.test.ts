// A copy of lightningcss's addon stands for an unknown one, so these tests need no compiler.
// test/product/exhaustive/addons.test.ts covers classes and read-only members.

import { cpSync, globSync, realpathSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join } from 'node:path'
import { checkConformance } from 'lightcone/inline'
import { afterAll, describe, expect, it, onTestFinished } from 'vitest'
import { BuiltCommand } from '../../../front-ends/cli/built-command.ts'
import { createScriptProject } from '../real-sockets/script-project.ts'
import { runOnce } from '../run-once.ts'

// A glob does not follow the links of a checkout that shares its packages.
const packages = dirname(realpathSync('node_modules/lightningcss'))
const original = join(packages, globSync('lightningcss-*/*.node', { cwd: packages })[0]!)
const file = 'node_modules/styles-linux-x64-gnu/index.node'
const project = new BuiltCommand()
// Windows cannot delete an addon that is loaded.
if (process.platform !== 'win32') afterAll(() => project.remove())
cpSync(original, join(project.folder, file))

const require = createRequire(import.meta.url)
const { transform, bundleAsync } = require(join(project.folder, file))
const input = { filename: 'a.css', code: Buffer.from('a { top: 0 }'), minify: true }
const minify = (run = transform) => expect(String(run(input).code)).toBe('a{top:0}')
const refusal = /native addon of styles .*addons: \['styles'\]/

it('an unknown addon works outside a run, and in a clean-up hook', async () => {
  minify()
  await runOnce(() => onTestFinished(() => minify()))
})

it.for([
  ['a function', () => minify()],
  ['an async function', () => bundleAsync({ filename: 'missing.css' })],
] as const)(
  'a node is refused %s of an unknown addon, even if it catches that',
  async ([, call]) => {
    await expect(runOnce(() => Promise.try(call).catch(() => {}))).rejects.toThrow(refusal)
  },
)

it('the option allows an addon in its own test only', async () => {
  await runOnce(() => minify(), { addons: ['styles'] })
  await expect(runOnce(() => minify())).rejects.toThrow(refusal)
})

it("a node may call a compiler's addon", () => {
  const known = require(original)
  return runOnce(() => minify(known.transform))
})

it.for(['sync', 'key-value'] as const)('the %s suite takes the option', async (problem) => {
  const start = () => {
    minify()
    throw new Error('has started')
  }
  const methods = problem === 'sync' ? { submit() {}, read() {} } : { get() {}, put() {} }
  const check = async (options = {}) =>
    checkConformance(
      problem,
      { start, ...methods },
      { seed: 1, corpus: false, budget: 1, ...options },
    )
  await expect(check()).rejects.toThrow(refusal)
  await expect(check({ addons: ['styles'] })).rejects.toThrow('has started')
})

describe('an addon from before lightcone', { tags: 'slow' }, () => {
  it('refuses each test that does not list it', async () => {
    const { project, runNode } = createScriptProject({
      'main.cjs': `require('./${file}')
        const { simulated } = require('lightcone/inline')
        simulated({ seeds: 1, addons: ['styles'] }, () => {})
          .then(() => console.log('passed'))
          .then(() => simulated({ seeds: 1 }, () => {}))`,
    })
    cpSync(original, join(project.folder, file))
    const stderr = expect.stringMatching(refusal)
    expect(await runNode('main.cjs')).toEqual({ code: 1, stdout: 'passed\n', stderr })
  })
})
