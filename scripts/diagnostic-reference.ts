import { diagnosticCases, diagnosticCodes } from '../src/simulator/kernel/diagnostic-codes.ts'
import { formatTable } from './markdown-table.ts'

export const diagnosticsPage = 'docs/diagnostics.md'

const marker = '<!-- The rest of this page is generated: npm run docs:diagnostics -->'

/** Returns the page with the current table of codes, in which a code's cases follow it. */
export function updateCodeTable(page: string): string {
  const rows = Object.entries(diagnosticCodes).flatMap(([code, { level, meaning }]) => [
    [`\`${code}\``, level, meaning],
    ...Object.values(diagnosticCases)
      .filter((narrower) => narrower.code === code)
      .map((narrower) => ['', narrower.level, narrower.meaning]),
  ])
  const table = formatTable(['Code', 'Default level', 'Meaning'], rows)
  return `${page.split(marker)[0]}${marker}\n\n${table}\n`
}
