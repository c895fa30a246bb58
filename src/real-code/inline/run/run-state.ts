import { stripVTControlCharacters } from 'node:util'
import { getOrCreate, increment } from '../../../simulator/data/collections.ts'
import type { UsageError } from '../../../simulator/kernel/errors.ts'
import type { Random } from '../../../simulator/kernel/random.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import type { NodeEnvironment } from '../../../simulator/node/node-environment.ts'
import { outputListeners } from '../../shared/describe/output-listeners.ts'
import { isAssertionError } from '../../shared/swallowed-errors.ts'
import type { MessageNamer } from './messages.ts'

/** The name of the node that runs the test body. */
export const testNodeName = 'test'

/** The name of the liveness property that a hang violates. */
export const terminationName = 'the test finishes'

/** A line that a node printed. */
export interface OutputLine {
  readonly at: Micros
  readonly node: string
  readonly text: string
}

/**
 * The state that all nodes in one run of a `simulated()` test share, and that survives their
 * crashes.
 */
export class RunState {
  /** The first error that a node's code threw and did not catch. */
  failure: { readonly error: unknown } | null = null
  /**
   * The first API misuse, or use of real timers or I/O. It takes precedence over any failure, which
   * it may have caused.
   */
  refusal: UsageError | null = null
  /** Whether the test body has returned. */
  isFinished = false
  /** Whether the run only discovers which nodes the body declares, and so has no network. */
  isDiscovery = false
  /** Returns the option `messageType`, if it applies to messages for this node. */
  getMessageNamer: (recipient: string) => MessageNamer | undefined = () => undefined
  /** Whether the run has ended. Code that still runs then has no effect on it. */
  isOver = false
  /** Whether it ended while work that the body did not await was still running. */
  hasDroppedWork = false
  /** The Unix time in ms at which `vi.setSystemTime` has stopped all wall clocks. */
  frozenTime: number | undefined
  /** Whether it goes on only for the work and the hooks that the body has left behind. */
  isWindingDown = false
  /** Whether it has passed, and goes on only to see whether an error listener ends its process. */
  isAwaitingExits = false
  /** Whether it goes on only to see how a fake handles a signal. Its result does not count. */
  isProbe = false
  /** For a conformance suite: the kinds of fault and request that it has had. */
  tried: readonly string[] = []
  /** For a conformance suite: lists the faults so far in its own words, for a report. */
  describeFaults: (() => string[]) | undefined
  /** Whether it has used `sim.until` or `sim.always`. */
  hasConditions = false
  /** For each `sim.knownFailure` by name, whether it has failed. */
  readonly knownFailures = new Map<string, boolean>()
  /** The async nodes whose `handle.value` was read, and those whose function returned one. */
  readonly readValues = new Set<string>()
  readonly definedValues = new Set<string>()
  /** How often code of a run that is over has woken living code of this one. */
  foreignResumeCount = 0
  /** The unsettled results of assertions such as `assert.rejects` and `expect.poll`. */
  readonly assertions = new Set<object>()
  /** The assertions that have failed, except those whose errors the test expects. */
  readonly failedAssertions = new Map<Error, FailedAssertion>()
  /** See `asserted-failures.ts`; `null` unless the run may be the baseline of systematic runs. */
  assertedIdentifiers: Set<unknown> | null = null
  /** The sources of the tasks of `handle.run` that have returned. */
  readonly succeededTasks = new Set<string>()
  /** The source of the task that threw each `TypeError` or `ReferenceError` that is not expected. */
  readonly taskErrors = new Map<Error, string>()
  /** The files in which an `assert` is a check of the test. A conformance suite has `null`. */
  testFiles: readonly string[] | null = null
  /** The flags of the latest call of vitest's `expect`. */
  latestExpect: { readonly soft?: boolean } | undefined
  /** The node of each `expect(…)` whose matcher has not been called. */
  readonly unmatchedExpects = new Map<object, { readonly isAlive: boolean }>()
  /** When each async node last received a message or a packet. */
  readonly receivedAt = new Map<string, Micros>()
  /** Undo the run's changes to the process, such as listeners. */
  readonly cleanups: (() => void)[] = []
  /** Whether the run is repeated to diagnose a failure, and so can afford stack traces. */
  readonly isDiagnostic: boolean
  /** Whether it captures where each `sim.always` was called. */
  readonly locatesInvariants: boolean
  /** What the nodes have printed; `null` if this run's output is discarded. */
  readonly output: OutputLine[] | null
  readonly environment: NodeEnvironment
  private waitCount = 0
  /** The waits that timed out, by their errors. */
  readonly expiredWaits = new Map<unknown, TimedWait>()
  hasEndedFaults = false
  longerWait: LongerWait | null = null
  /** `null` if the test's node always uses the real `fetch`. */
  plainFetch: PlainFetchPolicy | null = null
  private readonly byteStreams = new Map<string, Random>()
  private readonly callCounts = new Map<string, number>()

