/**
 * `npm run bench -- bugs [filter words] [--repeats 3] [--seeds 10000] [--strategies random,adversary]
 * [--shrink 30s] [--json file] [--markdown file]`: measures how soon each strategy finds each
 * planted bug, in its own scenario and under chaos, and how far the failing plan shrinks. Ctrl-C
 * stops early and prints the results so far.
 */
import { writeFileSync } from 'node:fs'
import { parseArgs } from 'node:util'
import { Worker } from 'node:worker_threads'
import { ProgressLine } from '../src/front-ends/cli/output/progress-line.ts'
import { parseStrategy, strategyNames } from '../src/search/guided/strategy-names.ts'
import { parseTime } from '../src/simulator/kernel/time.ts'
import type { Row, ShrunkPlan } from './bugs/row.ts'
import { formatMarkdown, formatRow, formatShrunkPlan, formatSummary } from './bugs/scoreboard.ts'
import type { Work, WorkerMessage } from './bugs/scoring.ts'

const { values, positionals } = parseArgs({
  options: {
    repeats: { type: 'string', default: '3' },
    seeds: { type: 'string', default: '10000' },
    strategies: { type: 'string', default: strategyNames.join(',') },
    shrink: { type: 'string', default: '30s' },
    json: { type: 'string' },
    markdown: { type: 'string' },
  },
  allowPositionals: true,
})
const stop = new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT)
const work: Work = {
  words: positionals,
  strategies: values.strategies.split(',').map(parseStrategy),
  repeats: Number(values.repeats),
  seeds: Number(values.seeds),
  shrinkFor: parseTime(values.shrink) / 1_000,
  stop,
}
const rows: Row[] = []
const shrunk: ShrunkPlan[] = []
const line = new ProgressLine()
process.once('SIGINT', () => Atomics.store(new Int32Array(stop), 0, 1))
const worker = new Worker(new URL('./bugs/scoring.ts', import.meta.url), {
  name: 'sources',
  workerData: work,
})
worker.on('message', (message: WorkerMessage) => {
  if ('doing' in message) {
    line.show(() => message.doing)
    return
  }
  line.clear()
  if ('row' in message) {
    rows.push(message.row)
    console.log(formatRow(message.row))
  } else {
    shrunk.push(message.shrunk)
    console.log(formatShrunkPlan(message.shrunk))
  }
})
worker.on('exit', () => {
  line.clear()
  console.log(['', ...formatSummary(rows, shrunk, work.seeds)].join('\n'))
  if (values.json)
    writeFileSync(
      values.json,
      `${JSON.stringify({ repeats: work.repeats, seeds: work.seeds, rows, shrunk }, null, 2)}\n`,
    )
  if (values.markdown) writeFileSync(values.markdown, formatMarkdown(rows, shrunk, work))
})
