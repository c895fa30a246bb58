// An emulated Node.js process runs only during a turn: one event of its node. A turn installs the
// process's patched globals, runs the event's callbacks, restores the globals, flushes buffered
// output and arms one node timer for the earliest scheduled task. Code takes no virtual time,
// except for synchronous calls that block. The process exits when no ref'd handle remains.

import type { EventEmitter } from 'node:events'
import { activeSample } from '../../platform/progress/event-sample.ts'
import { UsageError } from '../../simulator/kernel/errors.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { NodeInstance } from '../../simulator/node/instance/node-instance.ts'
import type { RuntimeEffect } from '../../simulator/node/runtime-fault-kinds.ts'
import type { LocalOperation } from '../../simulator/simulation/calls/local-calls.ts'
import { trapHints } from '../../simulator/simulation/determinism-guard.ts'
import type { Boundary } from '../shared/fakes/boundary.ts'
import { ContinuationCounter } from '../shared/loop/continuation-counter.ts'
import { startLocalWork } from '../shared/loop/local-work.ts'
import { TimerClock } from '../shared/loop/timer-clock.ts'
import { WakeUps } from '../shared/loop/wake-ups.ts'
import { programHooks } from '../shared/program-hooks.ts'
import {
  describeThrown,
  isAssertionError,
  notePossibleExit,
  noteSwallowedError,
} from '../shared/swallowed-errors.ts'
import { createCodedError } from '../shared/system-error.ts'
import { captureCallSites, describeCaller } from './describe/call-sites.ts'
import { findDescriber, type ProgramDescriber } from './describe/program-describer.ts'
import { EmulationGaps } from './emulation-gaps.ts'
import type { LaunchConfig } from './launch.ts'
import type { SourceFile } from './loader/project-image.ts'
import { type JobOwner, Jobs, nextTick } from './loop/jobs.ts'
import { LateWakeUps } from './loop/late-wake-ups.ts'
import type { EmulatedPromise } from './loop/promise.ts'
import { type Task, TaskQueue } from './loop/task-queue.ts'
import { ProgramFunction } from './realm/function-constructor.ts'
import { SharedObjectPatches } from './realm/patches.ts'
import { formatProgramStack, restoreRealPaths } from './realm/stacks.ts'

/** How a process ended. Neither listeners nor a supervisor may handle a `refusal` or a `loop`. */
type ExitReason =
  | { readonly by: 'exit'; readonly code: number }
  | { readonly by: 'signal'; readonly signal: string }
  | { readonly by: 'fault' }
  | { readonly by: 'error' | 'refusal' | 'loop'; readonly error: unknown }

/** What built-in modules need of a process's module loader, which depends on them. */
interface LoadedModules {
  readonly main: object | null
  createRequire(filename: string): unknown
  importLater(from: SourceFile, specifier: unknown): EmulatedPromise
}

/**
 * Thrown to unwind the stack of a process that has exited. If the program catches it, every further
 * runtime call throws it again.
 */
const processEndedError = new Error('The process has ended.')

/**
 * Code takes no virtual time, so a program that reads the clock this often in one event is
 * busy-waiting forever.
 */
const MAX_CLOCK_READS_PER_TURN = 1_000_000

let running: EmulatedProcess | null = null

/** The real globals, saved for the duration of a turn. */
const savedGlobals = { nextTick: process.nextTick, prepareStackTrace: Error.prepareStackTrace }

// A program's code is compiled to use its own globals, but a debugger's expressions are not.
trapHints.push(
  () =>
    running &&
    "In a debugger, a program's globals are in $global, as in $global.Date.now() and $global.process.env.",
)

export const formatStack = (error: Error, sites: NodeJS.CallSite[]): string =>
  formatProgramStack(running!.launch.image, error, sites)

/**
 * Returns the process whose code is running.
 * @throws UsageError outside a turn.
 */
