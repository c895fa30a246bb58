// Searches with a suite as `toUphold()` does, from several first seeds. Each search is made with
// contested runs, and without them but with all the guided and rough runs that they replace.
import { parseArgs } from 'node:util'
import type { Scenario } from '../src/engine.ts'
import { listSeeds, runCampaign } from '../src/search/campaign/campaign.ts'
import { formatRunName } from '../src/search/runs/run-name.ts'

const startDistance = 100_000
const warmUpSeeds = 500

function removeContestedRuns(suite: Scenario): Scenario {
  const variable = suite.variable!
  const rough = { ...variable.rough!, contested: undefined }
  const copy = { ...suite, variable: { ...variable, rough } }
  copy.variable.original = copy
  return copy
}

/** Returns the name of the first failing run, or `null`; and the CPU seconds. */
function search(suite: Scenario, first: number): { found: string | null; seconds: number } {
  const before = process.cpuUsage()
  const { failures } = runCampaign(suite, {
    seeds: listSeeds(first, first + suite.seeds! - 1),
    firstGuidedRun: first,
    failuresMax: 1,
  })
  const { user, system } = process.cpuUsage(before)
  const seed = failures[0]?.runs[0]?.plan.seed
  return { found: seed === undefined ? null : formatRunName(seed), seconds: (user + system) / 1e6 }
}

/** Prints the failures and the CPU time of each suite that the arguments select. */
export function compareContestedRuns(
  suites: readonly (readonly [name: string, suite: Scenario])[],
): void {
  const { values, positionals } = parseArgs({
    options: { starts: { type: 'string', default: '10' }, only: { type: 'string' } },
    allowPositionals: true,
  })
  const starts = Array.from(
    { length: Number(values.starts) },
    (_, index) => 1 + index * startDistance,
  )
  const pattern = new RegExp(positionals.join(' '))

  for (const [name, suite] of suites) {
    if (!pattern.test(name)) continue
    const sides = Object.entries({ with: suite, without: removeContestedRuns(suite) })
      .filter(([side]) => (values.only ?? side) === side)
      .map(([side, scenario]) => ({ side, scenario, failures: [] as string[], seconds: 0 }))
    // Otherwise the first search would pay for compiling the code of both.
    search({ ...suite, seeds: warmUpSeeds }, 1)
    for (const first of starts)
      for (const side of sides) {
        const { found, seconds } = search(side.scenario, first)
        if (found !== null) side.failures.push(found)
        side.seconds += seconds
      }
    for (const { side, failures, seconds } of sides)
      console.log(
        `${name}, ${side} contested runs: ${failures.length} of ${starts.length} fail, ${(seconds / starts.length).toFixed(1)} CPU s each (${failures.join(', ')})`,
      )
  }
}
