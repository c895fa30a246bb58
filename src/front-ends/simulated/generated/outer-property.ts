// `simulated` may be called from a fast-check property, once for each input. One input, such as the
// empty list, may well exercise nothing, and fast-check would take an error for a counterexample.
// So a gap counts only if all of the property's first inputs have it.

import { listPredicateFrames } from '../../../platform/caller-file.ts'
import { getOrCreate } from '../../../simulator/data/collections.ts'
import type { Diagnostic } from '../../../simulator/kernel/diagnostics.ts'

const inputsBeforeWarning = 5
const inputsBeforeError = 20

const gapCodes: readonly Diagnostic['code'][] = [
  'not-checked',
  'not-exercised',
  'never-ran',
  'identical-runs',
]

export const unsavedNote =
  "The failure was not saved, because its plan lacks fast-check's input. To shrink and save both together, pass the arbitrary as the option operations of simulated()."

const properties = new Map<string, OuterProperty>()

/**
 * Returns the property whose predicate is calling `simulated`, if any, and counts the input.
 * @param testName Tells apart the tests that share one call.
 */
export function enterOuterProperty(
  testName: string | undefined,
  reportName: string,
): OuterProperty | undefined {
  const frames = listPredicateFrames()
  if (frames === null) return undefined
  const key = [testName, ...frames].join('\n')
  const property = getOrCreate(properties, key, () => new OuterProperty(reportName))
  property.inputCount++
  return property
}

export class OuterProperty {
  inputCount = 0
  /** The name of the first HTML report, which those of later inputs replace. */
  readonly reportName: string
  private pageKey: string | undefined
  private isAlwaysVacuous = true
  private commonGaps: readonly Diagnostic[] | undefined

  constructor(reportName: string) {
    this.reportName = reportName
  }

  /** Returns the key of the first failure, so that shrinking leaves one page, not one per input. */
  sharePageKey(key: string): string {
    this.pageKey ??= key
    return this.pageKey
  }

  /** Takes the reasons why the pass of an input means nothing, and returns those that fail it. */
  filterProblems(problems: readonly string[]): readonly string[] {
    this.isAlwaysVacuous &&= problems.length > 0
    if (!this.isAlwaysVacuous) return []
    const lines = [
      `None of the property's first ${this.inputCount} inputs tested enough.`,
      ...problems,
    ]
    if (this.inputCount === inputsBeforeWarning) console.warn(lines.join('\n'))
    return this.inputCount >= inputsBeforeError ? lines : []
  }

  /** Takes the diagnostics of an input, and returns those to report now. */
  filterDiagnostics(diagnostics: readonly Diagnostic[]): readonly Diagnostic[] {
    const gaps = diagnostics.filter(({ code }) => gapCodes.includes(code))
    this.commonGaps = (this.commonGaps ?? gaps).filter(({ message }) =>
      gaps.some((gap) => gap.message === message),
    )
    const others = diagnostics.filter((diagnostic) => !gaps.includes(diagnostic))
    return this.inputCount === inputsBeforeWarning ? [...others, ...this.commonGaps] : others
  }
}
