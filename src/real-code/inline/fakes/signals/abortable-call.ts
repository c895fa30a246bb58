// Decides what an `AbortSignal` does to a call. A fake stands for both a driver and its server, but
// the delays of a request and a reply are outside its method. So a method that handles the signal
// decides the outcome while it runs. Otherwise the call rejects at once, with the error that the
// method would throw, unless the method would resolve or has already granted something.

import { isObject } from '../../../../simulator/data/kind.ts'
import { emitDiagnostic } from '../../../../simulator/kernel/diagnostics.ts'
import { trackCallSignal } from '../../../shared/describe/unused-timeouts.ts'
import { noteIgnoredSignal } from '../../checks/fake-usage.ts'
import { type Method, mayBeRow } from '../../values.ts'
import type { AbortReaction } from '../fake-discoveries.ts'
import type { MethodUse } from '../method-use.ts'
import { findClosingMethod, ignoreRejection, startsSession } from '../sessions.ts'
import type { ConnectedFake } from '../value-transfer.ts'
import { createAbortError } from './abort-error.ts'
import { awaitReaction, ignoresSignal, repeatMethod, startProbe } from './abort-probe.ts'
import { canReadSignal, listSignalFields, watchSignalFields } from './signal-arguments.ts'
import { SignalUse, watchSignal } from './signal-use.ts'

interface Rejection {
  readonly error: unknown
  /** Whether the method handles its signal, and so would grant nothing after this error. */
  readonly isForMethod: boolean
}

export class AbortableCall {
  private readonly fake: ConnectedFake
  private readonly use: MethodUse
  private readonly name: string
  /** The calls with one key share their reactions. */
  private readonly key: string
  private readonly signal: AbortSignal
  /** The method, or the query that is awaited. */
  private readonly target: object
  private readonly apply: () => unknown
  private phase: 'request' | 'method' | 'reply' = 'request'
  private isPending = true
  private execution:
    | { readonly signalUse: SignalUse; readonly outcome: Promise<unknown> }
    | undefined
  /** Gives back the method's result, if that is a lock or the like. */
  private release: (() => unknown) | undefined
  private rejection: Rejection | undefined
  private rejectCall: (error: unknown) => void = () => {}

  constructor(
    fake: ConnectedFake,
    use: MethodUse,
    name: string,
    target: object,
    apply: () => unknown,
  ) {
    this.fake = fake
    this.use = use
    this.name = `${fake.name}.${name}`
    this.key = `${this.name}(${listSignalFields(use.args).join()})`
    this.signal = use.signal!
    this.target = target
    this.apply = apply
  }

  /** Call it before the request is sent. If it returns a rejection, send none. */
  start(): Promise<never> | undefined {
    const requested = this.fake.context.discoveries.requestedProbes.get(this.key)
    if (requested && this.fake.context.run.purpose !== 'discovery')
      this.findOrProbe(this.nameProbe('first call', requested), () => this.repeat(requested))
    const rejection = this.signal.aborted ? this.chooseRejection() : undefined
    return rejection && Promise.reject(rejection.error)
  }

  /** @param rejectCall Rejects the caller's promise, and leaves the request in flight. */
  watch(rejectCall: (error: unknown) => void): void {
    this.rejectCall = rejectCall
    const listen = () =>
      watchSignal(this.signal, this.use.caller.run, () => {
        const { isAlive, isDurable } = this.use.caller
        if (this.phase === 'method') this.execution!.signalUse.noteAbort()
        if (this.isPending && (isAlive || isDurable)) this.reject(this.chooseRejection())
      })
    if (this.use.caller.describer === undefined) listen()
    else trackCallSignal(this.signal, listen)
  }

  /** Call it when the reply has arrived, or the connection is lost. */
  finish(): void {
    if (this.isPending && this.use.hasAsyncCallback && this.execution?.signalUse.hasMissedAbort)
      reportAssumedLock(this.name)
    this.isPending = false
  }

  /** Handles the request on the fake's node. */
  run(execute: () => Promise<unknown>): Promise<unknown> {
    const { signal, rejection } = this
    if (rejection?.isForMethod && this.use.args.some((value) => typeof value === 'function'))
      return Promise.reject(rejection.error)
    const signalUse = new SignalUse(signal, this.fake.pool.server!)
    // Without the delay of the request, the listeners would have been added in time.
    signalUse.callsLateListeners = signal.aborted && this.isPending
    const outcome = this.canReadSignal() ? signalUse.observe(execute) : execute()
    this.execution = { signalUse, outcome }
    this.phase = 'method'
    outcome.catch((error) => {
      this.phase = 'reply'
      // A driver needs no reply to report an abort.
      if (signal.aborted && this.isPending) this.reject({ error, isForMethod: true })
    })
    return outcome
  }

  noteResult(result: unknown): void {
    this.phase = 'reply'
    if (result !== this.fake.root && result !== this.use.access.receiver)
      this.release = findRelease(result)
    if (this.rejection?.isForMethod) ignoreRejection(this.release?.())
  }

  private reject(rejection: Rejection | undefined): void {
    if (rejection === undefined) return
    this.isPending = false
    this.rejection = rejection
    if (this.phase === 'method' && !rejection.isForMethod) noteIgnoredSignal(this.name)
    this.rejectCall(rejection.error)
  }

