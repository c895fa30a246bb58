import { test } from 'vitest'
import { extractExamples } from './examples.ts'
import { expectExcerpt } from './excerpt.ts'
import { readManual } from './pages.ts'
import { createVitestProject } from './vitest-project.ts'

test("the README's test fails with the report that it shows", { tags: 'slow' }, () => {
  const page = readManual().find(({ path }) => path === 'README.md')
  const [{ files }] = extractExamples(page, 'independent')
  const [report] = createVitestProject()(files).testResults[0].assertionResults[0].failureMessages
  const shown = page.blocks.find(({ info }) => info === 'text failure')
  expectExcerpt(report, shown.text)
})
