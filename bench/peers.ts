/**
 * `npm run bench:peers -- [filter words] [--repeats 5]`: compares lightcone with other simulators
 * and checkers on the same work, alternating between them with a fresh process each time.
 */
import { mkdirSync } from 'node:fs'
import { parseArgs } from 'node:util'
import { Unavailable } from './cases/programs.ts'
import { formatNumber, median, ratioOfMedians, showProgress } from './figures.ts'
import { type Comparison, comparisons } from './peers/contests.ts'
import { type Build, buildFolder, measureCpuTime } from './peers/programs.ts'

const { values, positionals } = parseArgs({
  options: { repeats: { type: 'string', default: '5' } },
  allowPositionals: true,
})
const repeats = Number(values.repeats)
const rows = comparisons
  .flatMap((contest) =>
    Object.entries(contest.peers).map(([peer, build]) => ({
      contest,
      build,
      name: `${contest.title} | ${peer}`,
    })),
  )
  .filter(({ name }) => positionals.every((word) => name.includes(word)))
if (rows.length === 0 || !Number.isInteger(repeats) || repeats < 1) {
  console.error(
    `Expected words of a row and a number of repeats, such as: madsim --repeats 3; got: ${process.argv.slice(2).join(' ')}`,
  )
  process.exit(64)
}

mkdirSync(buildFolder, { recursive: true })
console.log('| Work | Peer | lightcone / peer | Seconds |\n|---|---|---|---|')
for (const { contest, build, name } of rows)
  console.log(`| ${name} | ${compareWithPeer(contest, build, name)} |`)

function compareWithPeer(
  { getArgs, count, ours }: Comparison,
  theirs: Build,
  name: string,
): string {
  try {
    showProgress(`building ${name}`)
    const args = getArgs().map(String)
    const own = { program: ours(args), times: [] as number[] }
    const peer = { program: theirs(args), times: [] as number[] }
    for (let repeat = 1; repeat <= repeats; repeat++) {
      showProgress(`${repeat}/${repeats} ${name}`)
      for (const { program, times } of [own, peer]) times.push(measureCpuTime(program, count))
    }
    const { ratio, low, high } = ratioOfMedians(own.times, peer.times)
    return `${ratio.toFixed(2)} (${low.toFixed(2)}–${high.toFixed(2)}) | ${formatNumber(median(own.times))} / ${formatNumber(median(peer.times))}`
  } catch (error) {
    if (error instanceof Unavailable) return `not measured, ${error.message} |`
    throw error
  } finally {
    showProgress('')
  }
}
