// Detects a loop of promises or ticks that never lets virtual time advance. A continuation is one
// callback of a promise, of `queueMicrotask` or of `process.nextTick`. Counting them, instead of
// measuring real time, gives the same verdict on every machine and under a debugger. The stack traces
// of the last few continuations before the limit locate the loop.

import { captureFrames } from '../../../platform/corpus/caller.ts'
import { formatCount } from '../../../simulator/kernel/number-format.ts'
import {
  deepStackLimit,
  findUserFrames,
  type StackFrame,
} from '../../../simulator/kernel/stack-frames.ts'
import type { NodeEnvironment } from '../../../simulator/node/node-environment.ts'
import { defaultContinuations } from '../../../simulator/simulation/loop/real-code-loops.ts'
import type { SimulatedEnvironment } from '../../../simulator/simulation/loop/simulated-environment.ts'
import { endlessLoopErrorName } from '../../../simulator/trace/violation-text.ts'

/** So many continuations before the limit are sampled, which covers most loops several times. */
const sampledContinuations = 300

/** An event costs as much as many continuations, above all in a recorded run. */
const continuationsPerWakeUp = 10

/** From this many continuations on, a report does not trace them, which would take minutes. */
const tracedContinuationsMax = 10_000

/** Counts the continuations that one node runs at the current virtual time. */
export class ContinuationCounter {
  private readonly environment: SimulatedEnvironment
  private readonly samplingStart: number
  private countedAt = -1
  private count = 0
  /** The distinct stack traces, by their positions; `null` until the limit is near. */
  private samples: Map<string, StackFrame[]> | null = null

  constructor(environment: NodeEnvironment) {
    this.environment = environment as SimulatedEnvironment
    this.samplingStart = this.environment.loops.continuationsMax - sampledContinuations
  }

  /** Whether the running code is in a loop that is too long to capture its stack traces. */
  get isInLongLoop(): boolean {
    return this.count > tracedContinuationsMax && this.countedAt === this.environment.now
  }

  /** Counts a continuation. Returns the error that fails the run if it exceeds the limit. */
  add(): Error | null {
    this.resetIfTimeAdvanced()
    return ++this.count > this.samplingStart ? this.checkLimit() : null
  }

  /** Counts a wait that ends in another event at the same time, such as `sim.sleep(0)`. */
  addWakeUp(): void {
    this.resetIfTimeAdvanced()
    this.count += continuationsPerWakeUp
  }

  /** Called where the node's code awaits, or schedules a continuation. */
  sampleStack(): void {
    if (this.samples !== null) addSample(this.samples)
  }

  private checkLimit(): Error | null {
    const { loops } = this.environment
    this.samples ??= new Map()
    const { samples } = this
    if (this.count <= loops.continuationsMax) return null
    loops.hasEndlessLoop = true
    this.reset()
    return createLoopError(locateLoop([...samples.values()]))
  }

  private resetIfTimeAdvanced(): void {
    const { now } = this.environment
    if (now === this.countedAt) return
    this.countedAt = now
    this.reset()
  }

  private reset(): void {
    this.count = 0
    this.samples = null
  }
}

function addSample(samples: Map<string, StackFrame[]>): void {
  const sites = captureFrames(deepStackLimit, addSample)
  const positions = sites.map((site) => site.getPosition()).join()
  // Formatting costs far more, because it applies source maps.
  if (samples.has(positions)) return
  // The formatter of vitest omits `async`, so the running frames are counted. They come first.
  const runningCount = captureUserFrames(sites.filter((site) => !site.isAsync()).length).length
  const frames = captureUserFrames(sites.length)
  samples.set(
    positions,
    frames.map((frame, index) => ({ ...frame, isAsync: index >= runningCount })),
  )
}

/** Returns the user's frames among the first `limit` callers of `addSample`. */
function captureUserFrames(limit: number): StackFrame[] {
  const { stackTraceLimit } = Error
  const error = new Error()
  Error.stackTraceLimit = limit
  Error.captureStackTrace(error, addSample)
  Error.stackTraceLimit = stackTraceLimit
  return findUserFrames(error.stack)
}

const isOwn = ({ path }: StackFrame) => !path.includes('/node_modules/')

/**
 * Returns the stack of a loop, given those of its iterations. The loop is in a function that runs,
 * and that no other running function calls. The user's own code takes precedence over packages.
 * The result does not depend on where in an iteration the samples begin.
 */
function locateLoop(samples: readonly StackFrame[][]): StackFrame[] {
  const hasOwnCode = samples.flat().some((frame) => isOwn(frame) && !frame.isAsync)
  const isRunning = (frame: StackFrame) => !frame.isAsync && (isOwn(frame) || !hasOwnCode)
  const callees = samples.flatMap((frames) => frames.filter(isRunning).slice(0, -1))
  const isCallee = ({ path, line, functionName }: StackFrame) =>
    callees.some(
      (callee) =>
        callee.path === path &&
        (callee.line === line || (functionName !== '' && callee.functionName === functionName)),
    )
  const stacks = samples
    .filter((frames) => frames.some(isRunning))
    .map((frames) => frames.slice(frames.findLastIndex(isRunning)))
  const outermost = stacks.filter(([frame]) => !isCallee(frame!))
  // In a recursion, every function is a callee.
  const candidates = outermost.length > 0 ? outermost : stacks
  return candidates.sort((a, b) => compareFrames(a[0]!, b[0]!) || b.length - a.length)[0] ?? []
}

function compareFrames(a: StackFrame, b: StackFrame): number {
  if (a.path !== b.path) return a.path < b.path ? -1 : 1
  return a.line - b.line || a.column - b.column
}

/** If a package runs the loop, or calls its function, adds the user's line that awaits the package. */
function formatLoopLocation(frames: readonly StackFrame[]): string {
  const [loop, ...callers] = frames
  if (loop === undefined) return ''
  const caller = frames.slice(0, 2).every(isOwn) ? undefined : callers.find(isOwn)
  return ` at ${loop.location}${caller === undefined ? '' : `, called from ${caller.location},`}`
}

function createLoopError(frames: readonly StackFrame[]): Error {
  const where = formatLoopLocation(frames)
  const error = new Error(
    `A loop${where} never lets time advance. Make it end, or wait for a timer in it. If its work is finite, raise the option continuations, the limit on promise callbacks and ticks at one instant (by default ${formatCount(defaultContinuations)}).`,
  )
  error.name = endlessLoopErrorName
  error.stack = [`${error.name}: ${error.message}`, ...frames.map(({ text }) => text)].join('\n')
  return error
}
