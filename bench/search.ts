/**
 * `npm run bench:search -- [filter words] [--seeds 4000] [--strategy random]`: runs `lightcone run`
 * on each planted bug in `bench/search`, and on each correct protocol. It reports the protocols
 * that the search was tuned on separately from the held-out ones. Exits with 1 on a false alarm.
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
    seeds: { type: 'string', default: '100' },
    strategy: { type: 'string', default: 'adversary' },
  },
  allowPositionals: true,
})

function runLightcone(file: string, bug: string): Outcome {
  const { stdout, stderr } = spawnSync(
    process.execPath,
    [
      ...['--import', './bench/search/report-cpu-time.js', 'dist/cli/main.js', 'run', file],
      ...['--seeds', values.seeds, '--strategy', values.strategy],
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
    // `games` is the JSON key for guided runs.
    guidedRuns: report.games,
    cpuSeconds: Number(/^CPU time: (\d+)$/m.exec(stderr)?.[1]) / 1e6,
  }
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
    `${some.filter(({ failedAt }) => failedAt !== null).length} of ${some.length}`
  const times = correct.map(({ cpuSeconds }) => cpuSeconds).sort((a, b) => a - b)
  const median = times[Math.floor(times.length / 2)]
  const cost = median === undefined ? '' : `, median CPU time of a pass ${median.toFixed(1)} s`
  return `${set}: ${countFailures(planted)} bugs found, ${countFailures(correct)} correct protocols failed${cost}`
}

const scores: string[] = []
for (const set of ['tuned', 'held-out']) {
  const outcomes: Outcome[] = []
  for (const name of readdirSync(`bench/search/${set}`).filter((name) => /\.[jt]s$/.test(name))) {
    const file = `bench/search/${set}/${name}`
    const { bugs } = (await import(pathToFileURL(resolve(file)).href)) as { bugs: string[] }
    for (const bug of ['', ...bugs]) {
      const title = `${set}/${name} ${bug || 'correct'}`
      if (!words.every((word) => title.includes(word))) continue
      const outcome = runLightcone(file, bug)
      outcomes.push(outcome)
      console.log(`${title.padEnd(64)}${formatOutcome(outcome)}`)
      if (bug === '' && outcome.failedAt !== null) process.exitCode = 1
    }
  }
  scores.push(formatScore(set, outcomes))
}
console.log(['', ...scores].join('\n'))
