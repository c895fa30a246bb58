/**
 * Symmetry reduction is sound only if renaming nodes commutes with every step (equivariance): the
 * renamed node, given the renamed input, must reach the renamed state and send the renamed
 * messages. `pick(ctx.peers)` numbers its results differently after renaming, so it suffices that
 * some outcome does. The renamed input is checked in turn, which makes the sets of outcomes equal.
 */
import { UsageError } from '../../../simulator/kernel/errors.ts'
import {
  type Envelope,
  encodeDeliveryInput,
  encodeTimeoutInput,
  type LocalState,
} from '../states/nodes/local-state.ts'
import type { LocalStates } from '../states/nodes/local-states.ts'
import type { Stimulus } from '../states/nodes/stimulus.ts'
import type { Renaming } from './renaming.ts'

// A value and the list of its shared objects are renamed together, so that the list refers into it.
export function renameLocal(renaming: Renaming, local: LocalState): LocalState {
  const { node, state, timers, shared } = local
  return {
    ...local,
    node: renaming.to[node]!,
    ...renaming.apply({ state, timers, ...(shared && { shared }) }),
  }
}

/** Renames a message together with its sender and receiver. `renaming.to` maps node indices. */
export function renameEnvelope(
  renaming: Renaming,
  { from, to, message, shared }: Envelope,
): Envelope {
  const contents = renaming.apply({ message, ...(shared && { shared }) })
  return { from: renaming.to[from]!, to: renaming.to[to]!, ...contents }
}

/**
 * Checks that renaming commutes with one transition. `transition`, `before` and `input` are ids in
 * `local`, the tables of node states (`locals`), messages and transitions.
 * @returns The renamed transitions; none if the memoized ones differ only because they started
 * from an equal state with another order of keys.
 * @throws UsageError if the renamed node behaves differently.
 */
export function requireEquivariance(
  renaming: Renaming,
  local: LocalStates,
  transition: number,
  before: number,
  input: number,
): number[] {
  const source = local.locals.values[before]!
  const renamedSource = renameLocal(renaming, source)
  const stimulus = renameStimulus(renaming, local.decodeInput(input))
  const renamedInput =
    stimulus.type === 'deliver'
      ? encodeDeliveryInput(local.envelopes.intern(stimulus.envelope, false))
      : stimulus.type === 'timer'
        ? encodeTimeoutInput(local.timers.intern(stimulus.label))
        : input
  const first = local.transition(local.locals.intern(renamedSource, false), renamedInput)
  const length = local.transitions.countOutcomes(first)
  const outcomes = Array.from({ length }, (_, outcome) => first + outcome)

  const listSent = (id: number) =>
    local.transitionEffects[id]!.sent.map((envelope) => local.envelopes.values[envelope]!)
  const expectedState = local.locals.intern(
    renameLocal(renaming, local.locals.values[local.transitions.next(transition)]!),
    false,
  )
  const expectedSends = describeSends(
    local,
    listSent(transition).map((envelope) => renameEnvelope(renaming, envelope)),
  )
  const isExpected = (state: number, sent: readonly Envelope[]) =>
    state === expectedState && describeSends(local, sent) === expectedSends
  const matches = outcomes.filter((id) => isExpected(local.transitions.next(id), listSent(id)))
  if (matches.length > 0) return matches

  for (const id of outcomes) {
    // Run the handler on the exact renamed values, bypassing the memoized transition.
    const { next, sent } = local.runner.run(renamedSource, local.repeatChoices(id, stimulus))
    // Renaming loses hidden parts, for which the search will be repeated without symmetry.
    if (isExpected(local.locals.intern(next, false), sent) || local.runner.sharing.hasHiddenParts)
      return []
  }
  const node = local.ids[source.node]!
  const target = local.ids[renamedSource.node]!
  throw new UsageError(
    `Expected nodes of a symmetry to behave identically when their names are swapped, but what ${node} does on ${local.describeInput(input)} is not what ${target} does on ${local.describeInput(renamedInput)}; does a handler compare names, or go by their order? Then leave these nodes out of symmetry.`,
  )
}

/** Renames a node's decoded input. */
function renameStimulus(renaming: Renaming, stimulus: Stimulus): Stimulus {
  if (stimulus.type === 'deliver')
    return { type: 'deliver', envelope: renameEnvelope(renaming, stimulus.envelope) }
  return stimulus.type === 'timer'
    ? { type: 'timer', label: renaming.apply(stimulus.label) }
    : stimulus
}

/** Returns a key for a list of messages. It keeps the order of those between the same two nodes. */
function describeSends(local: LocalStates, sent: readonly Envelope[]): string {
  return sent
    .map((envelope) => ({
      link: `${envelope.from}>${envelope.to}`,
      id: local.envelopes.intern(envelope, false),
    }))
    .sort((a, b) => (a.link < b.link ? -1 : a.link > b.link ? 1 : 0))
    .map(({ id }) => id)
    .join()
}
