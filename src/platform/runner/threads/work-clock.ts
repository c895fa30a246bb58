// Measures time limits in work. The real clock also advances while the process is suspended, or
// waits for a core, and so would let the machine decide a verdict.

const SAMPLE_INTERVAL_MS = 250
/** A sample counts at least this much, so that a limit is also reached by code that is blocked. */
const SAMPLE_MIN_MS = SAMPLE_INTERVAL_MS / 10
/** With less CPU time in a sample, all threads are taken to be blocked, and so share no core. */
const IDLE_CPU_MS = SAMPLE_INTERVAL_MS / 100

/**
 * Returns the work of one thread during a sample: its share of the process's CPU time. That includes
 * V8's own threads, so at most the elapsed time counts.
 */
export function measureWork(cpuMs: number, elapsedMs: number, busyThreads: number): number {
  const sharers = cpuMs < IDLE_CPU_MS ? 1 : Math.max(1, busyThreads)
  return Math.min(elapsedMs, Math.max(SAMPLE_MIN_MS, cpuMs) / sharers)
}

/**
 * Calls `onSample` at intervals, with the work since its last call in ms. Returns a function that
 * stops that.
 */
export function sampleWork(
  onSample: (workMs: number) => void,
  countBusyThreads = (): number => 1,
): () => void {
  let previous = readClocks()
  const timer = setInterval(() => {
    const { cpuMs, realMs } = previous
    previous = readClocks()
    onSample(measureWork(previous.cpuMs - cpuMs, previous.realMs - realMs, countBusyThreads()))
  }, SAMPLE_INTERVAL_MS)
  return () => clearInterval(timer)
}

/** Calls `onEnd` after so much work. Returns a function that cancels that. */
export function startWorkTimer(onEnd: () => void, limitMs: number): () => void {
  let totalMs = 0
  const stop = sampleWork((workMs) => {
    totalMs += workMs
    if (totalMs < limitMs) return
    stop()
    onEnd()
  })
  return stop
}

function readClocks(): { readonly cpuMs: number; readonly realMs: number } {
  const { user, system } = process.cpuUsage()
  return { cpuMs: (user + system) / 1000, realMs: performance.now() }
}
