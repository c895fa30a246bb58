/**
 * Model checking of generator nodes. A suspended generator can be neither copied nor inspected, but
 * it is a function of its state at boot and the inputs that it has consumed since. That log is part
 * of the node's local state, and each step first replays it, without effects, to get a live
 * generator. Two states are merged only if their logs are equal, key order included, so no local
 * variable can differ between them.
 *
 * The log omits what the generator cannot observe: replies that came too late, and the moment at
 * which a message entered the mailbox. It grows until the node crashes or the generator returns, so
 * a search of an endless `run` ends only if the bounds limit its inputs. A `loop` has no local
 * variables between two rounds, so its log begins again there.
 */
import { clone, cloneGraph } from '../../../../simulator/data/clone.ts'
import { equal, identical } from '../../../../simulator/data/equal.ts'
import { isObject, listChildren } from '../../../../simulator/data/kind.ts'
import { assert, UsageError } from '../../../../simulator/kernel/errors.ts'
import type { Context, ProgramContext } from '../../../../simulator/node/context.ts'
import type { NodeSpec } from '../../../../simulator/node/definition.ts'
import { GeneratorRun } from '../../../../simulator/node/generator/generator-run.ts'
import type { NodeInput } from '../../../../simulator/node/step.ts'
import type { Envelope, LocalState } from '../nodes/local-state.ts'
import { createEffects } from '../nodes/recording-context.ts'
import type { Sharing, SharingAnalysis } from '../nodes/sharing.ts'
import type { GeneratorContext } from './generator-context.ts'
import type { InputLog, LoggedInput } from './input-log.ts'

/** One step of a generator node. The constructor replays the log, and `take` runs the step. */
export class GeneratorStep {
  readonly state: Record<string, unknown>
  /** The objects that the generator can reach but does not own: others would see a mutation. */
  readonly shared: object[] = []
  private readonly spec: NodeSpec
  private readonly sharing: SharingAnalysis
  private readonly ctx: GeneratorContext
  private readonly run: GeneratorRun
  /** Where set, a received object is replaced by an equal one of these, or of `shared`. */
  private readonly externalObjects: readonly object[] | undefined
  private readonly instrument: (<Value>(value: Value) => Value) | undefined
  private log: InputLog

  /**
   * @param externalObjects Given only by the audit that detects comparisons by identity.
   * @param instrument Given only by the audit of key orders. It makes the copies, none of them shared.
   * @throws UsageError if the replay does not lead to the same state.
   */
  constructor(
    spec: NodeSpec,
    ctx: GeneratorContext,
    before: LocalState,
    sharing: SharingAnalysis,
    externalObjects?: readonly object[],
    instrument?: <Value>(value: Value) => Value,
  ) {
    // `invoked` and `calls` count the node's client operations and requests so far.
    const { state, shared, invoked, calls = 0 } = before
    this.log = before.generator ?? {
      boot: { state, shared, invoked, calls },
      consumed: [],
      mailbox: [],
      results: [],
    }
    const { boot, consumed, mailbox, results } = this.log
    this.spec = spec
    this.ctx = ctx
    this.sharing = sharing
    this.externalObjects = externalObjects
    this.instrument = instrument
    this.state = this.copy(boot.state, boot) as Record<string, unknown>
    this.run = new GeneratorRun({
      spec,
      state: this.state,
      // The type of `ctx.work` (simulated CPU work) differs, but here it throws and never returns.
      ctx: ctx as unknown as Context & ProgramContext & { stream: null },
      localNow: 0,
      environment: {
        rewindable: false,
        tracksWaitLocations: false,
        fsync: (_node, file) => ctx.disk.fsync(file, ''),
      },
    })
    ctx.unstartedWaits = this.run.waits
    ctx.calls = boot.calls
    ctx.results = []
    ctx.replayed = results.values()
    const discarded = createEffects([], boot.invoked)
    let isSame = true
    try {
      for (const [input, now] of consumed) {
        ctx.enter(discarded, now, null)
        this.dispatch(this.copyInput(input))
        for (const { message } of discarded.sent.splice(0))
          if (!instrument) this.shared.push(message)
      }
      for (const delivery of mailbox) this.dispatch(this.copyInput(delivery))
    } catch {
      // The original steps did not throw.
      isSame = false
    }
    ctx.replayed = null
    if (!isSame || !equal(this.state, state) || ctx.calls !== calls)
      throw new UsageError(
        `Expected ${nameRoutine(spec)} to depend only on its state, its options and the values of its messages when it is verified, but ${ctx.self} did something else the second time; does it use a module variable, write to ctx.options, or compare objects with ===? Keep such data in the state, and compare ids.`,
      )
  }