export function currentProcess(): EmulatedProcess {
  if (running === null) {
    programHooks?.refuseInlineCaller()
    throw new UsageError(
      'Expected the code of a program to run within an event of its node, but it was called from outside.',
    )
  }
  if (running.hasExited) throw processEndedError
  return running
}

/** Begins each `catch` of a program, so that no retry loop keeps an interrupted process running. */
export function throwIfInterrupted(): void {
  if (running?.exitReason?.by === 'fault') throw processEndedError
}

/** Returns the project of the running process, even if that is exiting. */
export function findRunningImage(): LaunchConfig['image'] | undefined {
  return running?.launch.image
}

export function isInProcess(): boolean {
  return running !== null
}

let perProcessValueCount = 0

/** Declares a per-process value. Returns a getter that creates it on first use. */
export function perProcess<Value>(
  create: (owner: EmulatedProcess) => Value,
): (owner?: EmulatedProcess) => Value {
  const valueIndex = perProcessValueCount++
  return (owner = currentProcess()) => {
    owner.perProcessValues[valueIndex] ??= create(owner)
    return owner.perProcessValues[valueIndex] as Value
  }
}

/**
 * Returns a stub for an API that cannot be simulated, which calls `refuseApi`. It can also serve as
 * a base class.
 */
export function unsupported(feature: string, advice: string): () => never {
  return function refusal() {
    return currentProcess().refuseApi(feature, advice)
  }
}

/** One incarnation of a Node.js program on a node, with its own event loop. */
export class EmulatedProcess implements JobOwner {
  /** The node instance that the process runs on. */
  readonly host: NodeInstance
  /** The program's compiled code and options. */
  readonly launch: LaunchConfig
  /** The microtask and `nextTick` queues. */
  readonly jobs: Jobs
  /** The values declared with `perProcess`, in declaration order. */
  readonly perProcessValues: unknown[] = Array(perProcessValueCount).fill(null)
  /** Output buffers to flush before virtual time advances. */
  readonly pendingFlushes: { flush(): void }[] = []
  /** Collects descriptions of the process's I/O for `explain`; `null` in an ordinary run. */
  readonly describer: ProgramDescriber | null
  readonly gaps: EmulationGaps
  readonly pid: number
  readonly startedAt: Micros
  /** The program's `process` object, created on first access. */
  emitter: (EventEmitter & { exitCode?: number | undefined }) | null = null
  /** The program's `globalThis`; `null` until its first module is loaded. */
  global: object | null = null
  /** The modules that it has loaded; `null` until the first. */
  modules: LoadedModules | null = null
  /** Connects it to the fakes of an inline test; `null` if no module is replaced by one. */
  boundary: Boundary | null = null
  exitReason: ExitReason | null = null
  hasExited = false
  /** Whether it has accepted a connection or received data, either of which ends its start-up. */
  hasReceivedInput = false
  /** The signals that the scenario or another node has sent it. */
  readonly receivedSignals = new Set<string>()
  /** Called once as the process ends, while its code can still run. */
  onEnd: (() => void) | null = null
  /** Number of timers, sockets and requests that keep the process alive. */
  refCount = 0
  closingSocketCount = 0
  /** Whether this turn leaves its immediates to a delayed iteration. */
  skipsImmediates = false
  /** Virtual time spent in synchronous calls during this turn, in µs. */
  blockedTime: Micros = 0
  private readonly patches = new SharedObjectPatches()
  private readonly reportedFeatures = new Set<string>()
  readonly tasks = new TaskQueue()
  /** The name of the node timer that is currently armed. It fires at `armedAt`. */
  private armedKind: Task['kind'] | undefined
  private armedAt: Micros = 0
  /** The offset from the node's monotonic clock to the process's, in µs. */
  private readonly clockOrigin: Micros
  private readonly timerClock: TimerClock
  /** `null` if the run tracks no local calls. */
  readonly lateWakeUps: LateWakeUps | null
  private clockReads = 0
  private isExiting = false
  /** Its tasks and handles before a listener took an error in this turn. */
  private workBeforeError: { readonly setCount: number; readonly refCount: number } | null = null

