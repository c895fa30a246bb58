import type { ScenarioFile } from '../../../platform/runner/loader/scenario-files.ts'
import type { Mutant } from '../../../platform/runner/mutation/instrumentation.ts'
import { createMutantLocator } from '../../../platform/runner/mutation/mutant-locations.ts'
import { REMOVED } from '../../../platform/runner/mutation/mutation-operators.ts'
import type { MutantResult } from '../../../platform/runner/mutation/trial.ts'
import { getOrCreate, mapValues } from '../../../simulator/data/collections.ts'
import { pluralize } from '../../../simulator/kernel/number-format.ts'
import { colorize } from './colors.ts'

interface TestedMutant {
  /** Such as `lock.ts:12`. */
  readonly location: string
  readonly original: string
  /** `null` if the mutation removes the code. */
  readonly changed: string | null
  readonly result: MutantResult
}

/** Returns the mutants that have a result, in ID order. */
export function collectTestedMutants(
  mutants: readonly Mutant[],
  results: ReadonlyMap<number, MutantResult>,
): TestedMutant[] {
  const locate = createMutantLocator()
  return mutants.flatMap((mutant, index) => {
    const result = results.get(index + 1)
    if (result === undefined) return []
    const { original, changed } = mutant
    return {
      location: locate(mutant),
      original,
      changed: changed === REMOVED ? null : changed,
      result,
    }
  })
}

/**
 * Returns one JSON record per mutant, and one for the mutation score. In a record, `by` is the
 * property or error that killed the mutant, and `seed` or `guidedRun` the number of that run.
 */
export function createMutantRecords(
  tested: readonly TestedMutant[],
  scenarios: readonly ScenarioFile[],
): unknown[] {
  const records = tested.map(({ location, original, changed, result }) => {
    const mutant = { type: 'mutant', location, original, changed, status: result.type }
    if (result.type === 'survived') return { ...mutant, traceChanged: result.traceChanged }
    if (result.type === 'no coverage') return mutant
    const { scenario, type: runType, number: runNumber, reason } = result.failure
    return { ...mutant, scenario: scenarios[scenario]!.name, [runType]: runNumber, by: reason }
  })
  return [
    ...records,
    {
      type: 'score',
      scenarios: scenarios.map(({ name }) => name),
      ...mapValues(groupByResult(tested), ({ length }) => length),
    },
  ]
}

/** Lists the surviving and uncovered mutants, followed by the mutation score. */
export function formatMutationReport(tested: readonly TestedMutant[]): string[] {
  const { mutants, killed, survived, unchanged, noCoverage } = groupByResult(tested)
  const percent =
    mutants.length === 0 ? '' : ` (${Math.floor((100 * killed.length) / mutants.length)}%)`
  return [
    ...formatSection('Survived (the trace changed, but no property failed):', survived),
    ...formatSection('Survived (no trace changed):', unchanged),
    ...formatUncovered(noCoverage),
    `${killed.length} of ${pluralize(mutants.length, 'mutant')} killed${percent}; ${survived.length} survived with a changed trace, ${unchanged.length} with no change; ${noCoverage.length} had no coverage`,
  ]
}

function formatSection(title: string, tested: readonly TestedMutant[]): string[] {
  if (tested.length === 0) return []
  const width = Math.max(...tested.map(({ location }) => location.length))
  const lines = tested.map(
    ({ location, original, changed }) =>
      `  ${location.padEnd(width)}  ${formatSnippet(original)}  ${colorize('yellow', '→')}  ${changed === null ? '(removed)' : formatSnippet(changed)}`,
  )
  return [colorize('bold', title), ...lines, '']
}

/** Lists only line numbers, because the mutation is irrelevant until a run covers the line. */
function formatUncovered(tested: readonly TestedMutant[]): string[] {
  if (tested.length === 0) return []
  const lines = new Map<string, Set<string>>()
  for (const { location } of tested) {
    const [, file = location, line = ''] = /^(.*):(\d+)$/.exec(location) ?? []
    getOrCreate(lines, file, () => new Set()).add(line)
  }
  const files = [...lines].map(([file, numbers]) => `  ${file}:${[...numbers].join(', ')}`)
  return [colorize('bold', 'No coverage:'), ...files, '']
}

const MAX_SNIPPET_LENGTH = 60

function formatSnippet(code: string): string {
  const line = code.replace(/\s+/g, ' ')
  return line.length <= MAX_SNIPPET_LENGTH ? line : `${line.slice(0, MAX_SNIPPET_LENGTH - 2)} …`
}

/** `survived` are the survivors that changed a trace, and `unchanged` the other survivors. */
function groupByResult(mutants: readonly TestedMutant[]) {
  return {
    mutants,
    killed: mutants.filter(({ result }) => result.type === 'killed'),
    survived: mutants.filter(({ result }) => result.type === 'survived' && result.traceChanged),
    unchanged: mutants.filter(({ result }) => result.type === 'survived' && !result.traceChanged),
    noCoverage: mutants.filter(({ result }) => result.type === 'no coverage'),
  }
}
