// Counts the starts from which an inline test finds each race, beside fast-check's scheduler with the
// CPU time of a pass: npm run bench -- races [--starts N] [--seeds N] [names].

import { execFileSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { races, serviceFaults } from 'lightcone'
import { simulated } from 'lightcone/inline'
import { readCpuSeconds, requirePlantedBug } from './measure.mjs'
import { programs } from './programs.mjs'

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { starts: { type: 'string', default: '10' }, seeds: { type: 'string', default: '100' } },
})
const starts = Number(values.starts)

const printRow = (cells) => process.stdout.write(`| ${cells.join(' | ')} |\n`)
// Each test prints its summary.
console.log = console.warn = console.error = () => {}

function runTest({ hasFailures }, start, body) {
  const first = start * 100_000 + 1
  const seeds = [first, first + Number(values.seeds) - 1]
  const faults = [hasFailures ? serviceFaults() : races()]
  return simulated({ title: 'race', faults, seeds, corpus: false, budget: 0 }, body)
}

/** Returns the number of runs up to the first failure; `null` for a pass. */
async function search(program, start) {
  let runs = 0
  let firstFailure = null
  await runTest(program, start, async (sim) => {
    runs++
    try {
      await program.body(sim, false)
    } catch (error) {
      firstFailure ??= runs
      throw error
    }
  }).catch(requirePlantedBug)
  return firstFailure
}

async function measurePass(program) {
  const before = readCpuSeconds()
  await runTest(program, 0, (sim) => program.body(sim, true))
  return readCpuSeconds() - before
}

function searchWithScheduler(name, cpuSeconds) {
  const script = fileURLToPath(new URL('scheduler.mjs', import.meta.url))
  return Number(execFileSync(process.execPath, [script, name, starts, cpuSeconds]))
}

const columns = ['Program', 'Found', 'Median run', 'CPU time of a pass', '`fc.scheduler`']
printRow(columns)
printRow(columns.map(() => '---'))
for (const name of positionals.length > 0 ? positionals : Object.keys(programs)) {
  const program = programs[name]
  if (!program)
    throw new Error(`Expected one of ${Object.keys(programs).join(', ')}, got '${name}'.`)
  const results = []
  for (let start = 0; start < starts; start++) results.push(await search(program, start))
  const finds = results.filter((runs) => runs !== null).sort((a, b) => a - b)
  const cpuSeconds = await measurePass(program)
  const peer = program.usesSockets ? '–' : searchWithScheduler(name, cpuSeconds)
  printRow([
    `\`${name}\``,
    finds.length,
    finds[finds.length >> 1] ?? '–',
    `${cpuSeconds.toFixed(1)} s`,
    peer,
  ])
}
