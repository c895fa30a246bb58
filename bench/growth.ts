/**
 * `npm run bench -- growth [case…]`: runs every protocol and system at 1 and 10 times a length,
 * with a state that grows, and prints the warm CPU time and the retained memory of both. Linear is
 * about 10. Each case runs in its own process, on the built package.
 */
import { spawnSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { growthCases } from './growth/cases.ts'
import type { Sample } from './growth/measure.ts'

/** A ratio of times above this, for ten times the events, is marked. */
const ratioMax = 15
const timeoutSeconds = 120

const requested = process.argv.slice(2)
const unknown = requested.find((name) => !Object.hasOwn(growthCases, name))
if (unknown !== undefined)
  throw new Error(`Expected one of ${Object.keys(growthCases).join(', ')}, got '${unknown}'.`)

console.log('| Case | Events, 1× | 10× | ms, 1× | 10× | Ratio | MB, 1× | 10× |')
console.log('|---|---|---|---|---|---|---|---|')
for (const name of requested.length > 0 ? requested : Object.keys(growthCases)) {
  const script = fileURLToPath(new URL('./growth/measure.ts', import.meta.url))
  const { status, signal, stdout } = spawnSync(process.execPath, ['--expose-gc', script, name], {
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
    timeout: timeoutSeconds * 1_000,
  })
  if (status !== 0) {
    console.log(`| ${name} | ${signal === 'SIGTERM' ? `over ${timeoutSeconds} s` : 'failed'} |`)
    process.exitCode = 1
    continue
  }
  const [short, long] = JSON.parse(stdout) as [Sample, Sample]
  // Normalized, because a run ten times as long does not have exactly ten times the events.
  const ratio = (10 * (long.milliseconds / long.events)) / (short.milliseconds / short.events)
  const cells = [
    name,
    short.events,
    long.events,
    short.milliseconds.toFixed(0),
    long.milliseconds.toFixed(0),
    ratio > ratioMax ? `**${ratio.toFixed(0)}**` : ratio.toFixed(0),
    short.megabytes.toFixed(1),
    long.megabytes.toFixed(1),
  ]
  console.log(`| ${cells.join(' | ')} |`)
}
