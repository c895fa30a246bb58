// Runs two test files under vitest's watch mode, changes a file they import, and prints what each
// run saw and whether threads were reused. The argument says how the tests load that file.
import { writeFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { warmThreads } from 'lightcone/vitest-pool'
import { createVitest } from 'vitest/node'

const toModule = (seen) => `export const seen = ['${seen}']`
const requireFrom = (file) => `import { createRequire } from 'node:module'
export const { seen } = createRequire(import.meta.url)('./${file}')`
const imported = { file: 'saved.mjs', toText: toModule, between: "export * from './saved.mjs'" }
const { file, toText, between, config } = {
  import: imported,
  'require of CommonJS': {
    file: 'saved.cjs',
    toText: (seen) => `exports.seen = ['${seen}']`,
    between: requireFrom('saved.cjs'),
  },
  'require of JSON': {
    file: 'saved.json',
    toText: (seen) => JSON.stringify({ seen: [seen] }),
    between: requireFrom('saved.json'),
  },
  'require of an ES module': { ...imported, between: requireFrom('saved.mjs') },
  'server.deps.external': { ...imported, config: { server: { deps: { external: [/between/] } } } },
  'viteModuleRunner: false': { ...imported, config: { experimental: { viteModuleRunner: false } } },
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
writeFileSync('between.mjs', between)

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
  if (saved !== null) {
    writeFileSync(file, toText(saved))
    vitest.invalidateFile(resolve(file))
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
