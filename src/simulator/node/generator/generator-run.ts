import { cloneGraph } from '../../data/clone.ts'
import { UsageError } from '../../kernel/errors.ts'
import { type Binding, withProxies } from '../../storage/tracking/tracked-collection.ts'
import type { AnyMessage, Connection, NodeId, PendingCall, Suspension } from '../context.ts'
import type { NodeDefinition } from '../definition.ts'
import type { RunningNode } from '../node-environment.ts'
import { GeneratorTape } from './generator-tape.ts'
import { UnstartedWaits } from './unstarted-waits.ts'
import type { Received, Replies } from './waits.ts'

/**
 * The one timer of a generator node (a node written as a generator function), for sleeps and for
 * the timeouts of other waits.
 */
export const wakeUpTimer = 'wake-up'

/** What a generator needs from its node. The simulator and the model checker each provide one. */
interface GeneratorNode extends Pick<RunningNode, 'spec' | 'state' | 'ctx' | 'localNow'> {
  readonly environment: Pick<RunningNode['environment'], 'rewindable' | 'tracksWaitLocations'> & {
    fsync(node: GeneratorNode, file: string, completion: string): void
  }
}

/** One incarnation of a generator node: the generator, its current suspension and its mailbox. */
export class GeneratorRun {
  /**
   * The inputs received so far, recorded so that a copy of the simulation can recreate the
   * generator by replay; `null` unless the run can be copied and resumed (`rewindable`).
   */
  readonly tape: GeneratorTape | null
  /**
   * Tracks blocking operations that were created but not started, to detect a forgotten `yield*`.
   */
  readonly waits: UnstartedWaits
  /** Called between two rounds of a `loop`, when no local variable is alive. */
  onRoundEnd: (() => void) | null = null
  private hasRoundWaited = false
  private instance: GeneratorNode
  private body: Generator<Suspension, void, unknown> | null = null
  /**
   * The current suspension. `answer` waits for the reply to `ctx.call`, and `answers` for the
   * replies to `ctx.gather`.
   */
  private waitingFor: Suspension | null = null
  /** The collections of the state that the generator sees through proxies; `null` if none. */
  private logs: readonly Binding[] | null = null
  private replies: Replies = []
  private readonly mailbox: Received[] = []

  constructor(instance: GeneratorNode) {
    this.instance = instance
    this.waits = new UnstartedWaits(instance.spec.kind, instance.environment.tracksWaitLocations)
    this.tape = instance.environment.rewindable
      ? new GeneratorTape(instance.state, instance.ctx.stream)
      : null
  }

  attach(instance: GeneratorNode): void {
    this.instance = instance
  }

  /** The messages that wait for `ctx.receive`. The list is live. */
  get unread(): readonly Received[] {
    return this.mailbox
  }

  get mailboxSize(): number {
    return this.mailbox.length
  }

  /** Whether the generator has returned or thrown. */
  get hasEnded(): boolean {
    return this.waitingFor === null
  }

  /** What the generator is waiting for, if anything. */
  get waitType(): Suspension['type'] | undefined {
    return this.waitingFor?.type
  }

  /** Whether the generator sleeps, or waits with a timeout. */
  get hasDeadline(): boolean {
    const wait = this.waitingFor
    return wait !== null && ('timeout' in wait ? wait.timeout !== null : wait.type === 'sleep')
  }

  /** The request whose reply the generator waits for, if it does so without a timeout. */
  get pendingCall(): PendingCall | undefined {
    return this.waitingFor?.type === 'answer' ? this.waitingFor.request : undefined
  }

  markDiskUsed(): void {
    if (this.tape !== null) this.tape.usesDisk = true
  }

  start(run: NonNullable<NodeDefinition['run']>, logs: readonly Binding[] = []): void {
    this.tape?.inputs.push({ type: 'start', now: this.instance.localNow })
    if (logs.length > 0) this.logs = logs
    this.createBody(run)
    this.resume(undefined)
  }

  private createBody(run: NonNullable<NodeDefinition['run']>): void {
    const { spec, state, ctx } = this.instance
    // Parameters are destructured in this call.
    this.body = withProxies(this.logs ?? [], () => run(state, ctx))
    if (typeof this.body?.next !== 'function')
      throw new UsageError(
        `Expected ${spec.definition.loops ? 'loop' : 'run'} of the program '${spec.kind}' to be a generator function (function*), got one that returned ${String(this.body)}.`,
      )
  }

