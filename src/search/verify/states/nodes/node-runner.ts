import { clone } from '../../../../simulator/data/clone.ts'
import { validate } from '../../../../simulator/data/validate.ts'
import { UsageError } from '../../../../simulator/kernel/errors.ts'
import { mapPacked } from '../../../../simulator/kernel/map-packed.ts'
import { didYouMean } from '../../../../simulator/kernel/nearest.ts'
import type { AnyMessage, NodeId } from '../../../../simulator/node/context.ts'
import type { NodeSpec } from '../../../../simulator/node/definition.ts'
import { getPersistentState } from '../../../../simulator/node/persistent-state.ts'
import { createState, describeCrash, recoverState, step } from '../../../../simulator/node/step.ts'
import { reportIfUnhandled } from '../../../../simulator/node/unhandled-message.ts'
import type { Property } from '../../../../simulator/properties/property.ts'
import { withDeterminismGuard } from '../../../../simulator/simulation/determinism-guard.ts'
import { AsyncWorkDetector } from '../../../../simulator/simulation/isolation/async-work.ts'
import { PredicateGuard } from '../../../../simulator/simulation/isolation/predicate-guard.ts'
import { noCrash } from '../../../../simulator/simulation/properties/property-checker.ts'
import { GeneratorContext } from '../generators/generator-context.ts'
import { GeneratorStep } from '../generators/generator-step.ts'
import { checkStepProperties } from '../properties/step-properties.ts'
import {
  advanceOneTick,
  type DurationRange,
  decodeTimer,
  encodeTimer,
  roundToTicks,
} from './clock.ts'
import {
  dropUnsynced,
  type Files,
  isDiskTimer,
  listDiskTimers,
  ModelDisk,
  writeBackTimer,
} from './files.ts'
import {
  copyLocalState,
  type Envelope,
  type Fields,
  type LocalRules,
  type LocalState,
  type StepViolation,
} from './local-state.ts'
import { ModelConnections, type Outgoing } from './model-connections.ts'
import { checkSentMessages, checkSharedObjects, copyWithShared } from './private-copies.ts'
import { createEffects, type Effects, RecordingContext } from './recording-context.ts'
import { type Sharing, SharingAnalysis } from './sharing.ts'
import { prepareInput, type Stimulus } from './stimulus.ts'

/** The result of a step, before its state and messages are interned. */
export interface StepOutcome {
  readonly next: LocalState
  readonly sent: readonly Envelope[]
  readonly effects: Pick<Effects, 'notes' | 'settings' | 'history' | 'draws'>
  readonly violations: readonly StepViolation[]
  /** No node code ran, so, as in a simulation, properties do not observe the step. */
  readonly isUnobserved?: boolean
}

/** Private copies of a state and a message, for a handler to mutate. */
interface Copies {
  readonly state: Record<string, unknown>
  readonly message: AnyMessage | undefined
  /** Replacements for some shared objects; see `NodeRunner.run`. */
  readonly merged?: ReadonlyMap<object, object> | undefined
  /** Makes a generator's copies; see `NodeRunner.runInstrumented`. */
  readonly instrument?: <Value>(value: Value) => Value
}

/** The result of running a node's code. */
interface Execution extends Pick<StepOutcome, 'next' | 'violations'> {
  /** A generator discarded the message, as it does a late reply. */
  readonly isDiscarded?: true
  /**
   * For a generator, which makes its own copies: the copied objects that other nodes could reach
   * before the step.
   */
  readonly inherited?: readonly object[]
}

/**
 * Computes one step of one node. It changes neither the state nor the message that it is given. A
 * node has either handlers or a generator (a coroutine).
 */
export class NodeRunner {
  readonly sharing = new SharingAnalysis()
  /** The number of handler executions. */
  runs = 0
  /** Shared with a watchdog thread: `[progress counter, running node]`. */
  progressCounters: Int32Array | null = null

  private readonly ids: readonly NodeId[]
  private readonly specs: readonly NodeSpec[]
  private readonly contexts: readonly RecordingContext[]
  private readonly rules: LocalRules
  private readonly guard = new PredicateGuard()
  private readonly stepProperties: readonly Property[]

  constructor(
    nodes: Readonly<Record<NodeId, NodeSpec>>,
    operations: Readonly<Record<NodeId, readonly unknown[]>>,
    properties: readonly Property[],
    rules: LocalRules,
  ) {
    this.ids = Object.keys(nodes)
    this.specs = Object.values(nodes)
    this.rules = rules
    this.stepProperties = properties.filter(({ rule }) => rule?.type === 'step')
    this.contexts = this.ids.map((id, node) => {
      const ContextClass = this.isGenerator(node) ? GeneratorContext : RecordingContext
      const ctx = new ContextClass(id, nodes, operations[id] ?? [], rules.locations)
      ctx.recordsOutputs = properties.some(({ rule }) => rule?.type === 'outputs')
      return ctx
    })
    withDeterminismGuard(() => {
      for (const [node, ctx] of this.contexts.entries()) {
        this.sharing.addExternal([ctx.options, ctx.operations, ctx.nodes, ctx.peers])
        const state = createState(this.specs[node]!, ctx.self)
        validate(state, () => `the state of ${ctx.self}`)
        this.sharing.rememberObjects(state)
      }
    })
  }

