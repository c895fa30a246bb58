/**
 * `npm run bench:programs -- [tcp udp http fetch]`: measures the CPU time of Node.js programs under
 * chaos, using the built package.
 */
import { chaos, cluster, ms, type Scenario, scenario, seconds, simulate } from 'lightcone'
import { program } from 'lightcone/host'

const requested = process.argv.slice(2)

/** The median of five rounds over the same seeds, after one warm-up round. */
function measureCpuTime(
  benchScenario: Scenario,
  seeds: number,
): { readonly micros: number; readonly events: number } {
  const rounds = Array.from({ length: 6 }, () => {
    const before = process.cpuUsage()
    let events = 0
    for (let seed = 1; seed <= seeds; seed++) {
      const run = simulate(benchScenario, { seed })
      if (run.verdict !== 'passed') throw new Error(`Seed ${seed}: ${run.violations[0]?.message}`)
      events += run.events
    }
    const { user, system } = process.cpuUsage(before)
    return { micros: user + system, events }
  })
  return rounds.slice(1).sort((a, b) => a.micros - b.micros)[2]!
}

for (const title of requested.length > 0 ? requested : ['tcp', 'udp', 'http', 'fetch']) {
  const nodes = cluster(3, program(`./programs/${title}-peer.js`, { args: ['n1', 'n2', 'n3'] }))
  const { micros, events } = measureCpuTime(
    scenario({ title, nodes, faults: [chaos({ every: ms(500) })], until: seconds(10) }),
    { udp: 3, fetch: 15 }[title] ?? 40,
  )
  const reset = measureCpuTime(scenario({ title, nodes, until: 1 }), 300).micros / 300_000
  console.log(
    `${title.padEnd(5)} ${Math.round((events / micros) * 1_000)},000 events a second; ${reset.toFixed(2)} ms to start three nodes`,
  )
}
