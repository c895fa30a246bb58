// Runs two test files under vitest's watch mode, changes a file they import, and prints what each
// run saw and whether threads were reused. The argument says how the tests load that file.
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { warmThreads } from 'lightcone/vitest-pool'
import { createVitest } from 'vitest/node'

const toModule = (seen) => `export const seen = ['${seen}']`
const requireFrom = (file) => `import { createRequire } from 'node:module'
export const { seen } = createRequire(import.meta.url)('./${file}')`
const reexport = "export * from './saved.mjs'"
const imported = (seen) => ({ 'saved.mjs': toModule(seen), 'between.mjs': reexport })

// `save` returns the text of each file to write, or null for one to delete.
const { save, config } = {
  import: { save: imported },
  'vi.importActual of a file that moves': {
    save: (seen) => ({
      'moved.js': seen === 'a' ? toModule(seen) : null,
      'moved/index.js': seen === 'a' ? null : toModule(seen),
      'between.mjs': `import { vi } from 'vitest'
export const { seen } = await vi.importActual('./moved')`,
    }),
  },
  'import of a file that is no longer mocked': {
    save: (seen) => ({
      'saved.mjs': `export const seen = { pop: () => '${seen}' }`,
      'between.mjs': `import { vi } from 'vitest'
${seen === 'a' ? "vi.doMock('./saved.mjs', () => ({ seen: { pop: () => 'a' } }))" : ''}
export const { seen } = await import('./saved.mjs')`,
    }),
    config: { isolate: false },
  },
  'import of a file whose mock was never imported': {
    save: (seen) => ({
      ...imported(seen),
      'between.mjs': `import { vi } from 'vitest'
${reexport}
vi.doMock('./saved.mjs', () => ({ seen: ['mock'] }))`,
    }),
  },
  'require of CommonJS': {
    save: (seen) => ({
      'saved.cjs': `exports.seen = ['${seen}']`,
      'between.mjs': requireFrom('saved.cjs'),
    }),
  },
  'require of JSON': {
    save: (seen) => ({
      'saved.json': JSON.stringify({ seen: [seen] }),
      'between.mjs': requireFrom('saved.json'),
    }),
  },
  'require of an ES module': {
    save: (seen) => ({ ...imported(seen), 'between.mjs': requireFrom('saved.mjs') }),
  },
  'require in a test that replaces URL': {
    save: (seen) => ({
      ...imported(seen),
      'between.mjs': `${requireFrom('saved.mjs')}\nglobalThis.URL = {}`,
    }),
  },
  'server.deps.external': {
    save: imported,
    config: { server: { deps: { external: [/between/] } } },
  },
  'viteModuleRunner: false': {
    save: imported,
    config: { experimental: { viteModuleRunner: false } },
  },
}[process.argv[2]]

const test = `import 'lightcone/vitest'
import { threadId } from 'node:worker_threads'
import { expect, it } from 'vitest'
import { seen } from './between.mjs'
it('sees', ({ task }) => {
  expect(expect(1).toUphold).toBeTypeOf('function')
  Object.assign(task.meta, { threadId, seen: seen.pop() })
})`
const include = ['one.watched.mjs', 'two.watched.mjs']
for (const testFile of include) writeFileSync(testFile, test)
mkdirSync('moved', { recursive: true })

const options = { watch: true, include, maxWorkers: 2, reporters: [{}] }
const vitest = await createVitest('test', options, {
  test: { pool: warmThreads, ...config },
  server: { watch: { ignored: ['**'] } },
})
await (vitest.standalone?.() ?? vitest.init())
const files = await vitest.globTestSpecifications()
const seen = []
const threads = new Set()
// The second thread starts when vitest has transformed the files already. One thread is idle during
// the last change and must still see it in the last run.
for (const [saved, count] of [
  ['a', 1],
  [null, 2],
  ['b', 2],
  ['c', 1],
  [null, 2],
]) {
  for (const [file, text] of Object.entries(saved === null ? {} : save(saved))) {
    if (text === null) rmSync(file, { force: true })
    else writeFileSync(file, text)
    vitest.invalidateFile(resolve(file))
    // As vite's watcher does. It clears the resolver's cache.
    const event = text === null ? 'delete' : 'create'
    await vitest.vite.environments.ssr.pluginContainer.watchChange(resolve(file), { event })
  }
  const chosen = files.slice(0, count)
  await vitest.runTestSpecifications(chosen)
  for (const { testModule } of chosen)
    for (const one of testModule.children.allTests()) {
      seen.push(one.meta().seen)
      threads.add(one.meta().threadId)
    }
}
await vitest.close()
console.log(JSON.stringify({ seen: seen.join(''), areKept: threads.size < seen.length }))
