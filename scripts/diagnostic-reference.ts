import { diagnosticCases, diagnosticCodes } from '../src/simulator/kernel/diagnostic-codes.ts'
import { formatTable } from './markdown-table.ts'

export const diagnosticsPage = 'docs/diagnostics.md'

const generatedTable =
  /(<!-- This table is generated: npm run docs:diagnostics -->\n\n)(?:\|.*\n)*/g

/** Returns the page with its current tables: the levels by extent, and then the codes. */
export function updateCodeTable(page: string): string {
  const tables = [formatExtentTable(), formatCodeTable()]
  return page.replace(generatedTable, (_table, marker) => `${marker}${tables.shift()}\n`)
}

function formatExtentTable(): string {
  const rows = Object.values(diagnosticCases)
    .filter((row) => 'subject' in row)
    .map(({ code, subject, level, meaning }) => [
      meaning,
      `\`${code}:${subject}\``,
      level.whole,
      level.part,
      level.sample,
    ])
  const extents = ['All seeds', 'Few seeds', 'One named seed, a replay, or a shard']
  return formatTable(['Case', 'Key', ...extents], rows)
}

/** A code is followed by its cases whose level is the same at every extent. */
function formatCodeTable(): string {
  const rows = Object.entries(diagnosticCodes).flatMap(([code, { level, meaning }]) => [
    [`\`${code}\``, level, meaning],
    ...Object.values(diagnosticCases).flatMap((row) =>
      row.code === code && typeof row.level === 'string' ? [['', row.level, row.meaning]] : [],
    ),
  ])
  return formatTable(['Code', 'Default level', 'Meaning'], rows)
}
