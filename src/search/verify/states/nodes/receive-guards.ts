import type { AnyMessage, NodeId } from '../../../../simulator/node/context.ts'
import type { Call, CallLog } from '../../audit/calls.ts'
import { PairTable } from '../pair-table.ts'
import { callPredicate } from '../user-callback.ts'
import type { LocalRules, LocalState } from './local-state.ts'
import type { EnvelopeTable, LocalStateTable } from './value-tables.ts'

/**
 * Evaluates the guards of `verify.receives`, which decide whether a node is ready for a message,
 * once per pair of node state (`local`) and message (`envelope`).
 */
export class ReceiveGuards implements CallLog {
  readonly name = 'receives'
  private readonly ids: readonly NodeId[]
  private readonly receives: LocalRules['receives']
  private readonly locals: LocalStateTable
  private readonly envelopes: EnvelopeTable
  private readonly resultCache = new PairTable()
  private readonly log: (readonly [local: number, envelope: number])[] = []

  constructor(
    ids: readonly NodeId[],
    receives: LocalRules['receives'],
    locals: LocalStateTable,
    envelopes: EnvelopeTable,
  ) {
    this.ids = ids
    this.receives = receives
    this.locals = locals
    this.envelopes = envelopes
  }

  /** Whether a node is ready for a message. */
  admits(local: number, envelope: number): boolean {
    if (this.receives === undefined) return true
    const known = this.resultCache.get(local, envelope)
    if (known >= 0) return known === 1
    const { locals, envelopes } = this
    const isReady = this.evaluate(locals.values[local]!, envelopes.values[envelope]!.message)
    this.resultCache.add(local, envelope, isReady ? 1 : 0)
    this.log.push([local, envelope])
    return isReady
  }

  /** Yields each evaluation so far, so that the symmetry and key-order checks can repeat it. */
  *calls(): Iterable<Call> {
    for (const [local, envelope] of this.log) {
      const { message } = this.envelopes.values[envelope]!
      yield { locals: [local], repeat: ([state], rename) => this.evaluate(state!, rename(message)) }
    }
  }

  /**
   * Whether each guard has the same result for every layout (key order and aliasing) of its
   * message.
   */
  agreesOnLayouts(): boolean {
    return this.log.every(([local, envelope]) => {
      const envelopes = this.envelopes.layouts.getStructures(envelope)
      const isConsistentIn = (state: LocalState) =>
        envelopes.every(
          ({ message }) => this.evaluate(state, message) === this.admits(local, envelope),
        )
      return (
        envelopes.length === 1 || this.locals.layouts.getStructures(local).every(isConsistentIn)
      )
    })
  }

  private evaluate({ node, state }: LocalState, message: AnyMessage): boolean {
    const id = this.ids[node]!
    const guard = this.receives?.[id]
    return (
      guard === undefined || Boolean(callPredicate(`receives.${id}`, () => guard(state, message)))
    )
  }
}
