import { expect, test } from 'vitest'
import { extractExamples } from './examples.ts'
import { expectExcerpt } from './excerpt.ts'
import { readManual } from './pages.ts'
import { createVitestProject } from './vitest-project.ts'

const page = readManual().find(({ path }) => path === 'docs/fakes.md')
const [correct, revisions, visits, seats] = extractExamples(page, 'independent')

test.for(Object.entries({ revisions, visits, seats }))(
  "the guide's test of %s passes, and reports the bug that it plants",
  { tags: 'slow' },
  ([name, { files, failure }]) => {
    const runTests = createVitestProject()
    expect(runTests(correct.files, name)).toMatchObject({ success: true, numPassedTests: 1 })
    const [report] = runTests(files, name).testResults[0].assertionResults[0].failureMessages
    expectExcerpt(report, failure)
  },
)