  get hasStepProperties(): boolean {
    return this.stepProperties.length > 0
  }

  isGenerator(node: number): boolean {
    return this.specs[node]!.definition.run !== null
  }

  /** See `RecordingContext.onUnsupported`. */
  tolerateUnsupported(report: (objection: UsageError) => void): void {
    for (const ctx of this.contexts) ctx.onUnsupported = report
  }

  /** Returns the draws of a node's latest step, even if it was refused. */
  getLastDraws(node: number): Effects['draws'] {
    return this.contexts[node]!.effects.draws
  }

  /** Creates the local state of a node before its first boot, with some fields overridden. */
  createInitial(node: number, fields: Fields): LocalState {
    const spec = this.specs[node]!
    const state = withDeterminismGuard(() => createState(spec, this.ids[node]!))
    for (const field of Object.keys(fields))
      if (!(field in state))
        throw new UsageError(
          `Expected the initial states of ${this.ids[node]} to use only fields that '${spec.kind}' has (${Object.keys(state).join(', ')}), got '${field}'.${didYouMean(field, Object.keys(state))}`,
        )
    Object.assign(state, clone(fields))
    const [sharing] = this.sharing.analyze([state], [])
    const local = { node, up: false, state, timers: [], invoked: 0, ...sharing }
    return copyLocalState(this.rules.clock === undefined ? local : { ...local, now: 0 })
  }

  /**
   * Runs one step, on private copies (see `private-copies.ts`).
   * @param merged Replacements for some shared objects, which the handler receives uncopied.
   * @throws UsageError if the handler uses a feature that the model checker does not support.
   */
  run(before: LocalState, stimulus: Stimulus, merged?: ReadonlyMap<object, object>): StepOutcome {
    const effects = beginEffects(before, stimulus)
    const envelope = stimulus.type === 'deliver' ? stimulus.envelope : undefined
    if (envelope && envelope.over === undefined)
      reportIfUnhandled(this.specs[before.node]!.definition, envelope.message.type)
    if (!this.runsUserCode(before, stimulus)) return this.runUnobserved(before, stimulus, effects)
    // Copy them separately: an object that the state and the message both contain is two objects in
    // this step.
    const shared: object[] = []
    const state = copyWithShared(
      before.state,
      before,
      shared,
      this.sharing,
      merged,
    ) as Copies['state']
    const message =
      envelope && copyWithShared(envelope.message, envelope, shared, this.sharing, merged)
    const copies = { state, message, merged }
    const { next, violations, isDiscarded, inherited } = this.execute(
      before,
      stimulus,
      copies,
      effects,
    )
    if (isDiscarded) return this.runUnobserved(before, stimulus, effects)
    checkSharedObjects(
      this.ids[before.node]!,
      this.specs[before.node]!.kind,
      before,
      envelope,
      shared,
    )
    checkSentMessages(this.ids[before.node]!, effects.sentCopies)
    const outcome = this.completeOutcome(before, next, effects, inherited ?? shared, violations)
    if (envelope !== undefined && this.endsCall(envelope, effects)) {
      const mark = (sent: Envelope): Envelope =>
        sent.call === -envelope.call! ? { ...sent, freesCall: true } : sent
      return { ...outcome, sent: mapPacked(outcome.sent, mark) }
    }
    const isWriteBack =
      stimulus.type === 'timer' && stimulus.label.startsWith(`${writeBackTimer}\n`)
    return isWriteBack ? { ...outcome, violations: [], isUnobserved: true } : outcome
  }

  /**
   * Runs the handler, and the properties that compare the states before and after it, on copies
   * that the caller instruments (`copy`), and discards the results.
   * @returns False if the handler threw.
   * @throws UsageError if the handler uses a feature that the model checker does not support.
   */
  runInstrumented(
    before: LocalState,
    stimulus: Stimulus,
    copy: <Value>(value: Value) => Value,
  ): boolean {
    if (!this.runsUserCode(before, stimulus)) return true
    const effects = beginEffects(before, stimulus)
    const state = copy(before.state) as Copies['state']
    const message = stimulus.type === 'deliver' ? copy(stimulus.envelope.message) : undefined
    const { next, violations } = this.execute(
      before,
      stimulus,
      { state, message, instrument: copy },
      effects,
    )
    // The caller must learn which of a generator's inputs have become part of its state.
    if (this.isGenerator(before.node)) copy(next.state)
    if (this.stepProperties.length > 0)
      this.checkStep({ ...before, state: copy(before.state) }, next)
    return violations.length === 0
  }

