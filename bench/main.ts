/**
 * `npm run bench -- [filter words] [--repeats 5] [--json file]`: measures lightcone's performance,
 * mostly as ratios of two figures from the same invocation. Each figure is the median of
 * interleaved repeats, each in a fresh process.
 */
import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { rolldown } from 'rolldown'
import { formatNumber, median, ratioOfMedians, showProgress } from './figures.ts'
import { type Row, rows } from './rows.ts'

const { values, positionals } = parseArgs({
  options: { repeats: { type: 'string', default: '5' }, json: { type: 'string' } },
  allowPositionals: true,
})
const repeats = Number(values.repeats)
const chosen = rows.filter(({ title }) => positionals.every((word) => title.includes(word)))
const measured = [
  ...new Set(
    chosen.flatMap(({ figure, against }) =>
      typeof against === 'string' ? [figure, against] : [figure],
    ),
  ),
]

const folder = mkdtempSync(join(tmpdir(), 'lightcone-bench-'))
const unavailable = new Map<string, string>()
const samples = new Map<string, number[]>(measured.map((figure) => [figure, []]))
try {
  const program = join(folder, 'measure.mjs')
  const build = await rolldown({ input: resolve('bench/measure.ts'), platform: 'node' })
  await build.write({ file: program, format: 'esm' })
  await build.close()
  for (let repeat = 0; repeat < repeats; repeat++)
    for (const [index, figure] of measured.entries()) {
      showProgress(`${repeat * measured.length + index + 1}/${repeats * measured.length} ${figure}`)
      const printed = execFileSync(
        process.execPath,
        ['--expose-gc', program, ...figure.split(' ')],
        {
          encoding: 'utf8',
        },
      )
      if (printed.startsWith('unavailable')) unavailable.set(figure, printed.trim())
      else samples.get(figure)!.push(Number(printed))
    }
} finally {
  showProgress('')
  rmSync(folder, { recursive: true })
}

const unavailableReason = ({ figure, against }: Row) =>
  unavailable.get(figure) ?? unavailable.get(String(against))
const results = chosen
  .filter((row) => unavailableReason(row) === undefined)
  .map((row) => {
    const measure = { ...row, ...computeRatio(row) }
    return { ...measure, isMet: measure.ratio <= row.atMost }
  })
const width = Math.max(...chosen.map(({ title }) => title.length))
console.log(`${'what'.padEnd(width)}  ${'measured'.padStart(8)}  spread         target     figures`)
for (const { title, ratio, low, high, atMost, isMet, figure, against } of results) {
  const spread = `${formatNumber(low)}–${formatNumber(high)}`
  const medians = [figure, String(against)].flatMap(formatMedian)
  console.log(
    `${title.padEnd(width)}  ${formatNumber(ratio).padStart(8)}  ${spread.padEnd(13)}  ≤ ${formatNumber(atMost).padEnd(6)} ${isMet ? ' ' : '✗'} ${medians.join(' / ')}`,
  )
}
for (const row of chosen) {
  const reason = unavailableReason(row)
  if (reason !== undefined) console.log(`${row.title.padEnd(width)}  NOT MEASURED, ${reason}`)
}
if (values.json) writeFileSync(values.json, `${JSON.stringify({ repeats, results }, null, 2)}\n`)

function computeRatio({ figure, against }: Row) {
  const measured = samples.get(figure)!
  return ratioOfMedians(
    measured,
    typeof against === 'string' ? samples.get(against)! : measured.map(() => against),
  )
}

function formatMedian(name: string): string[] {
  const measured = samples.get(name)
  return measured === undefined ? [] : [formatNumber(median(measured))]
}
