// Runs two test files under vitest's watch mode, changes a file they import, and prints what each
// run saw and whether threads were reused.
import { writeFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { warmThreads } from 'lightcone/vitest-pool'
import { createVitest } from 'vitest/node'

const test = `import 'lightcone/vitest'
import { threadId } from 'node:worker_threads'
import { expect, it } from 'vitest'
import { seen } from './between.ts'
it('sees', ({ task }) => {
  expect(expect(1).toUphold).toBeTypeOf('function')
  Object.assign(task.meta, { threadId, seen: seen.pop() })
})`
const include = ['one.watched.ts', 'two.watched.ts']
for (const file of include) writeFileSync(file, test)
writeFileSync('between.ts', "export * from './saved.ts'")

const options = { watch: true, include, maxWorkers: 2, reporters: [{}] }
const vitest = await createVitest('test', options, {
  test: { pool: warmThreads },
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
    writeFileSync('saved.ts', `export const seen = ['${saved}']`)
    vitest.invalidateFile(resolve('saved.ts'))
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
