/**
 * Measures nanoseconds per unit of work. `work` returns the number of units it did. It is warmed up
 * for `warmUp` ms and then timed for 200 ms longer than that. Uses the CPU time of all the
 * process's threads, because wall-clock time on a shared machine reflects other load.
 */
export function nanosecondsPer(work: () => number, warmUp = 300): number {
  const run = (milliseconds: number) => {
    const begin = process.cpuUsage()
    let units = 0
    let elapsed = 0
    do {
      units += work()
      const { user, system } = process.cpuUsage(begin)
      elapsed = (user + system) * 1e3
    } while (elapsed < milliseconds * 1e6)
    return elapsed / units
  }
  run(warmUp)
  return run(warmUp + 200)
}
