import { expect, onTestFinished, test } from 'vitest'
import { BuiltCommand } from '../../front-ends/cli/built-command.ts'
import { extractExamples } from './examples.ts'
import { expectExcerpt } from './excerpt.ts'
import { readManual } from './pages.ts'

// manual.test.ts runs the bank as it is written.

const page = readManual().find(({ path }) => path === 'docs/composing.md')!
const [, { files, failure }] = extractExamples(page, 'independent')

test('run finds the early acknowledgement, and explain shows it', { tags: 'slow' }, async () => {
  const project = new BuiltCommand()
  onTestFinished(() => project.remove())
  for (const [name, text] of Object.entries(files)) project.write(name, text)
  const found = await project.run(['run', 'bank.ts'])
  expect(found.code).toBe(1)
  const [, saved] = /explain (corpus\S+)/.exec(found.out)!
  expectExcerpt((await project.run(['explain', saved])).out, failure)
})
