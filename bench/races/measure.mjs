export function readCpuSeconds() {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1e6
}

/** Any other error means that the benchmark is broken. */
export function requirePlantedBug(error) {
  if (!error.message.includes('BUG: ')) throw error
}
