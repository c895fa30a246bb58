import { stripVTControlCharacters } from 'node:util'
import { getOrCreate, increment } from '../../../simulator/data/collections.ts'
import type { UsageError } from '../../../simulator/kernel/errors.ts'
import type { Random } from '../../../simulator/kernel/random.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import type { NodeEnvironment } from '../../../simulator/node/node-environment.ts'
import { outputListeners } from '../../shared/describe/output-listeners.ts'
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
 * The phases of a run, in their order; it may skip some. Once the next run begins, it is `released`,
 * or `abandoned` if its body or a hook was still waiting. `run-ending.ts` describes the others.
 */
type Phase =
  | 'body'
  | 'returned'
  | 'unawaited-work'
  | 'finish-hooks'
  | 'finished'
  | 'awaiting-exits'
  | 'released'
  | 'abandoned'

/** What a run records for a report, and how it departs from an ordinary run. */
export interface RunSettings {
  /** Whether it keeps what the nodes print. */
  readonly keepsOutput?: boolean
  /** The calls of the API that capture a stack trace, for the error with which they may fail. */
  readonly stackTraces?: 'invariants' | 'all'
  /** Whether each node's state includes a summary of its value (see `summarizeValue`). */
  readonly exposesValues?: boolean
  /** While a hang is shrunk, only a run in which these awaits are pending counts as one. */
  readonly requiredAwaits?: readonly string[]
  readonly longerWait?: LongerWait
  /** Returns the time in µs after which no node's events are described. See `idle-wait.ts`. */
  readonly getIdleStart?: () => Micros
}

/**
 * The state that all nodes in one run of a `simulated()` test share, and that survives their
 * crashes. A check keeps its own data with `definePerRun`.
 */
export class RunState {
  /** The first error that a node's code threw and did not catch. */
  failure: { readonly error: unknown } | null = null
  /**
   * The first API misuse, or use of real timers or I/O. It takes precedence over any failure, which
   * it may have caused.
   */
  refusal: UsageError | null = null
  phase: Phase = 'body'
  /**
   * A `discovery` only finds the nodes that the body declares, and so has no network. A `probe` goes
   * on only to see how a fake handles a signal, and its result does not count.
   */
  purpose: 'test' | 'discovery' | 'probe' = 'test'
  /** Returns the option `messageType`, if it applies to messages for this node. */
  getMessageNamer: (recipient: string) => MessageNamer | undefined = () => undefined
  /** The Unix time in ms at which `vi.setSystemTime` has stopped all wall clocks. */
  frozenTime: number | undefined
  /** How often code of a run that is over has woken living code of this one. */
  foreignResumeCount = 0
  /** The files in which an `assert` is a check of the test. A conformance suite has `null`. */
  testFiles: readonly string[] | null = null
  /** When each async node last received a message or a packet. */
  readonly receivedAt = new Map<string, Micros>()
  /** Undo the run's changes to the process, such as listeners. */
  readonly cleanups: (() => void)[] = []
  /** Whether the run is repeated to diagnose a failure, and so can afford stack traces. */
  readonly isDiagnostic: boolean
  /** What the nodes have printed; `null` if this run's output is discarded. */
  readonly output: OutputLine[] | null
  readonly environment: NodeEnvironment
  readonly settings: RunSettings
  private waitCount = 0
  /** The waits that timed out, by their errors. */
  readonly expiredWaits = new Map<unknown, TimedWait>()
  hasEndedFaults = false
  /** `null` if the test's node always uses the real `fetch`. */
  plainFetch: PlainFetchPolicy | null = null
  private readonly byteStreams = new Map<string, Random>()
  private readonly callCounts = new Map<string, number>()

  constructor(environment: NodeEnvironment, settings: RunSettings, isDescribed = false) {
    this.environment = environment
    this.isDiagnostic = isDescribed || settings.stackTraces === 'all'
    this.settings = settings
    this.output = settings.keepsOutput ? [] : null
    if (settings.keepsOutput && this.isDiagnostic)
      outputListeners.set(environment, (node, line) =>
        this.output!.push({ at: environment.now, node, text: stripVTControlCharacters(line) }),
      )
  }

  /** Whether the body, and each `onTestFinished` hook that has begun, has returned. */
  get isFinished(): boolean {
    return this.phase !== 'body' && this.phase !== 'finish-hooks' && this.phase !== 'abandoned'
  }

  /** Whether the run has ended. Code that still runs then has no effect on it. */
  get isOver(): boolean {
    return this.phase === 'released' || this.phase === 'abandoned'
  }

  /** A simulation may still handle events of a run that is over, which must not revive it. */
  enterPhase(phase: Phase): void {
    if (!this.isOver) this.phase = phase
  }

  end(): void {
    this.phase = this.isFinished ? 'released' : 'abandoned'
  }

  beginWait(name: string): TimedWait {
    const { longerWait } = this.settings
    const position = ++this.waitCount
    const extension = longerWait?.wait === position ? longerWait.by : 0
    return { name, position, extension }
  }

  fail(error: unknown): void {
    if (this.phase !== 'awaiting-exits') this.failByExit(error)
  }

  failByExit(error: unknown): void {
    if (!this.isOver && this.purpose !== 'probe') this.failure ??= { error }
  }

  refuse(error: UsageError): UsageError {
    const counts = this.purpose === 'probe' || this.phase !== 'awaiting-exits'
    if (!this.isOver && counts) this.refusal ??= error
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

/** Returns the accessor of data that each run has once, and creates at its first use. */
export function definePerRun<Data>(create: () => Data): (run: RunState) => Data {
  const dataByRun = new WeakMap<RunState, Data>()
  return (run) => getOrCreate(dataByRun, run, create)
}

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
interface LongerWait {
  /** The wait for the whole body, `sim.endFaults`, or the position of a `TimedWait`. */
  readonly wait: 'body' | 'endFaults' | number
  readonly by: Micros
}
