// Compares one inline test in one process and in two: npm run bench -- jobs [--seeds N] [--orders N].
// It needs Linux, PostgreSQL, Redis and two idle cores.

import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { parseArgs } from 'node:util'

const { values: size } = parseArgs({
  options: { seeds: { type: 'string', default: '100' }, orders: { type: 'string', default: '8' } },
})

const memorySampleIntervalMs = 2_000

function createProject() {
  const folder = fs.mkdtempSync(join(tmpdir(), 'lightcone-bench-'))
  const link = (name, target) => fs.symlinkSync(resolve(target), join(folder, 'node_modules', name))
  fs.mkdirSync(join(folder, 'node_modules'))
  link('lightcone', '.')
  link('vitest', 'node_modules/vitest')
  for (const name of ['express', 'ioredis', 'pg'])
    link(name, `test/environments/servers/node_modules/${name}`)
  fs.copyFileSync('test/environments/servers/shop.mjs', join(folder, 'shop.test.mjs'))
  fs.writeFileSync(
    join(folder, 'vitest.config.mjs'),
    `export default {
      test: { setupFiles: ['lightcone/hermetic'], server: { deps: { external: [/dist/] } } },
    }`,
  )
  return folder
}

/** Sums the proportional set sizes of a process and its descendants, so shared pages count once. */
function readMegabytes(pid) {
  const read = (name) => fs.readFileSync(`/proc/${pid}/${name}`, 'utf8')
  try {
    const children = fs
      .readdirSync(`/proc/${pid}/task`)
      .flatMap((task) => read(`task/${task}/children`).match(/\d+/g) ?? [])
    const own = Number(/^Pss: +(\d+)/m.exec(read('smaps_rollup'))[1]) / 1_024
    return children.reduce((sum, child) => sum + readMegabytes(child), own)
  } catch {
    // It has just ended.
    return 0
  }
}

async function measure(folder, jobs) {
  const file = join(folder, `result-${jobs}.json`)
  const env = { SEEDS: size.seeds, ORDERS: size.orders, RESULT_FILE: file, LIGHTCONE_JOBS: jobs }
  const startedAt = performance.now()
  const vitest = spawn(process.execPath, ['node_modules/vitest/vitest.mjs', 'run'], {
    cwd: folder,
    env: { ...process.env, ...env },
    stdio: 'inherit',
  })
  let megabytes = 0
  const sampler = setInterval(() => {
    megabytes = Math.max(megabytes, readMegabytes(vitest.pid))
  }, memorySampleIntervalMs)
  const [code] = await once(vitest, 'exit')
  const seconds = (performance.now() - startedAt) / 1_000
  clearInterval(sampler)
  assert.equal(code, 0, 'The test has failed.')
  const { localRuns, ...result } = JSON.parse(fs.readFileSync(file, 'utf8'))
  console.log(
    `jobs: ${jobs}: ${seconds.toFixed(1)} s, ${localRuns} runs in the first process, peak memory ${megabytes.toFixed(0)} MB`,
  )
  return { seconds, result }
}

const folder = createProject()
try {
  const one = await measure(folder, 1)
  const two = await measure(folder, 2)
  assert.deepEqual(two.result, one.result)
  const ratio = two.seconds / one.seconds
  // Amdahl's law, with all time beyond one half taken as serial.
  const serial = Math.max(0, 2 * ratio - 1)
  console.log(`The results are equal. Ratio of wall times: ${ratio.toFixed(2)}.`)
  console.log(`Calculated for eight cores: ${(serial + (1 - serial) / 8).toFixed(2)}.`)
} finally {
  fs.rmSync(folder, { recursive: true })
}