  /** Returns `undefined` if the call waits for the fake, or for a probe. */
  private chooseRejection(): Rejection | undefined {
    const { fake, use, signal } = this
    const { run } = fake.context
    // A method that is being probed may have passed its signal on to another fake.
    const isInProbe = run.purpose === 'probe' && use.caller.isDurable
    if (isInProbe || run.purpose === 'discovery' || run.isOver || !this.canReadSignal())
      return { error: signal.reason, isForMethod: false }
    if (this.hasGranted() && this.execution?.signalUse.isUsed) return undefined
    if (this.phase === 'method' && this.isLeftToMethod()) return undefined
    const reaction = this.findInitialReaction()
    if (reaction?.kind !== 'rejects' && reaction?.kind !== 'ignores') return undefined
    const isForMethod = reaction.kind === 'rejects'
    if (isForMethod && this.hasGranted()) return undefined
    const owners = [this.target, use.access.receiver ?? fake.root, fake.root]
    return { error: createAbortError(reaction, signal.reason, owners), isForMethod }
  }

  private canReadSignal(): boolean {
    const { target, use } = this
    // A query builder may have stored the signal of an earlier step.
    return use.access.signal !== undefined || canReadSignal(target as Method, use.args)
  }

  /** Unlike the end of a lock's callback, the commit of a transaction can time out. */
  private hasGranted(): boolean {
    const { hasAsyncCallback, hasCalls } = this.use
    return this.release !== undefined || (hasAsyncCallback && !(hasCalls && this.phase === 'reply'))
  }

  private isLeftToMethod(): boolean {
    const { hasStoppedListening } = this.execution!.signalUse
    return hasStoppedListening || this.findRunningReaction()?.kind !== 'ignores'
  }

  /** How the method reacts if its signal fires while it runs. */
  private findRunningReaction(): AbortReaction | undefined {
    const { signalUse, outcome } = this.execution!
    const { environment } = this.fake.context.run
    const abortedAt = environment.now
    const isListening = signalUse.listeners.size > 0
    return this.findOrProbe(this.nameProbe(isListening ? 'listening' : 'running'), async () => {
      const reaction = await awaitReaction(outcome, this.signal)
      // The uses of a signal that it has derived with `AbortSignal.any` are not observed.
      const seemsToReact = environment.now === abortedAt || this.hasGranted()
      const hasReacted = isListening || signalUse.hasSeenAbort || (signalUse.isUsed && seemsToReact)
      return hasReacted ? reaction : ignoresSignal
    })
  }

  /**
   * How the method reacts to a signal that has fired before it starts. The test's first call shows
   * that, whichever run needs it. A method that ignored the signal then may use it in this state.
   */
  private findInitialReaction(): AbortReaction | undefined {
    const { run, discoveries } = this.fake.context
    const name = this.nameProbe('first call')
    const reaction = discoveries.abortReactions.get(name)
    if (reaction === undefined && run.purpose !== 'probe') {
      discoveries.requestedProbes.set(this.key, AbortSignal.abort(this.signal.reason))
      run.refuse(discoveries.requestRestart(name))
    }
    if (reaction?.kind !== 'ignores') return reaction
    return this.findOrProbe(this.nameProbe(this.phase), () => this.repeat(this.signal))
  }

  private async repeat(fired: AbortSignal): Promise<AbortReaction> {
    const { signal, fake, use } = this
    const readsAnotherField = watchSignalFields(use.args, signal)
    const reaction = await repeatMethod(
      this.apply,
      () => new SignalUse(signal, fake.pool.server!, fired),
    )
    return readsAnotherField() ? { kind: 'reads another field' } : reaction
  }

  private findOrProbe(
    name: string,
    findReaction: () => Promise<AbortReaction>,
  ): AbortReaction | undefined {
    const { pool, context } = this.fake
    const { run, discoveries } = context
    if (run.purpose === 'probe') return undefined
    const known = discoveries.abortReactions.get(name)
    if (known !== undefined) return known
    const start = () => startProbe(name, discoveries, pool.server!, findReaction)
    run.purpose = 'probe'
    // The test's body starts before the fake's node.
    if (pool.server === undefined) this.use.caller.wake(start)
    else start()
    return undefined
  }

  /** A driver may have one error for a timeout, and another for a cancellation. */
  private nameProbe(probe: string, { reason } = this.signal): string {
    return `how ${this.key} handles ${Object(reason).name ?? 'an abort'} (${probe})`
  }
}

/** No run can show whether an async callback holds a lock, or computes an update that can time out. */
function reportAssumedLock(call: string): void {
  emitDiagnostic({
    code: 'ignored-signal',
    case: 'assumed-lock',
    subject: `${call}/callback`,
    message: `a call of ${call} went on although its signal fired, because the method had used the signal and then started an async callback, as a lock does. If the real call can still time out, as an update can, remove the signal from the fake. Accept this only if the callback holds a lock (see docs/fake-rules.md#async-callbacks).`,
  })
}

/** A connection needs no such function, because it is closed whenever its reply is lost. */
function findRelease(result: unknown): (() => unknown) | undefined {
  if (typeof result === 'function') return result as Method
  if (!isObject(result) || !mayBeRow(result) || startsSession(result)) return undefined
  const key = findClosingMethod(result)
  return key === undefined ? undefined : () => (result as Record<string, Method>)[key]!()
}
