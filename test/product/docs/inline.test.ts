import { expect, test } from 'vitest'
import { extractExamples } from './examples.ts'
import { expectExcerpt } from './excerpt.ts'
import { readManual } from './pages.ts'
import { createVitestProject } from './vitest-project.ts'

function readExamples(name: string) {
  const page = readManual().find(({ path }) => path === `docs/${name}.md`)
  return extractExamples(page, 'independent')
}

test('the first inline test passes', { tags: 'slow' }, () => {
  const [{ files }] = readExamples('inline')
  const results = createVitestProject()(files, '--config=vitest.config.mjs')
  expect(results).toMatchObject({ success: true, numPassedTests: 1 })
})

test('the payment survives service faults, and its bug is reported', { tags: 'slow' }, () => {
  const runTests = createVitestProject()
  const [correct, { files, failure }] = readExamples('service-faults')
  expect(runTests(correct.files)).toMatchObject({ success: true, numPassedTests: 1 })
  const [report] = runTests(files).testResults[0].assertionResults[0].failureMessages
  expectExcerpt(report, failure)
})
