export const gibibyte = 1_073_741_824

/** The home folder of programs, which is also their default working directory. */
export const home = '/data'

export const execPath = '/usr/bin/node'

/** The size and load that `node:os` reports to programs and async nodes: one idle core. */
export const machine = {
  loadavg: () => [0, 0, 0],
  totalmem: () => 8 * gibibyte,
  freemem: () => 4 * gibibyte,
  availableParallelism: () => 1,
  cpus: (idle = 0) => [
    { model: 'simulated', speed: 3_000, times: { user: 0, nice: 0, sys: 0, idle, irq: 0 } },
  ],
}

/** Virtual time that a thread pool task takes, in µs. */
export const THREAD_POOL_LATENCY = 100
