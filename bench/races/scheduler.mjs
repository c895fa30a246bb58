// Searches one program with fast-check's scheduler, and prints from how many starts it finds the bug.
// Requests, replies and timers are scheduled tasks, and up to two calls fail if the program allows
// that. It replaces globals, and so has its own process.

import * as fc from 'fast-check'
import { readCpuSeconds, requirePlantedBug } from './measure.mjs'
import { programs } from './programs.mjs'

const [name, starts, cpuSeconds] = process.argv.slice(2)
const { body, hasFailures } = programs[name]
const runsPerCheck = 10

function scheduleTimers(scheduler) {
  let now = 0
  Date.now = () => now
  globalThis.setTimeout = async (callback, delay) => {
    const dueAt = now + delay
    await scheduler.schedule(Promise.resolve())
    now = Math.max(now, dueAt)
    callback()
  }
}

function run(scheduler, failingSteps) {
  scheduleTimers(scheduler)
  let step = 0
  async function transfer() {
    await scheduler.schedule(Promise.resolve())
    if (failingSteps.includes(step++)) throw new Error('The connection was reset.')
  }
  const wrapMethod =
    (target, key) =>
    async (...args) => {
      await transfer()
      const result = await target[key](...args)
      await transfer()
      return result
    }
  const sim = { fake: (_name, target) => new Proxy(target, { get: wrapMethod }), endFaults() {} }
  return scheduler.waitFor(body(sim, false))
}

const failingSteps = fc.noBias(fc.array(fc.nat(31), { maxLength: hasFailures ? 2 : 0 }))
const property = fc.property(fc.scheduler(), failingSteps, run)

async function findsBug(firstSeed) {
  const end = readCpuSeconds() + Number(cpuSeconds)
  for (let seed = firstSeed; readCpuSeconds() < end; seed++) {
    try {
      await fc.assert(property, { seed, numRuns: runsPerCheck, endOnFailure: true })
    } catch ({ cause }) {
      requirePlantedBug(cause)
      return true
    }
  }
  return false
}

let found = 0
for (let start = 0; start < Number(starts); start++)
  if (await findsBug(start * 100_000 + 1)) found++
console.log(found)