  /**
   * False for steps that neither handlers nor properties observe: a tick, an incoming connection,
   * or a message without a handler.
   */
  private runsUserCode({ node, generator }: LocalState, stimulus: Stimulus): boolean {
    if (stimulus.type !== 'deliver') return stimulus.type !== 'tick'
    const { brings, over, message } = stimulus.envelope
    return (
      brings !== 'connect' &&
      (over !== undefined ||
        generator !== undefined ||
        this.specs[node]!.definition.on.has(message.type))
    )
  }

  /**
   * Whether a step consumed a request of a `loop` and sent its only reply, so that nothing else holds
   * the call id. Reusing any other id would match a late or second reply to a new call.
   */
  private endsCall({ from, to, call = 0, over }: Envelope, effects: Effects): boolean {
    if (call <= 0 || !this.specs[from]!.definition.loops) return false
    const isDuplicable = over === undefined && this.rules.mayDuplicate
    if (isDuplicable || this.isGenerator(to) || effects.hasReadCaller) return false
    return effects.sent.filter((sent) => sent.call === -call).length === 1
  }

  private runUnobserved(before: LocalState, stimulus: Stimulus, effects: Effects): StepOutcome {
    if (stimulus.type === 'deliver' && stimulus.envelope.brings === 'connect')
      return this.accept(before, stimulus.envelope, effects)
    const next = stimulus.type === 'tick' ? advanceOneTick(before, this.rules.clock!) : before
    return { next, sent: [], effects, violations: [], isUnobserved: true }
  }

  private execute(
    before: LocalState,
    stimulus: Stimulus,
    copies: Copies,
    effects: Effects,
  ): Execution {
    const asyncWork = new AsyncWorkDetector()
    const execution = withDeterminismGuard(() =>
      stimulus.type === 'crash'
        ? { next: this.crash({ ...before, state: copies.state }, effects), violations: [] }
        : asyncWork.watch(() => this.handle(before, stimulus, copies, effects)),
    )
    if (asyncWork.error !== null && execution.violations.length === 0) throw asyncWork.error
    return execution
  }

  private accept(before: LocalState, { over, message }: Envelope, effects: Effects): StepOutcome {
    const connections = this.openConnections(before, effects.sent)!
    if (before.up) connections.accept(over!, message)
    else connections.fail(over!, 'break')
    const sent = mapPacked(effects.sent, (outgoing) => this.toEnvelope(before.node, outgoing))
    return {
      next: { ...before, ends: connections.ends },
      sent,
      effects,
      violations: [],
      isUnobserved: true,
    }
  }

  private handle(
    before: LocalState,
    stimulus: Stimulus,
    copies: Copies,
    effects: Effects,
  ): Execution {
    const { node } = before
    const spec = this.specs[node]!
    const { kind, definition } = spec
    const ctx = this.contexts[node]!
    const files = before.files === undefined ? {} : clone(before.files)
    // A generator that has returned ignores every input, like a node without handlers.
    const generator =
      ctx instanceof GeneratorContext && (!before.up || before.generator !== undefined)
        ? new GeneratorStep(
            spec,
            ctx,
            before,
            this.sharing,
            copies.merged && [...copies.merged.values()],
            copies.instrument,
          )
        : null
    const { state } = generator ?? copies
    ctx.enter(effects, before.now ?? null, this.openConnections(before, effects.sent))
    if (this.rules.hasDisks)
      ctx.files = new ModelDisk(files, (label) => effects.settings.push(label))
    const input = prepareInput(stimulus, copies.message, ctx, files)
    // On a connection, only now is the type of a disconnect's notice known.
    if (input?.type === 'message') reportIfUnhandled(definition, input.name)
    this.runs++
    if (this.progressCounters !== null) {
      this.progressCounters[0]!++
      this.progressCounters[1] = node
    }
    const violations: StepViolation[] = []
    try {
      if (input !== null && generator === null) step(definition, state, input, ctx)
      else if (input !== null) {
        const envelope = stimulus.type === 'deliver' ? stimulus.envelope : undefined
        const isTaken = generator!.take(input, envelope)
        if (!isTaken && ctx.connection === '')
          return { next: before, violations, isDiscarded: true }
      }
    } catch (error) {
      violations.push({ property: noCrash.name, ...describeCrash(ctx.self, kind, error) })
    }
    // Rethrow an unsupported-feature error, which the handler may have caught.
    if (ctx.unsupportedError !== null) throw ctx.unsupportedError
    const after = copyLocalState(before)
    after.up = true
    after.state = state
    after.invoked = effects.invoked
    after.files = omitIfEmpty(files) ?? before.files
    // The node's connection endpoints.
    if (ctx.connections !== null) after.ends = ctx.connections.ends
    if (generator !== null) {
      after.generator = generator.nextLog
      after.calls = (ctx as GeneratorContext).calls
    }
    // Effects from before the exception are kept; then the node crashes.
    if (violations.length > 0) return { next: this.crash(after, effects), violations }
    const timers = listDiskTimers(files)
    for (const [label, duration] of effects.timers)
      if (!isDiskTimer(label)) timers.push(encodeSetTimer(this.rules, kind, label, duration))
    after.timers = timers
    return generator === null
      ? { next: after, violations }
      : { next: after, violations, inherited: generator.shared }
  }

