import { type StudentGrades, sumEarnedPoints, sumPoints } from '../../learn/grading/gradebook.ts'
import { formatJunit } from './junit.ts'
import type { TestResult } from './test-result.ts'

/** Lets spreadsheets recognize UTF-8. */
const BYTE_ORDER_MARK = '\uFEFF'

/** Formats grades as CSV (RFC 4180): one row per student, and one column per item. */
export function formatGradesAsCsv(students: readonly StudentGrades[]): string {
  const names = students[0]?.items.map(({ name }) => name) ?? []
  const rows = students.map(({ student, items }) => [
    quoteCsvText(student),
    sumEarnedPoints(items),
    sumPoints(items),
    ...items.map(({ passed, points }) => (passed ? points : 0)),
  ])
  const header = ['student', 'points', 'maximum', ...names].map(quoteCsvText)
  return `${BYTE_ORDER_MARK}${[header, ...rows].map((row) => `${row.join(',')}\r\n`).join('')}`
}

/** A spreadsheet would evaluate text that starts like a formula, so that gets an apostrophe. */
function quoteCsvText(text: string): string {
  const guarded = /^\s*[=+\-@]|^[\t\r\n]/.test(text) ? `'${text}` : text
  return `"${guarded.replaceAll('"', '""')}"`
}

/** Formats grades as JUnit XML, with one test case per student and item. */
export function formatGradesAsJunit(students: readonly StudentGrades[], elapsedMs: number): string {
  const results = students.flatMap(({ student, items }) =>
    items.map(
      ({ name, passed, feedback }): TestResult => ({
        name: `${student}: ${name}`,
        path: null,
        status: passed ? 'passed' : 'failed',
        summary: feedback.split('\n')[0]!,
        details: feedback,
      }),
    ),
  )
  return formatJunit(results, elapsedMs)
}

/**
 * Formats one student's grades as Gradescope's `results.json`.
 * @param messages for the student, about the whole submission
 */
export function formatGradesForGradescope(
  items: StudentGrades['items'],
  messages: readonly string[],
): string {
  const tests = items.map(({ name, points, passed, feedback }) => ({
    name,
    score: passed ? points : 0,
    max_score: points,
    status: passed ? 'passed' : 'failed',
    output: feedback,
    visibility: 'visible',
  }))
  const score = sumEarnedPoints(items)
  const output = messages.length > 0 && { output: messages.join('\n'), output_format: 'text' }
  return `${JSON.stringify({ score, ...output, tests }, null, 2)}\n`
}