  constructor(host: NodeInstance, launch: LaunchConfig) {
    this.host = host
    this.launch = launch
    this.jobs = new Jobs(this, new ContinuationCounter(host.environment))
    this.gaps = new EmulationGaps(host, launch.kind)
    this.describer = findDescriber(host)
    this.jobs.tracker = this.describer?.noteProcessStart(launch.image) ?? null
    this.pid = host.ctx.random.int(100, 32_767)
    this.timerClock = new TimerClock(this.pid)
    const wakeUps = WakeUps.create(host)
    this.lateWakeUps = wakeUps && new LateWakeUps(this, wakeUps)
    this.startedAt = host.ctx.steadyNow
    this.clockOrigin = this.startedAt - this.readNodeClock(0)
  }

  /** The monotonic clock, in µs. */
  get steadyNow(): Micros {
    return this.clockOrigin + this.readNodeClock(this.blockedTime)
  }

  hasFault(kind: RuntimeEffect): boolean {
    return this.host.runtimeFaults?.includes(kind) === true
  }

  /** Returns when a timer that starts now is due. `delay` is a whole number of ms, in µs. */
  getTimerDueTime(delay: Micros): Micros {
    const isEarly = this.hasFault('early-program-timers')
    const dueAt = this.timerClock.getDueTime(this.steadyNow, delay, isEarly)
    this.lateWakeUps?.addTimer(dueAt)
    return dueAt
  }

  /** Counts a clock read, to detect busy-waiting. */
  countClockRead(): this {
    if (++this.clockReads > MAX_CLOCK_READS_PER_TURN)
      this.abortUnsupported(
        'a loop that waits for the clock',
        'code takes no time here, so wait with a timer',
      )
    return this
  }

  /** Runs `body` as one turn, with this process's globals installed. */
  runTurn(body: () => void): void {
    this.enterTurn()
    this.blockedTime = 0
    this.clockReads = 0
    this.skipsImmediates = false
    try {
      body()
    } finally {
      this.leaveTurn()
    }
    this.detectShutdown()
    this.flush()
    this.armTimer()
  }

  enterTurn(): void {
    // Node.js's own classes, such as EventTarget and Hash, also schedule through
    // `process.nextTick`.
    savedGlobals.nextTick = process.nextTick
    process.nextTick = nextTick as typeof savedGlobals.nextTick
    savedGlobals.prepareStackTrace = Error.prepareStackTrace
    Error.prepareStackTrace = formatStack
    Function.prototype.constructor = ProgramFunction
    running = this
    // Reapplies this program's changes to objects that all processes share, such as prototypes.
    this.patches.apply()
    this.jobs.enter()
  }

  leaveTurn(): void {
    this.patches.revert()
    running = null
    Function.prototype.constructor = Function
    Error.prepareStackTrace = savedGlobals.prepareStackTrace
    process.nextTick = savedGlobals.nextTick
  }

  /** Schedules a task after `delay` µs. The task does not keep the process alive. */
  schedule(kind: Task['kind'], delay: Micros, run: () => void): Task {
    activeSample?.noteTimer(this.host, kind)
    return this.tasks.set(
      {
        kind,
        context: this.jobs.context,
        run,
        at: 0,
        sequence: 0,
        heapIndex: -1,
        duration: undefined,
      },
      this.steadyNow + delay,
    )
  }

  setSystemTimer(delay: Micros, run: () => void): () => void {
    const task = this.schedule('system', delay, run)
    return () => this.tasks.cancel(task)
  }

  /**
   * Like {@link schedule}, but keeps the process alive until the task has run.
   * @param kind The timer name under which the task appears in the trace.
   */
  scheduleRequest(kind: Task['kind'], delay: Micros, run: () => void): void {
    this.refCount++
    this.schedule(kind, delay, () => {
      this.refCount--
      run()
    })
  }

