import { getHeapStatistics } from 'node:v8'
import { type Micros, ms } from '../../../simulator/kernel/time.ts'
import type { NodeEnvironment } from '../../../simulator/node/node-environment.ts'
import type { SimulatedEnvironment } from '../../../simulator/simulation/loop/simulated-environment.ts'
import { loopIterationTime } from '../timer-rules.ts'

/** A throttled iteration takes this fraction of the time since the throttling began. */
const slowdownDivisor = 1_000
const iterationTimeMax = ms(10)

/** A loop is long from this many iterations on, and the heap is inspected at that interval. */
const longLoopIterations = 5_000
/**
 * A run is abandoned when this fraction of the heap's limit is in use, and its loop has added that
 * one. The limit includes the young generation, so Node.js gives up well before it.
 */
const fullHeap = { used: 0.6, added: 0.25 }

/**
 * Decides how long an iteration of a `setImmediate` loop takes. At full speed, a loop that polls for
 * a minute would need three million events, and often a chain of as many promises.
 */
export class IterationClock {
  private readonly environment: SimulatedEnvironment
  private readonly fullSpeedTime: Micros
  private iterations = 0
  /** The least that was in use during the current loop, in bytes. */
  private heapUsedMin = Infinity
  private loopStart: Micros = 0
  private nextIteration: Micros = -Infinity

  constructor(environment: NodeEnvironment) {
    this.environment = environment as SimulatedEnvironment
    this.fullSpeedTime = this.environment.loops.throttleAfter * loopIterationTime
  }

  /** Returns the time from `now` to the next iteration, in µs. */
  getDelay(now: Micros): Micros {
    if (now > this.nextIteration) {
      this.loopStart = now
      this.iterations = 0
      this.heapUsedMin = Infinity
    }
    const excess = Math.max(0, now - this.loopStart - this.fullSpeedTime)
    const delay = Math.min(
      loopIterationTime + Math.floor(excess / slowdownDivisor),
      iterationTimeMax,
    )
    this.nextIteration = now + delay
    if (++this.iterations >= longLoopIterations) this.watchLongLoop(delay)
    return delay
  }

  private watchLongLoop(delay: Micros): void {
    const { iterations } = this
    const { loops, now } = this.environment
    loops.latest = { iterations, dueAt: now + delay }
    if (loops.throttleAfter < Infinity || iterations % longLoopIterations !== 0) return
    const { used_heap_size: used, heap_size_limit: limit } = getHeapStatistics()
    this.heapUsedMin = Math.min(this.heapUsedMin, used)
    if (used > fullHeap.used * limit && used - this.heapUsedMin > fullHeap.added * limit)
      loops.abandonRun()
  }
}
