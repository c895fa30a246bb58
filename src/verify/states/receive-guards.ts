import type { AnyMessage } from '../../node/context.ts'
import type { Call, CallLog } from '../audit/calls.ts'
import type { Layouts } from '../audit/layouts.ts'
import type { Interned } from './interned.ts'
import type { Envelope, LocalRules, LocalState } from './local-state.ts'
import { PairTable } from './pair-table.ts'
import { asked } from './user-callback.ts'

/** The tables of `LocalStates` that guards read. */
interface GuardInputs {
  readonly ids: readonly string[]
  readonly rules: LocalRules
  readonly locals: Interned<LocalState>
  readonly envelopes: Interned<Envelope>
  readonly localLayouts: Layouts<LocalState>
  readonly envelopeLayouts: Layouts<Envelope>
}

/** The guards of `verify.receives`, each evaluated once for a local state and a message. */
export class ReceiveGuards implements CallLog {
  readonly name = 'receives'
  private readonly local: GuardInputs
  private readonly known = new PairTable()
  private readonly log: (readonly [local: number, envelope: number])[] = []

  constructor(local: GuardInputs) {
    this.local = local
  }

  /** Whether a node is ready for a message. */
  admit(local: number, envelope: number): boolean {
    if (this.local.rules.receives === undefined) return true
    const known = this.known.get(local, envelope)
    if (known >= 0) return known === 1
    const { locals, envelopes } = this.local
    const isReady = this.evaluate(locals.values[local]!, envelopes.values[envelope]!.message)
    this.known.add(local, envelope, isReady ? 1 : 0)
    this.log.push([local, envelope])
    return isReady
  }

  *calls(): Iterable<Call> {
    for (const [local, envelope] of this.log) {
      const { message } = this.local.envelopes.values[envelope]!
      yield { locals: [local], repeat: ([state], rename) => this.evaluate(state!, rename(message)) }
    }
  }

  /** Whether each guard has the same result for every layout of its message. */
  agreesOnLayouts(): boolean {
    const { localLayouts, envelopeLayouts } = this.local
    return this.log.every(([local, envelope]) => {
      const envelopes = envelopeLayouts.structuresOf(envelope)
      const agreesIn = (state: LocalState) =>
        envelopes.every(({ message }) => this.evaluate(state, message) === this.admit(local, envelope))
      return envelopes.length === 1 || localLayouts.structuresOf(local).every(agreesIn)
    })
  }

  private evaluate({ node, state }: LocalState, message: AnyMessage): boolean {
    const id = this.local.ids[node]!
    const guard = this.local.rules.receives?.[id]
    return guard === undefined || Boolean(asked(`receives.${id}`, () => guard(state, message)))
  }
}
