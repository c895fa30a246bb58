import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { runProgram, writeProject } from '../inline-programs.ts'

/** Runs `main.mjs` as an installed package, and expects what the compiler's output prints. */
function runBothWays(files: Record<string, string>) {
  const entries = Object.entries({ 'package.json': '{}', ...files })
  const root = writeProject(
    Object.fromEntries(
      ['own', 'node_modules/installed'].flatMap((folder) =>
        entries.map(([name, text]) => [`${folder}/${name}`, text]),
      ),
    ),
  )
  const main = join(root, 'node_modules/installed/main.mjs')
  const output = runProgram(main)
  expect(output).toEqual(runProgram(join(root, 'own/main.mjs')))
  return { output, main }
}

it('installed modules link as compiled ones do, and as in Node', () => {
  const { output, main } = runBothWays({
    'main.mjs': `console.log('main')
      import later, { count, add, self, Map, a } from './values.mjs'
      import * as all from './all.mjs'
      import script, { named } from './script.cjs'
      import Class from './cycle.mjs'
      const before = count
      add()
      console.log(before, { count }, all.count, self(), self\`\`, self?.(), new Map().own, await later())
      console.log(Object.keys(all).join(), all['a b'], all.inner.rest.length, all.default, script.named, named, Class.early)
      function shadow(given = a) { var a = 'var'; return given + a }
      { function a() {} }
      switch (a) { case 1: let a = 'case'; console.log(a, shadow()) }
      const pending = import('./late.mjs')
      console.log('before late', import.meta.url.endsWith('main.mjs'), this)
      console.log((await pending).default)`,
    'values.mjs': `export let count = 0
      export function add() { count++ }
      export function self() { return typeof this }
      export class Map { own = true }
      export const { a, b: [...rest] } = { a: 1, b: [2] }
      export default async function () { return await 'later' }`,
    'all.mjs': `export * from './values.mjs'; export * as inner from './values.mjs'
      export { a as 'a b' } from './values.mjs'
      import { named } from './script.cjs'
      export { named as default }; export * from './script.cjs'`,
    'script.cjs': `console.log('script'); exports.named = 7`,
    'cycle.mjs': `import { early } from './back.mjs'
      export function hoisted() { return 'hoisted' }
      export default class { static early = early }
      [1].map(String)`,
    'back.mjs': `import { hoisted } from './cycle.mjs'; export const early = hoisted()`,
    'late.mjs': `console.log('late'); for await (const x of [1]); export default (1, 2) // the end`,
  })
  const real = execFileSync(process.execPath, [main], { encoding: 'utf8', env: {} })
  expect(output).toEqual(real.trimEnd().split('\n'))
})

it('installed modules have the stacks of compiled ones', () => {
  const { output } = runBothWays({
    'main.mjs': `import run, { Client } from './client.mjs'
      await run(async () => new Client().send()).catch((error) => console.log(error.stack))`,
    'client.mjs': `export const fail = () => { throw new Error(String(Date.now())) }
      export class Client { send() { return Math.abs(check()) } }
      export function check() {
        fail()
      }
      export default function (body) { return body() }`,
  })
  expect(output[1]).toBe('    at fail (/app/client.mjs:1:35)')
})

it('an installed module with newer syntax is compiled', () => {
  const code = `{ using file = { [Symbol.dispose]() { console.log('closed') } } }`
  expect(runBothWays({ 'main.mjs': code }).output).toEqual(['closed'])
})

it('installed modules have the same async functions as compiled ones', { tags: 'slow' }, () => {
  const read = (file: string) => readFileSync(`test/real-code/programs/${file}`, 'utf8')
  const { output } = runBothWays({
    'main.mjs': `import './loader/syntax.node.mjs'`,
    ...Object.fromEntries(
      ['cases.mjs', 'loader/syntax.node.mjs', 'loader/cycle.mjs', 'loader/script.cjs'].map(
        (file) => [file, read(file)],
      ),
    ),
  })
  expect(output.length).toBeGreaterThan(3)
})
