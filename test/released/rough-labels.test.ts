// Up to 0.10.0, most rough runs of the key-value suite had labels without an episode. A token holds
// only that label of the plan from which its failure was shrunk.

import { readFileSync } from 'node:fs'
import { expect, onTestFinished, test } from 'vitest'
import { BuiltCommand } from '../front-ends/cli/built-command.ts'
import { runInlineTests } from '../front-ends/cli/inline-project.ts'

const read = (path: string) => readFileSync(`test/released/${path}`, 'utf8')

test("a token of 'rough run 5' still fails, and so does its original plan", { tags: 'slow' }, () => {
  const project = new BuiltCommand()
  onTestFinished(() => project.remove())
  for (const name of ['wal-store.mjs', 'wire.mjs', 'wal-adapter.js'])
    project.write(name, read(`8ad77e966/${name}.txt`))
  project.write('token.txt', read('059eb116a/rough/token.txt'))
  const stderr = runInlineTests(project, 'rough.test.ts', read('059eb116a/rough/rough.test.ts.txt'))
  expect(stderr).toContain('parameters faults=torn-writes episodes=1')
  expect(stderr).not.toContain('Only its shrunk plan')
})