  /**
   * Runs the generator until it waits again.
   * @param envelope The delivered message, if any.
   * @returns False if the generator discarded the message.
   */
  take(nodeInput: NodeInput, envelope: Envelope | undefined): boolean {
    const { ctx } = this
    const input = this.toLoggedInput(nodeInput, envelope)
    // As in a run and in a replay, a generator learns the sender only from `ctx.receive`.
    ctx.from = ctx.self
    ctx.callId = 0
    const live = this.copyInput(input)
    const snapshots = clone(this.shared)
    if (input.type === 'deliver' && input.call >= 0)
      this.log = { ...this.log, mailbox: [...this.log.mailbox, input] }
    else this.logConsumed([input])
    this.run.onRoundEnd = () => this.restartLog()
    try {
      if (!this.dispatch(live)) return false
    } finally {
      if (!snapshots.every((snapshot, index) => identical(snapshot, this.shared[index])))
        ctx.unsupportedError ??= new UsageError(
          `Expected ${nameRoutine(this.spec)} to mutate only objects that the node owns when it is verified, but ${ctx.self} mutated one that is shared: it is part of a message that was sent earlier, or that the sender or other recipients can reach too. In a run, others would see that change. Send or store a copy, such as [...list] or { ...entry }.`,
        )
    }
    const { mailbox } = this.log
    const receivedCount = mailbox.length - this.run.mailboxSize
    this.logConsumed(mailbox.slice(0, receivedCount))
    const { boot, consumed } = this.log
    const { pendingCall } = this.run
    const log = { boot, consumed, mailbox: mailbox.slice(receivedCount), results: ctx.results }
    this.log = pendingCall === undefined ? log : { ...log, pendingCall }
    return true
  }

  private logConsumed(inputs: readonly LoggedInput[]): void {
    const timed = inputs.map((input) => [input, this.ctx.time] as const)
    this.log = { ...this.log, consumed: [...this.log.consumed, ...timed] }
  }

  /** Starts the log of a new round, as if the node had booted with its current state and mailbox. */
  private restartLog(): void {
    const { ctx, log, sharing } = this
    // The round's call ids are used again if no copy of any of them is left. On a connection, the
    // log also holds late replies, which may belong to an earlier round.
    const earlierIdMax = log.boot.calls * ctx.nodes.length
    const freed = log.consumed.filter(
      ([input]) => input.type === 'deliver' && input.freesCall && -input.call > earlierIdMax,
    )
    if (freed.length === ctx.calls - log.boot.calls) ctx.calls = log.boot.calls
    const { sent, invoked } = ctx.effects
    const results = [this.state, ...sent.map(({ message }) => message)]
    const { shared: originals = [] } = sharing.analyze(results, this.shared)[0]!
    const [state, ...copies] = sharing.clone([this.state, ...originals])
    const shared = copies.length > 0 ? copies : undefined
    this.log = {
      boot: { state: state!, shared, invoked, calls: ctx.calls },
      consumed: [[{ type: 'boot' }, ctx.time]],
      mailbox: log.mailbox.slice(log.mailbox.length - this.run.mailboxSize),
      results: [],
    }
    ctx.results = []
  }

  /** The log after the step; `undefined` if the generator has returned. */
  get nextLog(): InputLog | undefined {
    return this.run.hasEnded ? undefined : this.log
  }

  private toLoggedInput(input: NodeInput, envelope: Envelope | undefined): LoggedInput {
    assert(input.type !== 'corrupted', 'the model checker corrupts no messages')
    if (input.type !== 'message') return { type: input.type }
    const { from, connection, callId: call } = this.ctx
    // The notice that a connection has ended is created locally.
    const isSent = envelope !== undefined && (envelope.brings ?? 'message') === 'message'
    const { message, shared } = isSent ? envelope : { ...input, shared: undefined }
    const logged = { type: 'deliver', from, message, shared, call, connection } as const
    return envelope?.freesCall ? { ...logged, freesCall: true } : logged
  }

  private copyInput(input: LoggedInput): LoggedInput {
    return input.type === 'deliver' ? { ...input, message: this.copy(input.message, input) } : input
  }

  private dispatch(input: LoggedInput): boolean {
    const { run } = this
    if (input.type === 'deliver')
      return run.deliver(input.from, input.message, input.call, input.connection)
    if (input.type === 'boot') run.start(this.spec.definition.run!)
    else if (input.type === 'timeout') run.fireTimer()
    else run.completeFsync(true)
    return true
  }

  /** Copies a logged value for the generator, and adds its shared objects to `shared`. */
  private copy<Value extends object>(value: Value, { shared = [] }: Sharing): Value {
    if (this.instrument) return this.instrument(value)
    const originals = [value, ...shared]
    const [copy, ...sharedCopies] =
      this.externalObjects === undefined
        ? this.sharing.clone(originals)
        : cloneGraph(originals, this.matchEqualObjects(shared, this.externalObjects)).copy
    this.shared.push(...sharedCopies)
    return copy as Value
  }

  private matchEqualObjects(objects: readonly object[], externalObjects: readonly object[]) {
    const candidates = new Set([...externalObjects, ...this.shared])
    for (const candidate of candidates)
      for (const part of listChildren(candidate)) if (isObject(part)) candidates.add(part)
    const matches = new Map<object, object>()
    for (const object of objects) {
      const match = [...candidates].find((candidate) => identical(object, candidate))
      if (match !== undefined) matches.set(object, match)
    }
    return matches
  }
}

function nameRoutine({ kind, definition }: NodeSpec): string {
  return `${definition.loops ? 'loop' : 'run'} of '${kind}'`
}
