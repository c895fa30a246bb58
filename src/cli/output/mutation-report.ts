import type { ScenarioFile } from '../../runner/loader/scenario-files.ts'
import type { Mutant } from '../../runner/mutation/instrumentation.ts'
import { MutantPlaces } from '../../runner/mutation/mutant-locations.ts'
import { leftOut } from '../../runner/mutation/mutation-operators.ts'
import type { Fate } from '../../runner/mutation/trial.ts'
import { paint } from './colors.ts'

/** A mutant and what came of it. */
export interface TriedMutant {
  /** Such as `lock.ts:12`. */
  readonly place: string
  readonly original: string
  /** `null` when it is left out. */
  readonly changed: string | null
  readonly fate: Fate
}

/** The mutants whose fate is known, in the order of their numbers. */
export function triedMutants(mutants: readonly Mutant[], fates: ReadonlyMap<number, Fate>): TriedMutant[] {
  const places = new MutantPlaces()
  return mutants.flatMap((mutant, index) => {
    const fate = fates.get(index + 1)
    if (fate === undefined) return []
    const { original, changed } = mutant
    return [{ place: places.of(mutant), original, changed: changed === leftOut ? null : changed, fate }]
  })
}

/** One object for each mutant, and one for the score. */
export function mutantsAsJson(tried: readonly TriedMutant[], scenarios: readonly ScenarioFile[]): unknown[] {
  const told = tried.map(({ place, original, changed, fate }) => {
    const mutant = { type: 'mutant', place, original, changed, fate: fate.type }
    if (fate.type === 'lived') return { ...mutant, differed: fate.differed }
    if (fate.type === 'never ran') return mutant
    const { scenario, type, number, by } = fate.betrayal
    return { ...mutant, scenario: scenarios[scenario]!.name, [type]: number, by }
  })
  return [...told, { type: 'score', scenarios: scenarios.map(({ name }) => name), ...scoreOf(tried) }]
}

/** The mutants that live, and how many do not. */
export function mutantReport(tried: readonly TriedMutant[]): string[] {
  const { mutants, killed, lived, unchanged, neverRan } = scoreOf(tried)
  const share = mutants === 0 ? '' : ` (${Math.floor((100 * killed) / mutants)}%)`
  return [
    ...listed(
      'No property notices, though runs go another way:',
      tried.filter(({ fate }) => fate.type === 'lived' && fate.differed),
    ),
    ...listed(
      'No run goes another way:',
      tried.filter(({ fate }) => fate.type === 'lived' && !fate.differed),
    ),
    ...unvisited(tried.filter(({ fate }) => fate.type === 'never ran')),
    `${killed} of ${mutants} mutants were noticed${share}; ${lived} went another way unnoticed, ${unchanged} made no difference, ${neverRan} never ran`,
  ]
}

function scoreOf(tried: readonly TriedMutant[]) {
  const count = (is: (fate: Fate) => boolean) => tried.filter(({ fate }) => is(fate)).length
  return {
    mutants: tried.length,
    killed: count(({ type }) => type === 'killed'),
    lived: count((fate) => fate.type === 'lived' && fate.differed),
    unchanged: count((fate) => fate.type === 'lived' && !fate.differed),
    neverRan: count(({ type }) => type === 'never ran'),
  }
}

function listed(title: string, tried: readonly TriedMutant[]): string[] {
  if (tried.length === 0) return []
  const width = Math.max(...tried.map(({ place }) => place.length))
  const lines = tried.map(
    ({ place, original, changed }) =>
      `  ${place.padEnd(width)}  ${inOneLine(original)}  ${paint('yellow', '→')}  ${changed === null ? 'left out' : inOneLine(changed)}`,
  )
  return [paint('bold', title), ...lines, '']
}

/** Only the lines: what was changed there does not matter before some run comes there. */
function unvisited(tried: readonly TriedMutant[]): string[] {
  if (tried.length === 0) return []
  const lines = new Map<string, Set<string>>()
  for (const { place } of tried) {
    const [, file = place, line = ''] = /^(.*):(\d+)$/.exec(place) ?? []
    lines.set(file, (lines.get(file) ?? new Set()).add(line))
  }
  const files = [...lines].map(([file, numbers]) => `  ${file}:${[...numbers].join(', ')}`)
  return [paint('bold', 'No run comes there:'), ...files, '']
}

/** The longest piece of code that is shown whole. */
const longest = 60

function inOneLine(code: string): string {
  const line = code.replace(/\s+/g, ' ')
  return line.length <= longest ? line : `${line.slice(0, longest - 2)} …`
}
