import { stripVTControlCharacters } from 'node:util'
import { formatPath } from '../../../platform/corpus/project.ts'
import type { TestResult } from './test-result.ts'

/**
 * Formats results as JUnit XML, with one test case per scenario. An undecided scenario is an
 * `error` rather than `skipped`, which CI systems would count as a success.
 */
export function formatJunit(results: readonly TestResult[], elapsedMs: number): string {
  const count = (status: TestResult['status']) =>
    results.filter((result) => result.status === status).length
  const totals = formatAttributes({
    name: 'lightcone',
    tests: results.length,
    failures: count('failed'),
    errors: count('undecided'),
    time: formatSeconds(elapsedMs),
  })
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites ${totals}>`,
    `  <testsuite ${totals}>`,
    ...results.flatMap(formatTestCase),
    '  </testsuite>',
    '</testsuites>',
    '',
  ].join('\n')
}

function formatSeconds(elapsedMs = 0): string {
  return (elapsedMs / 1000).toFixed(3)
}

function formatTestCase({ name, path, status, summary, details, elapsedMs }: TestResult): string[] {
  const file = path === null ? null : formatPath(path)
  const attributes = formatAttributes({
    classname: file ?? 'lightcone',
    name,
    ...(file !== null && { file }),
    time: formatSeconds(elapsedMs),
  })
  const tag = status === 'failed' ? 'failure' : 'error'
  const body =
    status === 'passed'
      ? `<system-out>${escapeText(summary)}</system-out>`
      : `<${tag} ${formatAttributes({ message: summary, type: status })}>${escapeText(details || summary)}</${tag}>`
  return [`    <testcase ${attributes}>`, `      ${body}`, '    </testcase>']
}

function formatAttributes(attributes: Readonly<Record<string, string | number>>): string {
  return Object.entries(attributes)
    .map(([name, value]) => `${name}="${escapeText(`${value}`).replace(/["\t\n]/g, toReference)}"`)
    .join(' ')
}

/** The characters that XML 1.0 (§2.2) forbids even as references, including lone surrogates. */
const forbiddenCharacter = /[^\t\n\r -\uD7FF\uE000-\uFFFD\u{10000}-\u{10FFFF}]/gu

function escapeText(text: string): string {
  return stripVTControlCharacters(text)
    .replace(forbiddenCharacter, '\uFFFD')
    .replace(/[&<>\r]/g, toReference)
}

function toReference(character: string): string {
  return `&#${character.charCodeAt(0)};`
}
