/**
 * `npm run bench -- [filter words] [--repeats 3] [--write]`: measures the rows of README.md, and
 * prints them as a table. Each figure is the median of interleaved repeats, each in a fresh process.
 * A filter word can list alternatives, as in `'Raft|Kafka'`. If `LIGHTCONE_RELEASE` names a
 * built checkout, each figure of lightcone is also measured with that build.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { availableParallelism, cpus, tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { formatTable } from '../scripts/markdown-table.ts'
import { findRelease, parseRepeats, refuse } from './arguments.ts'
import { formatRatio, showProgress } from './figures.ts'
import { MeasuredBuild } from './measured-build.ts'
import { type Row, rows, units } from './rows.ts'

const PAGE = 'bench/README.md'
const RESULTS = /(?<=<!-- results -->\n)[\s\S]*(?=<!-- end of results -->)/

const { values, positionals } = parseArgs({
  options: { repeats: { type: 'string', default: '3' }, write: { type: 'boolean' } },
  allowPositionals: true,
})
const repeats = parseRepeats(values.repeats)
const hasWord = (title: string, word: string) => word.split('|').some((one) => title.includes(one))
const chosen = rows.filter(({ title }) => positionals.every((word) => hasWord(title, word)))
if (chosen.length === 0) refuse(`No row of ${PAGE} has the words: ${positionals.join(' ')}`)
if (values.write && positionals.length > 0)
  refuse('--write replaces all rows by those of one run. Leave out the filter words.')

const releasePath = findRelease()

const folder = mkdtempSync(join(tmpdir(), 'lightcone-bench-'))
const current = new MeasuredBuild('.', join(folder, 'current'))
const release =
  releasePath === undefined ? null : new MeasuredBuild(releasePath, join(folder, 'release'))
try {
  await current.install()
  await release?.install()
  measureFigures()
} finally {
  showProgress('')
  rmSync(folder, { recursive: true })
}

const table = formatTable(
  ['Benchmark', 'Result', ...(release ? ['This build / release'] : [])],
  chosen.map((row) => [
    row.title,
    formatResult(row),
    ...(release
      ? [
          listOwnFigures(row)
            .map((it) => compareBuilds(it, release))
            .join('; '),
        ]
      : []),
  ]),
)
const results = `${describeRun()}\n\n${table}\n`
console.log(results)
if (values.write) writeFileSync(PAGE, readFileSync(PAGE, 'utf8').replace(RESULTS, `\n${results}\n`))

function measureFigures(): void {
  const figures = [...new Set(chosen.flatMap(listFigures))]
  const ownFigures = new Set(chosen.flatMap(listOwnFigures))
  for (let repeat = 0; repeat < repeats; repeat++)
    for (const [index, figure] of figures.entries()) {
      showProgress(`${repeat * figures.length + index + 1}/${repeats * figures.length} ${figure}`)
      current.measure(figure)
      try {
        if (ownFigures.has(figure)) release?.measure(figure)
      } catch {
        // A release may lack what a newer case uses. The case has printed its error.
        release!.unavailable.set(figure, 'failed in the release')
      }
    }
}

function listFigures(row: Row): string[] {
  return 'peer' in row ? [row.figure, row.peer] : listOwnFigures(row)
}

/** Lists the figures that measure lightcone. */
function listOwnFigures(row: Row): string[] {
  return 'against' in row ? [row.figure, row.against] : [row.figure]
}

function formatResult(row: Row): string {
  const [reason] = listFigures(row).flatMap((figure) => current.unavailable.get(figure) ?? [])
  if (reason !== undefined) return reason
  const [measured, base] = listFigures(row).map((figure) => current.samples.get(figure)!)
  return 'unit' in row
    ? formatRatio(measured!.map(units[row.unit]), Array(repeats).fill(1), ` ${row.unit}`)
    : formatRatio(measured!, base!)
}

function compareBuilds(figure: string, base: MeasuredBuild): string {
  return (
    current.unavailable.get(figure) ??
    base.unavailable.get(figure) ??
    formatRatio(current.samples.get(figure)!, base.samples.get(figure)!)
  )
}

function describeRun(): string {
  const builds = `${current.version}${release ? ` beside release ${release.version}` : ''}`
  const date = new Date().toISOString().slice(0, 10)
  const machine = `${availableParallelism()} cores of ${cpus()[0]?.model.trim()}`
  return `Measured in one run on ${date}: lightcone ${builds}, Node ${process.versions.node}, ${machine}, \`--repeats ${repeats}\`.`
}
