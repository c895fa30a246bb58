// The first setup file of the projects in `jobs.test.ts`. It keeps real functions for use inside runs.

import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import os from 'node:os'
import { onTestFinished } from 'vitest'

const { existsSync } = fs
const { pid, env } = process
const kill = process.kill.bind(process)

export const isJob = Symbol.for('lightcone.jobChannel') in globalThis
const hasJobs = env.LIGHTCONE_JOBS !== '1'

os.availableParallelism = () => 3
syncBuiltinESMExports()

let skippedMs = 0
const readClock = performance.now.bind(performance)
performance.now = () => readClock() + skippedMs

let lostJobs = 0
const writeError = process.stderr.write.bind(process.stderr)
process.stderr.write = (text, ...rest) => {
  if (text.includes('goes on without')) lostJobs++
  return writeError(text, ...rest)
}

export function skipStartDelay() {
  skippedMs += 3_000
}

export function log(event, subject = pid) {
  fs.appendFileSync('log/events', `${subject} ${isJob ? 'job' : 'first'}: ${event}\n`)
}

export function signalSelf(signal) {
  kill(pid, signal)
}

/**
 * Returns a function for a test body to call, which returns how often its process has done so. It
 * slows the first process until a job has joined or is lost, so that this happens on any machine.
 */
export function createPacer(name) {
  const lostBefore = lostJobs
  let calls = 0
  return () => {
    calls++
    // Within a run, only such a hook may write files.
    onTestFinished(() => {
      if (!isJob || existsSync(`log/${name}`)) return
      log(`joined ${name}`)
      fs.writeFileSync(`log/${name}`, '')
    })
    if (isJob || !hasJobs || lostJobs > lostBefore) return calls
    if (calls === 4) skipStartDelay()
    const delayMs = existsSync(`log/${name}`) ? 10 : 10 * calls
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, delayMs)
    return calls
  }
}

log(`loaded as ${env.VITEST_POOL_ID}`)
