import { expect, test } from 'vitest'
import { extractExamples } from './examples.ts'
import { expectExcerpt } from './excerpt.ts'
import { readManual } from './pages.ts'
import { createVitestProject } from './vitest-project.ts'

const page = readManual().find(({ path }) => path === 'docs/cheat-sheet.md')
const [correct, gossip, charge, counter, seats, tickets] = extractExamples(page, 'independent')

test('the five examples pass', { tags: 'slow' }, () => {
  expect(createVitestProject()(correct.files)).toMatchObject({ success: true, numPassedTests: 5 })
})

test.for(Object.entries({ gossip, charge, counter, seats, tickets }))(
  'the bug of %s is reported as shown',
  { tags: 'slow' },
  ([name, { files, failure }]) => {
    const [{ assertionResults }] = createVitestProject()(files, name).testResults
    expectExcerpt(assertionResults[0].failureMessages[0], failure)
  },
)
