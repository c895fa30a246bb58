// A diagnostic says why a pass may mean less than it seems. Runs and searches collect them, batches
// merge them by code and subject, and front ends apply the scenario's levels and print them. They
// enter no hash.

import {
  type DefaultLevel,
  type DiagnosticCase,
  type DiagnosticCode,
  diagnosticCases,
  diagnosticCodes,
  type Extent,
} from './diagnostic-codes.ts'

export interface Diagnostic {
  readonly code: DiagnosticCode
  /** What it is about, such as a property's name. Unlike the message, it is stable. */
  readonly subject: string
  /** For an error, it says what was not checked and the likely cause. */
  readonly message: string
  /** @internal The narrower case of the code, if that has its own default level. */
  readonly case?: DiagnosticCase
  /** @internal How much the test has covered, which selects the case's level. By default, all. */
  readonly extent?: Extent
  /** @internal Replaces the message if the case is no error at this extent. */
  readonly brief?: string
}

export type DiagnosticLevel = 'off' | 'warn' | 'error'

/** One level for all diagnostics, or levels by `code` and by `code:subject`. */
export type DiagnosticLevels =
  | DiagnosticLevel
  | { readonly [Key in DiagnosticCode | `${DiagnosticCode}:${string}`]?: DiagnosticLevel }

/** A diagnostic that the scenario has not turned off. */
export interface ReportedDiagnostic extends Diagnostic {
  readonly level: 'note' | 'warn' | 'error'
}

/** The sets whose `collect` is running, outermost first. */
const collectors: DiagnosticSet[] = []

/** Reports a diagnostic to the run, campaign or search in progress. Outside them, does nothing. */
export function emitDiagnostic(diagnostic: Diagnostic): void {
  for (const collector of collectors) collector.add(diagnostic)
}

/** Discards what the synchronous `body` emits, for code that is no part of the run in progress. */
export function withoutDiagnostics(body: () => void): void {
  const outer = collectors.splice(0)
  try {
    body()
  } finally {
    collectors.push(...outer)
  }
}

/** Whether a run, campaign or search is in progress. */
export function isCollectingDiagnostics(): boolean {
  return collectors.length > 0
}

/** Records a possible cause of a failure. Each later violation of the current run mentions it. */
export function emitFailureHint(hint: string): void {
  collectors.at(-1)?.failureHints.add(hint)
}

/** Lists the hints that the current run has recorded so far. */
export function listFailureHints(): string[] {
  return [...(collectors.at(-1)?.failureHints ?? [])]
}

/** Holds one diagnostic of each code and subject. Its contents do not depend on their order. */
export class DiagnosticSet {
  private readonly byKey = new Map<string, Diagnostic>()
  /** Unlike diagnostics, these go to the innermost set alone, and a pass does not show them. */
  readonly failureHints = new Set<string>()

  add(diagnostic: Diagnostic): void {
    const key = getDiagnosticKey(diagnostic)
    const known = this.byKey.get(key)
    if (known === undefined || takesPrecedence(diagnostic, known)) this.byKey.set(key, diagnostic)
  }

  /** Adds everything that the synchronous `body` emits. */
  collect<Result>(body: () => Result): Result {
    const depth = collectors.length
    collectors.push(this)
    try {
      return body()
    } finally {
      collectors.length = depth
    }
  }

  list(): Diagnostic[] {
    return [...this.byKey.keys()].sort().map((key) => this.byKey.get(key)!)
  }
}

const severities = { off: -1, note: 0, warn: 1, error: 2 } as const

/** The more severe one is kept. The message only makes the choice independent of the order. */
function takesPrecedence(a: Diagnostic, b: Diagnostic): boolean {
  const difference = severities[getDefaultLevel(a)] - severities[getDefaultLevel(b)]
  return difference === 0 ? a.message < b.message : difference > 0
}

export function getDefaultLevel(diagnostic: Diagnostic): DefaultLevel | 'off' {
  const { code, case: name, extent = 'whole' } = diagnostic
  const { level } = name ? diagnosticCases[name] : diagnosticCodes[code]
  return typeof level === 'string' ? level : level[extent]
}

/** Records the extent in each diagnostic that has none yet. */
export function withExtent(diagnostics: readonly Diagnostic[], extent: Extent): Diagnostic[] {
  return diagnostics.map((diagnostic) => ({ extent, ...diagnostic }))
}

/** Narrows a warning to a case, whose message gives the cause of an error. */
export function withCase(warning: Diagnostic, name: DiagnosticCase, message: string): Diagnostic {
  return { ...warning, case: name, message, brief: warning.message }
}

export function mergeDiagnostics(diagnostics: readonly Diagnostic[]): Diagnostic[] {
  const merged = new DiagnosticSet()
  for (const diagnostic of diagnostics) merged.add(diagnostic)
  return merged.list()
}

/** Merges diagnostics, gives each its level, and drops those that are off. */
export function applyLevels(
  diagnostics: readonly Diagnostic[],
  levels: DiagnosticLevels | undefined,
): ReportedDiagnostic[] {
  return mergeDiagnostics(diagnostics).flatMap((diagnostic) => {
    const level = selectLevel(diagnostic, levels)
    const { code, subject, brief = diagnostic.message } = diagnostic
    const message = getDefaultLevel(diagnostic) === 'error' ? diagnostic.message : brief
    return level === 'off' ? [] : [{ code, subject, message, level }]
  })
}

function selectLevel(
  diagnostic: Diagnostic,
  levels: DiagnosticLevels = {},
): ReportedDiagnostic['level'] | 'off' {
  const byDefault = getDefaultLevel(diagnostic)
  if (byDefault === 'off') return 'off'
  if (typeof levels === 'string') return byDefault === 'note' && levels !== 'off' ? 'note' : levels
  return levels[getDiagnosticKey(diagnostic)] ?? levels[diagnostic.code] ?? byDefault
}

export function isErrorLevel({ level }: ReportedDiagnostic): boolean {
  return level === 'error'
}

const labels = { note: 'Note', warn: 'Warning', error: 'Error' } as const

/**
 * The line ends with the key under which the option `diagnostics` sets its level. An error also says
 * how to accept it.
 */
export function formatDiagnostic(diagnostic: ReportedDiagnostic): string {
  const { level, message } = diagnostic
  const key = getDiagnosticKey(diagnostic)
  if (level !== 'error') return `${labels[level]}: ${message} [${key}]`
  const sentence = /[.?!]$/.test(message) ? message : `${message}.`
  const literal = /['\\\n]/.test(key) ? JSON.stringify(key) : `'${key}'`
  return `${labels.error}: ${sentence} To accept this, set diagnostics: { ${literal}: 'off' }. [${key}]`
}

/** Names the errors in a few words, for a summary above their messages. */
export function formatErrorKeys(diagnostics: readonly ReportedDiagnostic[]): string {
  const [first, ...others] = diagnostics.filter(isErrorLevel)
  const more = others.length > 0 ? ` and ${others.length} more` : ''
  return `a diagnostic is an error (${getDiagnosticKey(first!)}${more})`
}

export function createNotExercised(subject: string, description: string): Diagnostic {
  return { code: 'not-exercised', subject, message: `not exercised: ${description}` }
}

export function getDiagnosticKey({ code, subject }: Diagnostic): `${DiagnosticCode}:${string}` {
  return `${code}:${subject}`
}
