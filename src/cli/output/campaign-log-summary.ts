import { commandText } from '../../corpus/command-text.ts'
import { countOf, joined } from '../../runner/campaign/seed-range.ts'
import { Coverage } from '../../runner/campaign-log/coverage-sketch.ts'
import { allSeeds, type Entry, groupedBy, type NotedFailure } from '../../runner/campaign-log/log-file.ts'
import { runName } from '../../runner/distributed/failure-line.ts'
import { aligned } from './columns.ts'
import { grouped } from './number-format.ts'

/** How a failure stands to the last earlier run of its scenario; `back` if only runs before that one had it. */
type Status = 'new' | 'back' | 'still' | 'gone'

/** What recent runs have added to what was known of a scenario. */
export interface News {
  readonly scenario: string
  readonly code: 'new' | 'changed' | 'same'
  readonly seeds: number
  readonly seedsOfLatestCode: number
  readonly seedsInAll: number
  readonly failed: number
  readonly newSituations: number
  readonly situations: number
  readonly failures: readonly (NotedFailure & { readonly status: Status })[]
}

/**
 * The news of each scenario. A run is recent as a whole, by when it began, so that the end of last night is not news again.
 * @param since ms since 1970
 */
export function newsOf(entries: readonly Entry[], since: number): News[] {
  const scenarios = [...groupedBy(entries, ({ scenario }) => scenario)].sort(([a], [b]) => (a < b ? -1 : 1))
  return scenarios.map(([scenario, all]) => {
    const earlier = all.filter(({ run }) => Date.parse(run) < since)
    const recent = all.filter(({ run }) => Date.parse(run) >= since)
    const latest = all.at(-1)!
    const hasLatestCode = ({ code, engine }: Entry) => code === latest.code && engine === latest.engine
    const situations = new Coverage(all).size
    return {
      scenario,
      code: earlier.length === 0 ? 'new' : hasLatestCode(earlier.at(-1)!) ? 'same' : 'changed',
      seeds: seedsIn(recent),
      seedsOfLatestCode: seedsIn(all.filter(hasLatestCode)),
      seedsInAll: seedsIn(all),
      failed: recent.reduce((sum, { failed }) => sum + failed, 0),
      newSituations: situations - new Coverage(earlier).size,
      situations,
      failures: recent.length === 0 ? [] : compared(earlier, recent),
    }
  })
}

/** How many different seeds entries of one scenario have. */
export function seedsIn(entries: readonly Entry[]): number {
  return joined(entries.flatMap(({ seeds }) => seeds)).reduce((sum, range) => sum + countOf(range), 0)
}

function compared(earlier: readonly Entry[], recent: readonly Entry[]): News['failures'] {
  const [ever, now] = [failuresIn(earlier), failuresIn(recent)]
  const lastTime = failuresIn(earlier.filter(({ run }) => run === earlier.at(-1)!.run))
  const statusOf = (property: string): Status => {
    if (!now.has(property)) return 'gone'
    return lastTime.has(property) ? 'still' : ever.has(property) ? 'back' : 'new'
  }
  return [...new Map([...lastTime, ...now]).values()].map((one) => ({
    ...one,
    status: statusOf(one.property),
  }))
}

/** By property, each with its first seed in the latest run that had it: that one is likeliest to fail on today's code. */
function failuresIn(entries: readonly Entry[]): Map<string, NotedFailure> {
  const all = new Map<string, NotedFailure>()
  const runs = new Map<string, string>()
  for (const { failures, run } of entries)
    for (const { property, seed, count } of failures) {
      const before = all.get(property)
      all.set(property, {
        property,
        seed: runs.get(property) === run ? before!.seed : seed,
        count: count + (before?.count ?? 0),
      })
      runs.set(property, run)
    }
  return all
}

const headings: Readonly<Record<Status, string>> = {
  new: 'New failures:',
  back: 'Failures that are back:',
  still: 'Still failing:',
  gone: 'No longer seen:',
}

/** A moment to the minute, the same for readers everywhere. */
export function momentText(time: number): string {
  return `${new Date(time).toISOString().slice(0, 16).replace('T', ' ')} UTC`
}

export function newsText(news: readonly News[], since: number): string {
  if (news.length === 0) return 'The ledger has no seeds yet.'
  const rows = news.map((one) => [
    one.scenario,
    one.code,
    ...[one.seeds, one.failed, one.newSituations, one.seedsOfLatestCode, one.seedsInAll, one.situations].map(
      grouped,
    ),
  ])
  const sections = Object.entries(headings).flatMap(([status, heading]) => {
    const lines = news.flatMap((one) =>
      one.failures.flatMap((failure) => (failure.status === status ? told(one, failure) : [])),
    )
    return lines.length > 0 ? ['', heading, ...lines] : status === 'new' ? ['', 'No new failures.'] : []
  })
  const columns = ['code', 'seeds', 'failed', 'new situations', 'on this code', 'all seeds', 'situations']
  return [...aligned([[`Since ${momentText(since)}`, ...columns], ...rows]), ...sections].join('\n')
}

function told(
  { scenario, seeds }: News,
  { property, seed, count, status }: News['failures'][number],
): string[] {
  if (status === 'gone') return [`  ${scenario}: ${property} held in ${grouped(seeds)} seeds`]
  if (seed === allSeeds) return [`  ${scenario}: ${property} does not hold of all seeds together`]
  return [
    `  ${scenario}: ${property} does not hold in ${count === 1 ? '' : `${grouped(count)} runs, such as `}${runName(seed)}`,
    // What an adversary did is replayed from where it is saved.
    ...(seed.startsWith('game') ? [] : [`    ${commandText('replay', scenario, '--seed', seed)}`]),
  ]
}