  constructor(environment: NodeEnvironment, stackTraces: StackTraces, keepsOutput: boolean) {
    this.environment = environment
    this.isDiagnostic = stackTraces === 'all'
    this.locatesInvariants = stackTraces !== 'none'
    this.output = keepsOutput ? [] : null
    if (keepsOutput && this.isDiagnostic)
      outputListeners.set(environment, (node, line) =>
        this.output!.push({ at: environment.now, node, text: stripVTControlCharacters(line) }),
      )
  }

  beginWait(name: string): TimedWait {
    const position = ++this.waitCount
    const extension = this.longerWait?.wait === position ? this.longerWait.by : 0
    return { name, position, extension }
  }

  /** Whether an error fails the test even if its node has a listener for uncaught errors. */
  isFailedCheck(error: unknown): boolean {
    if (typeof error !== 'object' || error === null) return false
    return (
      isAssertionError(error) ||
      ['InvariantError', 'UnfinishedError', 'UsageError'].includes((error as Error).name) ||
      this.failedAssertions.has(error as Error)
    )
  }

  /** Notes that the test expects this error, so a `catch` does not hide it. */
  expectError(error: unknown): void {
    this.failedAssertions.delete(error as Error)
    this.taskErrors.delete(error as Error)
  }

  fail(error: unknown): void {
    if (!this.isAwaitingExits) this.failByExit(error)
  }

  failByExit(error: unknown): void {
    if (!this.isOver && !this.isProbe) this.failure ??= { error }
  }

  refuse(error: UsageError): UsageError {
    if (!this.isOver && (this.isProbe || !this.isAwaitingExits)) this.refusal ??= error
    return error
  }

  /**
   * Returns a node's stream for `crypto`. It is separate from that of `Math.random`, so that a
   * library which refills a pool of random bytes now and then does not shift other draws.
   */
  getByteStream(node: string): Random {
    return getOrCreate(this.byteStreams, node, () => this.environment.random(`crypto/${node}`))
  }

  /** Returns an id that no incarnation of the node has used, so that late replies match nothing. */
  allocateCallId(node: string): number {
    return increment(this.callCounts, node)
  }
}

export interface FailedAssertion {
  readonly node: string
  /** That of its node when it failed. */
  readonly eventCount: number
  /** Whether it is known not to fail the run, as after a retry. */
  isExcused: boolean
  /** Whether another check may take its place, unlike that of `expect.fail`. */
  isReplaceable: boolean
  /** The source of the task of `handle.run` that has passed its error to the body. */
  task?: string
}

/** The calls of the API that capture a stack trace, for the error with which they may fail. */
export type StackTraces = 'none' | 'invariants' | 'all'

/** A call that waits for a condition until a timeout, such as `sim.until`. */
interface TimedWait {
  readonly name: string
  /** Among those of its run, from 1. */
  readonly position: number
  /** The time to add to its timeout. */
  readonly extension: Micros
}

/** Says when the test's node may bypass the real `fetch`. */
export interface PlainFetchPolicy {
  /** Notes a plain request, and returns whether it may bypass the real `fetch`. */
  admitRequest(): boolean
  /** Returns the error that restarts the test with the real `fetch`. */
  abandon(): UsageError
}

/** Prolongs one wait of a failing test, to see whether it only gave up too early. */
export interface LongerWait {
  /** The wait for the whole body, `sim.endFaults`, or the position of a `TimedWait`. */
  readonly wait: 'body' | 'endFaults' | number
  readonly by: Micros
}