  /** Drops volatile state, timers and connections, leaving the state that a restart begins with. */
  private crash(before: LocalState, effects: Effects): LocalState {
    const spec = this.specs[before.node]!
    const state = recoverState(
      spec,
      this.ids[before.node]!,
      getPersistentState(spec, before.state as Copies['state']),
    )
    const connections = this.openConnections(before, effects.sent)
    connections?.crash()
    const after = copyLocalState(before)
    after.up = false
    after.state = state
    after.timers = []
    after.files = omitIfEmpty(dropUnsynced(before.files ?? {}))
    after.generator = undefined
    if (connections !== null) after.ends = connections.ends
    return after
  }

  /** Adds the sharing analysis and the violations of step properties. */
  private completeOutcome(
    before: LocalState,
    after: LocalState,
    effects: Effects,
    previouslyShared: readonly object[],
    violations: readonly StepViolation[],
  ): StepOutcome {
    const messages = mapPacked(effects.sent, ({ message }) => message)
    // A duplicated message is shared between its deliveries, like a broadcast between its
    // recipients. A generator may keep any message that it sends in a local variable.
    const duplicates = this.isGenerator(before.node)
      ? messages
      : this.rules.mayDuplicate
        ? effects.sent.flatMap(({ to, over, message }) =>
            over === undefined && to !== this.ids[before.node] ? [message] : [],
          )
        : []
    const sharing = this.sharing.analyze(
      [after.state, ...messages, ...duplicates],
      previouslyShared,
    )
    const next = copyLocalState(after)
    next.shared = sharing[0]!.shared
    const sent = mapPacked(effects.sent, (outgoing, index) =>
      this.toEnvelope(before.node, outgoing, sharing[index + 1]),
    )
    if (this.stepProperties.length === 0) return { next, sent, effects, violations }
    return { next, sent, effects, violations: [...violations, ...this.checkStep(before, next)] }
  }

  private toEnvelope(
    from: number,
    { to, message, call, over, brings }: Outgoing,
    sharing?: Sharing,
  ): Envelope {
    // Field by field: a rest pattern or a spread takes many times as long.
    const plain = { from, to: this.ids.indexOf(to), message, shared: sharing?.shared }
    const envelope = call === undefined ? plain : { ...plain, call }
    return over === undefined ? envelope : { ...envelope, over, ...(brings && { brings }) }
  }

  private checkStep(before: LocalState, after: LocalState): StepViolation[] {
    const { node } = after
    return this.guard.run([{ id: this.ids[node]!, state: after.state }], () =>
      checkStepProperties(this.stepProperties, this.ids[node]!, this.specs[node]!, before, after),
    )
  }

  private openConnections({ node, ends }: LocalState, sent: Outgoing[]): ModelConnections | null {
    return this.rules.hasConnections ? new ModelConnections(this.ids[node]!, ends, sent) : null
  }
}

function beginEffects({ timers, invoked }: LocalState, { results }: Stimulus): Effects {
  return createEffects(mapPacked(timers, decodeTimer), invoked, results)
}

function omitIfEmpty(files: Files): Files | undefined {
  return Object.keys(files).length === 0 ? undefined : files
}

/**
 * Encodes a newly set timer for the model checker's state. The duration is rounded to ticks if time
 * is modelled (`clock`), kept if timers fire shortest first (`keepsDurations`), and otherwise
 * omitted. `kind` is the node's kind, for error messages.
 * @throws UsageError for a duration that the bounds cannot model.
 */
function encodeSetTimer(
  { keepsDurations, clock }: LocalRules,
  kind: string,
  label: string,
  duration: DurationRange,
): string {
  if (clock === undefined && !keepsDurations) return encodeTimer(label, null)
  const [name] = label.split('\n')
  if (clock !== undefined) return encodeTimer(label, roundToTicks(duration, clock, name!, kind))
  if (duration[0] === duration[1]) return encodeTimer(label, duration)
  throw new UsageError(
    `Expected the timers of '${kind}' to be set for a fixed time when they are verified as synchronous, as the shorter fires before the longer, but that of '${name}' is drawn; give it one time.`,
  )
}
