// Decides when seeds should spread from a command's first thread to further ones.

/** After this long, V8 has optimized most of a protocol. */
const JIT_WARM_UP_MS = 2_000
/**
 * Further threads must load and compile everything again, which does not pay off for less work than
 * this.
 */
const MIN_PARALLEL_WORK_MS = 3_000
/**
 * Upper limit for a single thread, needed because the number of guided runs that follow
 * the seeds is not known in advance.
 */
const MAX_SINGLE_THREAD_MS = 4_000
/** The lower limit used once several scenarios have run, since any number may follow. */
const MAX_MULTI_SCENARIO_MS = 1_000

/** The work done on the first thread so far. */
interface FirstThreadUsage {
  readonly elapsedMs: number
  /** Estimated time for the scenario's remaining seeds, at the latest task's rate. */
  readonly remainingMs: number
  /** The number of scenarios that have run on it. */
  readonly scenarios: number
}

/**
 * Returns true if several threads would finish sooner. The estimate is discounted during warm-up,
 * when seeds run many times slower.
 */
export function shouldAddThreads({ elapsedMs, remainingMs, scenarios }: FirstThreadUsage): boolean {
  if (elapsedMs > (scenarios > 1 ? MAX_MULTI_SCENARIO_MS : MAX_SINGLE_THREAD_MS)) return true
  return remainingMs * Math.min(1, elapsedMs / JIT_WARM_UP_MS) > MIN_PARALLEL_WORK_MS
}
