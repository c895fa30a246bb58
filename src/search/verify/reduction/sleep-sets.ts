/**
 * Sleep sets, for a breadth-first search: commuting steps are taken in one order. They consist of
 * whole groups of steps: those of one node that act on the messages of one sender. A node's
 * timeouts and faults are grouped with its messages to itself.
 *
 * Call a step quiet if it violates nothing, leaves the client history and the properties' memories
 * unchanged, and is observed without reading other nodes. A quiet step into the next depth puts the
 * groups of all lower nodes to sleep in the state that it reaches, except those to which it adds a
 * message. A sleeping group skips its quiet steps.
 *
 * No state is lost, or found late. Suppose that u is skipped after p·t, and that x = p·t·u belongs
 * to the next depth. As t changes neither the state of u's node nor the link that u acts on, u is
 * enabled in p and p·u·t = x. So t, of a higher node than u, also leads from this depth to x. Among
 * all steps that do, one of the highest node is therefore not skipped. This holds for every such t,
 * so the sleep set of a state is the union over the steps into it, which depends neither on their
 * order nor on their thread.
 */
import { none } from '../states/configurations.ts'
import type { LocalStates } from '../states/nodes/local-states.ts'

/** The position of the bit set of sleeping groups in a step's `effects` flags. */
export const sleepersShift = 7
/** Groups from this index on never sleep. */
const groupsMax = 31 - sleepersShift

/**
 * Returns the bit of a group. If there are many nodes, several senders share one; a bit above all
 * sleep sets stands for the groups that do not fit.
 */
export function getGroupBit({ ids }: LocalStates, node: number, sender: number): number {
  const groupsPerNode = Math.floor(groupsMax / ids.length) || 1
  return 1 << Math.min(groupsMax, groupsPerNode * node + (sender % groupsPerNode))
}

/** Returns the groups that a quiet step puts to sleep, as a bit set. `transition` may be `none`. */
export function findSleepers(local: LocalStates, node: number, transition: number): number {
  const { transitions, envelopes } = local
  let sleepers = getGroupBit(local, node, 0) - 1
  if (transition === none) return sleepers
  const end = transitions.sendsEnd(transition)
  for (let offset = transitions.sendsFrom(transition); offset < end; offset++)
    sleepers &= ~getGroupBit(
      local,
      envelopes.receivers.items[transitions.sends.items[offset]!]!,
      node,
    )
  return sleepers
}
