import { CredentialFilter } from '../../platform/credentials/credential-filter.ts'
import { type Decision, decideRun } from '../../search/campaign/verdict.ts'
import {
  applyLevels,
  type Diagnostic,
  formatDiagnostic,
  getDiagnosticKey,
  isErrorLevel,
  type ReportedDiagnostic,
} from '../../simulator/kernel/diagnostics.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'

/** The latest test that named itself, and the warnings printed for it. */
const printed = { testName: undefined as string | undefined, keys: new Set<string>() }

/**
 * Prints the warnings of a decision, and returns the error of a test that does not pass.
 * @param problems The messages of its reasons, other than the diagnostics.
 * @param testName Given by a matcher that a test may call in a loop, to print each warning once.
 * @returns `null` for a pass. An error has the diagnostics with that level in its `diagnostics`.
 */
export function reportDecision(
  { verdict, diagnostics }: Decision,
  problems: readonly string[] = [],
  testName?: string,
): Error | null {
  if (testName === undefined || testName !== printed.testName) printed.keys.clear()
  printed.testName = testName
  for (const diagnostic of diagnostics) {
    const key = getDiagnosticKey(diagnostic)
    if (isErrorLevel(diagnostic) || printed.keys.has(key)) continue
    printed.keys.add(key)
    console.warn(formatWithoutCredentials(diagnostic))
  }
  if (verdict === 'passed') return null
  const errors = diagnostics.filter(isErrorLevel)
  const heading = problems.length > 0 ? problems : ['The test is undecided.']
  const error = new Error([...heading, ...errors.map(formatWithoutCredentials)].join('\n'))
  return errors.length > 0 ? Object.assign(error, { diagnostics: errors }) : error
}

/**
 * Reports the diagnostics of a check that has found no failure.
 * @throws Error if one has the level `error`.
 */
export function reportDiagnostics(
  scenario: Pick<Scenario, 'diagnostics'>,
  diagnostics: readonly Diagnostic[],
  testName?: string,
): void {
  const error = reportDecision(decideRun(scenario, 'passed', diagnostics), [], testName)
  if (error !== null) throw error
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
