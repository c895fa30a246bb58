// Measures the CPU time of the programs in starts/, as a multiple of their time in plain Node.
// Usage: node benchmark.mjs [the folder of another built lightcone]

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'

const LATER_RUNS = 5

const [folder = join(import.meta.dirname, '../../..'), mode, file] = process.argv.slice(2)
const library = resolve(folder)
const importFile = (...parts) => import(pathToFileURL(join(...parts)))

function readCpuSeconds() {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1e6
}

async function measurePlain() {
  process.on('exit', () => console.log(JSON.stringify([readCpuSeconds()])))
  await importFile(file)
}

/** Prints the process's CPU time after each run. */
async function measureSimulated(runs) {
  const { scenario, seconds, simulate } = await importFile(library, 'dist/lightcone.js')
  const { program } = await importFile(library, 'dist/entries/host.js')
  const world = scenario({ title: 'start', nodes: { api: program(file) }, until: seconds(10) })
  const times = []
  for (let seed = 1; seed <= runs; seed++) {
    assert.deepEqual(simulate(world, { seed }).violations, [])
    times.push(readCpuSeconds())
  }
  console.log(JSON.stringify(times))
}

function measureInNewProcess(kind, name) {
  const cwd = mkdtempSync(join(tmpdir(), 'lightcone-start-'))
  try {
    const args = [import.meta.filename, library, kind, join(import.meta.dirname, 'starts', name)]
    const output = execFileSync(process.execPath, args, { cwd, encoding: 'utf8', env: {} })
    return JSON.parse(output.trim().split('\n').at(-1))
  } finally {
    rmSync(cwd, { recursive: true })
  }
}

function compare(name) {
  // The first start also fills the operating system's file cache.
  measureInNewProcess('plain', name)
  const [plain] = measureInNewProcess('plain', name)
  rmSync(join(library, 'node_modules/.cache/lightcone'), { recursive: true, force: true })
  const [cold] = measureInNewProcess('cold', name)
  const times = measureInNewProcess('cached', name)
  const later = (times.at(-1) - times[0]) / LATER_RUNS
  const ratio = (time) => `${(time / plain).toFixed(2)}×`
  console.log(
    `${name}: plain Node ${plain.toFixed(2)} s; cold ${ratio(cold)}, cached ${ratio(times[0])}, a later run ${ratio(later)}`,
  )
}

if (mode === 'plain') await measurePlain()
else if (mode !== undefined) await measureSimulated(mode === 'cold' ? 1 : 1 + LATER_RUNS)
else for (const name of readdirSync(join(import.meta.dirname, 'starts'))) compare(name)