  /** Like {@link scheduleRequest}, for work on another thread, which `races()` may delay. */
  scheduleWork(operation: LocalOperation, latency: Micros, run: () => void): void {
    const { delay, finish } = startLocalWork(this.host, operation, run)
    this.scheduleRequest('system', latency + delay, finish)
  }

  /** Runs the tasks that are due when the node timer fires. */
  runDueTasks(): void {
    this.armedKind = undefined
    const now = this.steadyNow
    if (this.lateWakeUps?.isLate) this.lateWakeUps.runOverdueTasks(now)
    else if (this.lateWakeUps?.postponeWakeUp(now)) return
    for (
      let task = this.tasks.first;
      task !== undefined && task.at <= now;
      task = this.tasks.first
    ) {
      this.tasks.cancel(task)
      this.jobs.run(task.run, task.context)
    }
  }

  /** Blocks the node for `time` µs, as a synchronous call does. */
  block(time: Micros): void {
    if (time === 0) return
    this.flush()
    this.blockedTime += time
    this.host.occupy(time)
  }

  exit(code: number): never {
    this.end({ by: 'exit', code: this.emitExit(code) })
    throw processEndedError
  }

  /** Ends the process in the middle of a call. The fault that takes its node down must follow. */
  interrupt(): never {
    // Properties must not see its memory halfway through a function.
    this.onEnd = null
    this.end({ by: 'fault' })
    throw processEndedError
  }

  signal(signal: string): void {
    if (signal !== 'SIGKILL' && this.emitter?.emit(signal, signal)) return
    if (!/^SIG(PIPE|CHLD|CONT|URG|WINCH|USR1)$/.test(signal)) this.end({ by: 'signal', signal })
  }

  uncaught(error: unknown, origin = 'uncaughtException'): void {
    if (this.hasExited) return
    if (error instanceof UsageError) {
      this.end({ by: 'refusal', error })
      return
    }
    try {
      this.emitter?.emit('uncaughtExceptionMonitor', error, origin)
      if (!this.isExiting && this.emitError('uncaughtException', error, origin)) return
      this.emitExit(1)
    } catch (listenerError) {
      error = listenerError
    }
    this.end({ by: 'error', error })
  }

  abortLoop(error: Error): void {
    this.end({ by: 'loop', error })
  }

  unhandled(reason: unknown, promise: object): void {
    const isRefusal = reason instanceof UsageError && reason.code === 'unsupported-feature'
    if (!isRefusal && this.emitError('unhandledRejection', reason, promise)) return
    const error =
      reason instanceof Error
        ? reason
        : createCodedError(
            'ERR_UNHANDLED_REJECTION',
            `Unhandled promise rejection: ${String(reason)}.`,
          )
    this.uncaught(error, 'unhandledRejection')
  }

  /**
   * Whether a call of an unsupported API may be a probe. While a service starts, its packages look
   * for optional features. Any other call probably does work that the test is about.
   */
  get isProbing(): boolean {
    return !this.hasReceivedInput && captureCallSites(this.launch.image)[0]?.isOwn === false
  }

  /** Ends the run with a usage error, unless the call is a probe and catches that error. */
  refuseApi(feature: string, advice: string): never {
    if (!this.isProbing) this.abortUnsupported(feature, advice)
    const error = this.createRefusal(feature, advice)
    this.gaps.noteProbe(error, feature, advice)
    throw error
  }

  /** Ends the run with a usage error, even if the program catches the exception. */
  abortUnsupported(feature: string, advice: string): never {
    const error = this.createRefusal(feature, advice)
    this.end({ by: 'refusal', error })
    throw error
  }

  private createRefusal(feature: string, advice: string): UsageError {
    const details = describeCaller(this.launch.image)
    return this.gaps.createRefusal(feature, advice, details)
  }

