import { stripVTControlCharacters } from 'node:util'
import { formatPath } from '../../../platform/corpus/project.ts'
import type { TestResult } from './test-result.ts'

/** Returns one `::error` workflow command for each result that did not pass. */
export function formatAnnotations(results: readonly TestResult[]): string[] {
  // GitHub resolves files against the repository's root, which may be above the project.
  const root = process.env.GITHUB_WORKSPACE || process.cwd()
  return results
    .filter(({ status }) => status !== 'passed')
    .map(({ name, path, summary, details }) => {
      const file = path === null ? '' : `file=${escapeProperty(formatPath(path, root))},`
      const title = escapeProperty(`${name}: ${summary}`)
      return `::error ${file}title=${title}::${escapeData(details || summary)}`
    })
}

function escapeData(text: string): string {
  return stripVTControlCharacters(text).replace(/[%\r\n]/g, encodeURIComponent)
}

function escapeProperty(text: string): string {
  return escapeData(text).replace(/[:,]/g, encodeURIComponent)
}
