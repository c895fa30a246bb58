import { expect, test } from 'vitest'
import { extractExamples } from './examples.ts'
import { expectExcerpt } from './excerpt.ts'
import { readManual } from './pages.ts'
import { createVitestProject } from './vitest-project.ts'

test("the guide's tests pass, and report the bugs that it plants", { tags: 'slow' }, () => {
  const runTests = createVitestProject()
  const page = readManual().find(({ path }) => path === 'docs/fakes.md')
  const [correct, revisions, visits] = extractExamples(page, 'independent')
  expect(runTests(correct.files)).toMatchObject({ success: true, numPassedTests: 2 })
  for (const [name, { files, failure }] of Object.entries({ revisions, visits })) {
    const [report] = runTests(files, name).testResults[0].assertionResults[0].failureMessages
    expectExcerpt(report, failure)
  }
})

test('the program on a fake passes, and its planted bug is reported', { tags: 'slow' }, () => {
  const runTests = createVitestProject()
  const page = readManual().find(({ path }) => path === 'docs/program-fakes.md')
  const [correct, { files, failure }] = extractExamples(page, 'independent')
  expect(runTests(correct.files)).toMatchObject({ success: true, numPassedTests: 1 })
  expectExcerpt(runTests(files).testResults[0].assertionResults[0].failureMessages[0], failure)
})
