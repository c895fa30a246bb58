/**
 * `npm run bench -- search [filter words] [--starts 10] [--seeds 100] [--strategy random]`: runs
 * `lightcone run` on each planted bug in `bench/search-targets`, and on each correct protocol.
 * Scores are means over several starting seeds, because one start finds a bug more or less by luck.
 * The protocols that the search was tuned on are reported separately from the held-out ones. Exits
 * with 1 on a false alarm. `--versus-random 2000` also times up to that many seeds alone, wherever
 * the seeds miss a bug.
 */
import { spawnSync } from 'node:child_process'
import { readdirSync } from 'node:fs'
import { resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { parseArgs } from 'node:util'

/** The result of one `lightcone run`. */
interface Outcome {
  /** The name of the planted bug; empty for the correct protocol. */
  readonly bug: string
  /** The seed or guided run that failed first; `null` if none did. */
  readonly failedAt: string | null
  readonly guidedRuns: number
  readonly cpuSeconds: number
}

const { values, positionals: words } = parseArgs({
  options: {
    starts: { type: 'string', default: '10' },
    seeds: { type: 'string', default: '100' },
    strategy: { type: 'string', default: 'adversary' },
    'versus-random': { type: 'string' },
  },
  allowPositionals: true,
})

function parseCount(name: keyof typeof values): number {
  if (!/^[1-9]\d*$/.test(values[name]!))
    throw new Error(`Expected --${name} to be a positive integer, got '${values[name]}'.`)
  return Number(values[name])
}

const seedCount = parseCount('seeds')
const randomSeedCount = values['versus-random'] === undefined ? null : parseCount('versus-random')
/** Guided runs are numbered from the first seed on, so two starts share few of those either. */
const startInterval = 1_000 * Math.ceil(seedCount / 100)
const firstSeeds = Array.from(
  { length: parseCount('starts') },
  (_, index) => 1 + index * startInterval,
)

function runLightcone(
  file: string,
  bug: string,
  first: number,
  last: number,
  strategy = values.strategy,
): Outcome {
  const { stdout, stderr } = spawnSync(
    process.execPath,
    [
      ...['--import', './bench/search-targets/report-cpu-time.js', 'dist/cli/main.js', 'run', file],
      ...['--seeds', `${first}..${last}`, '--strategy', strategy],
      ...['--jobs', '1', '--no-corpus', '--json'],
      ...(bug === '' ? [] : ['--param', `bug=${bug}`]),
    ],
    { encoding: 'utf8', maxBuffer: Number.POSITIVE_INFINITY },
  )
  const records = stdout
    .split('\n')
    .filter((line) => line.startsWith('{'))
    .map((line) => JSON.parse(line))
  const report = records.find(({ type }) => type === 'scenario')
  if (report === undefined) throw new Error(`${file} did not run:\n${stdout}${stderr}`)
  return {
    bug,
    failedAt: records.find(({ type }) => type === 'failure')?.seed.toString() ?? null,
    guidedRuns: report.guidedRuns,
    cpuSeconds: Number(/^CPU time: (\d+)$/m.exec(stderr)?.[1]) / 1e6,
  }
}

/** Runs the seeds up to the first failing one, or all of them if none fails. */
function runSeedsUntilFailure(file: string, bug: string, first: number, count: number): Outcome {
  const all = runLightcone(file, bug, first, first + count - 1, 'random')
  if (all.failedAt === null) return all
  return runLightcone(file, bug, first, Number(all.failedAt), 'random')
}

function computeMedian(numbers: readonly number[]): number | undefined {
  return numbers.toSorted((a, b) => a - b)[Math.floor(numbers.length / 2)]
}

/** A miss counts as infinitely slow. */
function formatTimeToFailure(outcomes: readonly Outcome[]): string {
  const median = computeMedian(
    outcomes.map(({ failedAt, cpuSeconds }) =>
      failedAt === null ? Number.POSITIVE_INFINITY : cpuSeconds,
    ),
  )
  return median === Number.POSITIVE_INFINITY ? 'none' : `${median?.toFixed(1)} s`
}

function formatOutcome({ bug, failedAt, guidedRuns, cpuSeconds }: Outcome): string {
  const where = failedAt?.replace(/^(?=\d)/, 'seed ').replace('game', 'guided run')
  const verdict =
    bug === '' ? (where ? `FALSE ALARM in ${where}` : 'passed') : (where ?? 'NOT FOUND')
  return `${verdict.padEnd(22)}${`${guidedRuns}`.padStart(6)} guided runs${cpuSeconds.toFixed(1).padStart(7)} s`
}

function formatScore(set: string, outcomes: readonly Outcome[]): string {
  if (outcomes.length === 0) return `${set}: no protocols`
  const planted = outcomes.filter(({ bug }) => bug !== '')
  const correct = outcomes.filter(({ bug }) => bug === '')
  const countFailures = (some: readonly Outcome[]) =>
    some.filter(({ failedAt }) => failedAt !== null).length
  const found = `${(countFailures(planted) / firstSeeds.length).toFixed(1)} of ${planted.length / firstSeeds.length}`
  const median = computeMedian(correct.map(({ cpuSeconds }) => cpuSeconds))
  const cost = median === undefined ? '' : `, median CPU time of a pass ${median.toFixed(1)} s`
  return `${set}: ${found} bugs found on average, ${countFailures(correct)} of ${correct.length} campaigns on correct protocols failed${cost}`
}

const scores: string[] = []
for (const set of ['tuned', 'held-out', 'published', 'published-held-out']) {
  const outcomes: Outcome[] = []
  const pairs: { readonly guided: Outcome; readonly random: Outcome }[] = []
  for (const name of readdirSync(`bench/search-targets/${set}`).filter((name) =>
    /\.[jt]s$/.test(name),
  )) {
    const file = `bench/search-targets/${set}/${name}`
    const { bugs } = (await import(pathToFileURL(resolve(file)).href)) as { bugs: string[] }
    for (const bug of ['', ...bugs]) {
      const title = `${set}/${name} ${bug || 'correct'}`
      if (!words.every((word) => title.includes(word))) continue
      for (const first of firstSeeds) {
        const outcome = runLightcone(file, bug, first, first + seedCount - 1)
        outcomes.push(outcome)
        console.log(`${`${title}, from seed ${first}`.padEnd(80)}${formatOutcome(outcome)}`)
        if (bug === '' && outcome.failedAt !== null) process.exitCode = 1
        if (randomSeedCount === null || bug === '' || /^\d/.test(outcome.failedAt ?? '')) continue
        const random = runSeedsUntilFailure(file, bug, first, randomSeedCount)
        pairs.push({ guided: outcome, random })
        console.log(`${'  with seeds alone'.padEnd(80)}${formatOutcome(random)}`)
      }
    }
  }
  scores.push(formatScore(set, outcomes))
  if (pairs.length > 0)
    scores.push(
      `  median CPU time to the failure in the ${pairs.length} campaigns whose seeds miss the bug: ${formatTimeToFailure(pairs.map(({ guided }) => guided))}, and ${formatTimeToFailure(pairs.map(({ random }) => random))} with more seeds alone`,
    )
}
console.log(['', ...scores].join('\n'))
