import { type Example, extractExamples } from './examples.ts'
import { extractFiles, readManual } from './pages.ts'

/** The manual's tests with fast-check as written, and the guide's after the bug that it plants. */
export function extractFastCheckExamples(): { correct: Example; buggy: Example } {
  const [guide, rules] = ['docs/property-based-tests.md', 'docs/search-rules.md'].map(
    (name) => readManual().find(({ path }) => path === name)!,
  )
  const [{ files }, buggy] = extractExamples(guide, 'independent')
  const { name, text } = extractFiles(rules).find(({ name }) => name === 'counter.test.ts')!
  return { correct: { files: { ...files, [name]: text } }, buggy }
}
