import { CredentialFilter } from '../credentials/credential-filter.ts'
import {
  applyLevels,
  type Diagnostic,
  formatDiagnostic,
  getDiagnosticKey,
  isErrorLevel,
  type ReportedDiagnostic,
} from '../simulator/kernel/diagnostics.ts'
import type { Scenario } from '../simulator/simulation/scenario/scenario.ts'

/** The latest test that named itself, and the warnings printed for it. */
const printed = { testName: undefined as string | undefined, keys: new Set<string>() }

/**
 * Prints the warnings among a test's diagnostics.
 * @param testName Given by a matcher that a test may call in a loop, to print each warning once.
 * @throws Error with the diagnostics whose level is `error`, in its `diagnostics` too.
 */
export function reportDiagnostics(
  scenario: Pick<Scenario, 'diagnostics'>,
  diagnostics: readonly Diagnostic[],
  testName?: string,
): void {
  if (testName === undefined || testName !== printed.testName) printed.keys.clear()
  printed.testName = testName
  const reported = applyLevels(diagnostics, scenario.diagnostics)
  for (const diagnostic of reported) {
    const key = getDiagnosticKey(diagnostic)
    if (isErrorLevel(diagnostic) || printed.keys.has(key)) continue
    printed.keys.add(key)
    console.warn(formatWithoutCredentials(diagnostic))
  }
  const errors = reported.filter(isErrorLevel)
  if (errors.length === 0) return
  const lines = ['The test is undecided.', ...errors.map(formatWithoutCredentials)]
  throw Object.assign(new Error(lines.join('\n')), { diagnostics: errors })
}

/** For a test that fails anyway: what its runs emitted may explain the failure. */
export function printDiagnostics(
  scenario: Scenario,
  diagnostics: readonly Diagnostic[] = [],
): void {
  for (const diagnostic of applyLevels(diagnostics, scenario.diagnostics))
    console.warn(formatWithoutCredentials(diagnostic))
}

function formatWithoutCredentials(diagnostic: ReportedDiagnostic): string {
  return new CredentialFilter().hideInReport(formatDiagnostic(diagnostic))
}
