import { clone } from '../../simulator/data/clone.ts'
import { equal } from '../../simulator/data/equal.ts'
import { formatValue } from '../../simulator/data/format.ts'
import type { NodeKind } from '../../simulator/node/context.ts'
import * as is from '../../simulator/options/checks.ts'
import { refuseExtraArgument } from '../../simulator/options/extra-arguments.ts'
import { alwaysWithMemory } from '../../simulator/properties/always-with-memory.ts'
import { watchView } from '../../simulator/properties/arguments.ts'
import { type EventuallyOptions, eventually } from '../../simulator/properties/eventually.ts'
import {
  guardHiddenChanges,
  type HiddenChangeGuard,
} from '../../simulator/properties/guards/hidden-changes.ts'
import { isHealthy } from '../../simulator/properties/healthy-nodes.ts'
import type { Property } from '../../simulator/properties/property.ts'

/** A client's request that a value be chosen. Clients repeat it until they get a response. */
export type ConsensusRequest = { readonly type: 'propose'; readonly value: string }

/** The response to a proposal: the chosen value, which may be another client's. */
export type ConsensusResponse = { readonly type: 'decided'; readonly value: string }

/**
 * Returns the value that a node has decided, or `null` or `undefined` if it is undecided. This
 * connects a protocol to the *consensus* properties: exactly one proposed value is chosen, and
 * learners learn only that value (Lamport, "Paxos Made Simple", 2001, §2.1).
 */
export type Decided<State> = (state: State) => unknown

/**
 * Agreement: all nodes that decide choose the same value and never change it, even across crashes.
 */
export function agreement<State>(kind: NodeKind<State>, decided: Decided<State>): Property {
  refuseExtraArgument('agreement', 2, arguments)
  const watchedView = watchView(decided)
  return {
    ...alwaysWithMemory(
      'agreement',
      kind,
      // The history variable: the first decision, and the node that made it.
      () => ({ first: null as FirstDecision | null }),
      (memory, state, { id }) => {
        const decision = watchedView(state)
        if (decision === null || decision === undefined) return true
        memory.first?.checkUnchanged?.()
        memory.first ??= {
          value: clone(decision),
          by: id,
          ...guardHiddenChanges('agreement', decision),
        }
        return (
          equal(memory.first.value, decision) ||
          `${id} decided ${formatValue(decision)}, where ${memory.first.by} had decided ${formatValue(memory.first.value)}`
        )
      },
    ),
    watchedView,
  }
}

interface FirstDecision extends HiddenChangeGuard {
  readonly value: unknown
  readonly by: string
}

/**
 * Validity: only a value that was proposed is decided ("only a value that has been proposed may be
 * chosen").
 */
export function validity<State>(
  kind: NodeKind<State>,
  decided: Decided<State>,
  proposed: readonly unknown[],
): Property {
  is.list(is.anything)(proposed, 'the proposed values of validity()')
  const watchedView = watchView(decided)
  const property = alwaysWithMemory(
    'validity',
    kind,
    () => ({}),
    (_memory, state, { id }) => {
      const decision = watchedView(state)
      if (decision === null || decision === undefined) return true
      return (
        proposed.some((value) => equal(value, decision)) ||
        `${id} decided ${formatValue(decision)}, which nobody proposed`
      )
    },
  )
  return { ...property, watchedView }
}

/**
 * Termination: once a majority is up and messages arrive, every node decides. `within` is the
 * deadline after faults stop, in µs.
 */
export function everyoneDecides<State>(
  kind: NodeKind<State>,
  decided: Decided<State>,
  options: EventuallyOptions = {},
): Property {
  return eventually(
    'everyone decides',
    kind,
    (states, nodes) => {
      const undecided = nodes.filter(
        (node, index) => isHealthy(node) && (decided(states[index]!) ?? null) === null,
      )
      return (
        undecided.length === 0 || `${undecided.map(({ id }) => id).join(', ')} have not decided`
      )
    },
    options,
  )
}
