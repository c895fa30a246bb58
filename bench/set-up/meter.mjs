import fs from 'node:fs'
import { simulated } from 'lightcone/inline'

const millisecondsPerTick = 10

/** Returns the CPU time in ms of the processes below `pid`, such as database servers. */
function readDescendantsTime(pid) {
  const read = (path) => fs.readFileSync(`/proc/${path}`, 'utf8')
  const children = fs
    .readdirSync(`/proc/${pid}/task`)
    .flatMap((task) => read(`${pid}/task/${task}/children`).match(/\d+/g) ?? [])
  let total = 0
  for (const child of children)
    try {
      // The fields utime, stime, cutime and cstime.
      for (const ticks of read(`${child}/stat`).split(') ')[1].split(' ').slice(11, 15))
        total += ticks * millisecondsPerTick
      total += readDescendantsTime(child)
    } catch {
      // The child has just ended.
    }
  return total
}

/** Returns ms, with and without V8's background threads. Both include the servers. */
function readCpuTime() {
  const { user, system } = process.cpuUsage()
  const threadNanoseconds = Number.parseInt(fs.readFileSync('/proc/thread-self/schedstat'), 10)
  const servers = readDescendantsTime(process.pid)
  return { all: (user + system) / 1_000 + servers, main: threadNanoseconds / 1e6 + servers }
}

/**
 * Calls `simulated`, and writes its CPU time and its work to `RESULT_FILE`. The work is the number
 * of runs, the hash of each seed or of the failure, and the time at which each run's body ended.
 */
export async function measureSimulated(options, body) {
  const work = { runs: 0, endTimes: [], hashes: [], hasFailed: false }
  const before = readCpuTime()
  try {
    const seeds = await simulated({ corpus: false, ...options }, async (sim) => {
      work.runs++
      try {
        await body(sim)
      } finally {
        work.endTimes.push(performance.now())
      }
    })
    work.hashes = seeds.map(({ hash }) => hash)
  } catch (error) {
    if (error.hash === undefined) throw error
    work.hashes = [error.hash]
    work.hasFailed = true
  }
  const after = readCpuTime()
  const seconds = (after.all - before.all) / 1_000
  const mainSeconds = (after.main - before.main) / 1_000
  fs.writeFileSync(process.env.RESULT_FILE, JSON.stringify({ seconds, mainSeconds, work }))
}
