// Measures the CPU time of a one-row commit in a program, at two sizes of the database.

import { fileURLToPath } from 'node:url'
import { program } from '../../../dist/entries/host.js'
import { Simulation, scenario, seconds } from '../../../dist/lightcone.js'
import './build.mjs'
import { betterSqlite3 } from './drivers.mjs'

const COMMITS_PER_SECOND = 30
const ROUNDS = 9
const file = fileURLToPath(new URL('commits.cjs', import.meta.url))
const modules = { 'better-sqlite3': `${betterSqlite3}/lib/index.js` }

/** Returns the median time of a commit, in µs. */
function measure(mode, megabytes) {
  const args = [mode, megabytes, COMMITS_PER_SECOND].map(String)
  const nodes = { app: program(file, { args, modules }) }
  const run = new Simulation(scenario({ title: 'commits', nodes, until: seconds(60) }), { seed: 1 })
  run.runUntil(seconds(1.9))
  const times = Array.from({ length: ROUNDS }, (_, round) => {
    const start = process.cpuUsage()
    run.runUntil(seconds(round + 2.9))
    const { user, system } = process.cpuUsage(start)
    return (user + system) / COMMITS_PER_SECOND
  })
  return times.sort((a, b) => a - b)[ROUNDS >> 1]
}

for (const mode of ['wal', 'delete', 'truncate']) {
  measure(mode, 1)
  const [small, large] = [1, 10].map((megabytes) => Math.round(measure(mode, megabytes)))
  console.log(`${mode}: ${small} µs at 1 MB, ${large} µs at 10 MB, ${(large / small).toFixed(1)}×`)
}