  private beginNextRound(): void {
    const { kind, definition } = this.instance.spec
    if (!this.hasRoundWaited)
      throw new UsageError(
        `Expected each round of the loop of '${kind}' to wait, or to return false, but one did neither, and could repeat for ever in one step; add a yield* ctx.sleep(…) or ctx.receive() to that path.`,
      )
    this.hasRoundWaited = false
    this.onRoundEnd?.()
    this.createBody(definition.run!)
  }

  /**
   * Returns false if the message is discarded: it is a late reply, or the generator has ended.
   * `call` is a request's id, its negation for the reply, or 0.
   */
  deliver(from: NodeId, message: AnyMessage, call: number, connection: Connection): boolean {
    // Record a copy, because the generator may mutate the message.
    this.tape?.inputs.push({
      type: 'deliver',
      now: this.instance.localNow,
      from,
      message: cloneGraph(message).copy,
      call,
      connection,
    })
    const waiting = this.waitingFor
    // A generator that is not suspended has ended.
    if (waiting === null) return false
    if (call < 0) {
      // A negative call id marks a reply. Late and duplicate replies are discarded.
      if (waiting.type === 'answer') {
        if (waiting.call !== -call) return false
        this.finishWait(message)
        return true
      }
      if (waiting.type !== 'answers' || !waiting.calls.delete(-call)) return false
      this.replies.push({ from, message })
      if (this.replies.length >= waiting.enough) this.finishWait(this.replies)
      return true
    }
    this.mailbox.push({
      from,
      caller: { node: connection === '' ? from : connection, call },
      message,
    })
    if (waiting.type === 'receive') this.finishWait(this.mailbox.shift())
    return true
  }

  fireTimer(): void {
    this.tape?.inputs.push({ type: 'timeout', now: this.instance.localNow })
    switch (this.waitingFor?.type) {
      case 'sleep':
        this.finishWait(undefined)
        break
      case 'answers':
        this.finishWait(this.replies)
        break
      case 'answer':
      case 'receive':
        this.finishWait(null)
        break
      default:
    }
  }

  completeWork(): void {
    this.tape?.inputs.push({ type: 'worked', now: this.instance.localNow })
    if (this.waitingFor?.type === 'work') this.finishWait(undefined)
  }

  completeFsync(ok: boolean): void {
    if (this.waitingFor?.type === 'fsync') this.finishWait(ok)
  }

  private finishWait(result: unknown): void {
    this.waitingFor = null
    this.instance.ctx.cancel(wakeUpTimer)
    this.resume(result)
  }

  private resume(result: unknown): void {
    let value = result
    for (;;) {
      const next = this.logs === null ? this.body!.next(value) : this.advance(this.logs, value)
      if (next.done) {
        this.waits.check(true)
        if (!this.instance.spec.definition.loops || (next.value as unknown) === false) return
        this.beginNextRound()
        value = undefined
        continue
      }
      this.hasRoundWaited = true
      const suspension = next.value
      if (suspension.type === 'receive' && this.mailbox.length > 0) {
        value = this.mailbox.shift()
        continue
      }
      this.suspend(suspension)
      this.waits.check(false)
      return
    }
  }

  private advance(logs: readonly Binding[], value: unknown): IteratorResult<Suspension, void> {
    return withProxies(logs, () => this.body!.next(value))
  }

  private suspend(suspension: Suspension): void {
    this.waitingFor = suspension
    switch (suspension.type) {
      case 'sleep':
        this.instance.ctx.after(suspension.delay, wakeUpTimer)
        break
      case 'answers':
        this.replies = []
        this.instance.ctx.after(suspension.timeout, wakeUpTimer)
        break
      case 'answer':
      case 'receive':
        if (suspension.timeout !== null) this.instance.ctx.after(suspension.timeout, wakeUpTimer)
        break
      case 'fsync':
        this.markDiskUsed()
        this.instance.environment.fsync(this.instance, suspension.file, '')
        break
      case 'work':
        break
      default:
        throw new UsageError(
          `Expected the program '${this.instance.spec.kind}' to yield only what ctx offers (yield* ctx.sleep(…), ctx.call(…), …), got ${JSON.stringify(suspension)}.`,
        )
    }
  }
}
