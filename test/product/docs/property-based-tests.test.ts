import { expect, test } from 'vitest'
import { extractFastCheckExamples } from './fast-check-examples.ts'
import { createVitestProject } from './vitest-project.ts'

test("the guide's tests pass, and find the bug that it plants", { tags: 'slow' }, () => {
  const runTests = createVitestProject()
  const { correct, buggy } = extractFastCheckExamples()
  expect(runTests(correct.files)).toMatchObject({ success: true, numPassedTests: 5 })
  const { testResults } = runTests(buggy.files, 'deposits')
  expect(testResults[0].assertionResults[0].failureMessages[0]).toContain(buggy.failure.trim())
})