  /**
   * Records in the trace, once per feature, that the program's behaviour may depend on the Node.js
   * version.
   */
  warnVersionDependent(feature: string): void {
    if (this.reportedFeatures.has(feature)) return
    this.reportedFeatures.add(feature)
    this.host.environment.print?.(
      this.host,
      `uses ${feature}, which may differ on another version of Node`,
    )
  }

  /** Returns the node's monotonic clock reading `offset` µs of simulation time into this event. */
  private readNodeClock(offset: Micros): Micros {
    const { clock, environment } = this.host
    return clock === null ? environment.now + offset : clock.readMonotonic(environment.now + offset)
  }

  /** Returns whether a listener has taken the error. */
  private emitError(event: string, error: unknown, detail: unknown): boolean {
    const work = { setCount: this.tasks.setCount, refCount: this.refCount }
    if (isAssertionError(error) || !this.emitter?.emit(event, error, detail)) return false
    noteSwallowedError(this.host.id, error)
    if (this.describer) {
      const { notes } = this.describer
      notes.addEffect({ text: `its listener on process gets "${describeThrown(error)}"` })
      notes.isAnomaly = true
    }
    this.workBeforeError ??= work
    return true
  }

  /** An error listener that has started or ended some work may go on to exit. */
  private detectShutdown(): void {
    const before = this.workBeforeError
    if (before === null || this.launch.restartAfter !== undefined) return
    this.workBeforeError = null
    const hasOtherWork =
      before.setCount !== this.tasks.setCount || before.refCount !== this.refCount
    if (hasOtherWork || this.emitter?.exitCode) notePossibleExit(this.host, this)
  }

  /** Emits `exit` and returns the exit code, which listeners may change. */
  private emitExit(code: number): number {
    const { emitter, isExiting } = this
    this.isExiting = true
    if (emitter === null || isExiting) return code
    emitter.exitCode = code
    emitter.emit('exit', code)
    return emitter.exitCode
  }

  /** Turns a failure that a gap in the emulation has caused into a refusal. */
  private attributeToGap(reason: ExitReason): ExitReason {
    const isFailure = reason.by === 'error' || (reason.by === 'exit' && reason.code !== 0)
    const error =
      isFailure && this.gaps.explainFailure('error' in reason ? reason.error : undefined)
    return error ? { by: 'refusal', error } : reason
  }

  end(reason: ExitReason): void {
    const exitReason = this.attributeToGap(reason)
    const { onEnd } = this
    this.onEnd = null
    if (exitReason.by !== 'refusal' && exitReason.by !== 'loop') onEnd?.()
    if ('error' in exitReason && exitReason.error instanceof Error && !this.hasExited) {
      const asyncFrames = this.describer?.calls?.getAsyncFrames(exitReason.error)
      restoreRealPaths(this.launch.image, exitReason.error, asyncFrames)
      this.boundary?.values.restoreStack(exitReason.error)
    }
    this.exitReason ??= exitReason
    this.hasExited = true
  }

  private flush(): void {
    const { pendingFlushes } = this
    for (const buffer of pendingFlushes) buffer.flush()
    while (pendingFlushes.length > 0) pendingFlushes.pop()
  }

  private armTimer(): void {
    const { armedKind, host } = this
    const first = this.hasExited ? undefined : this.tasks.first
    const dueAt = Math.max(first?.at ?? 0, this.lateWakeUps?.resumesAt ?? 0)
    if (
      first === undefined
        ? armedKind === undefined
        : first.kind === armedKind && dueAt === this.armedAt
    )
      return
    this.armedKind = first?.kind
    this.armedAt = dueAt
    if (armedKind !== undefined) host.ctx.cancel(armedKind)
    if (first !== undefined)
      host.ctx.after(Math.max(0, dueAt - this.clockOrigin - this.readNodeClock(0)), first.kind)
  }
}
