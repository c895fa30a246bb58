// Finds the nodes to which a failed predicate objects, by giving nodes the state of a peer. A state is
// good if the predicate holds when all nodes of its kind have it. A node fails if the predicate is
// false when only that node keeps its own state.

import { groupBy, sortBy } from '../data/collections.ts'
import { overrideFields } from './guards/node-view-fields.ts'
import type { CheckResult, ClockedNodeView, NodeView, WatchedNodes } from './property.ts'

/** The work grows with the square of a kind's nodes, and with the good states that are tried. */
const peersMax = 200
const goodStatesMax = 5

/**
 * Returns the ids of the failing nodes. There are none if the predicate holds, or singles out no
 * node: it may fail for all, or only require two to agree.
 * @param bind Binds the predicate to some nodes.
 */
export function findFailingNodes(
  nodes: WatchedNodes,
  bind: (nodes: WatchedNodes) => () => CheckResult,
): string[] {
  const holdsWith = (replaced: readonly NodeView[], peer: NodeView) => {
    // A deadline in a state means something only on its own node's clock.
    const borrow = (key: keyof ClockedNodeView) => () => (peer as ClockedNodeView)[key]
    const fields = { state: borrow('state'), now: borrow('now'), steadyNow: borrow('steadyNow') }
    const chosen = new Set(replaced)
    const views = nodes.map((node) => (chosen.has(node) ? overrideFields(node, fields) : node))
    try {
      return bind(views)() === true
    } catch {
      // The predicate need not accept states that no run has.
      return false
    }
  }
  if (holdsWith([], nodes[0]!)) return []
  const members = nodes.filter(({ isThere }) => isThere !== false)
  return [...groupBy(members, ({ kind }) => kind).values()].flatMap((peers) => {
    if (peers.length > peersMax) return []
    const candidates: string[][] = []
    let good = peers.filter((peer) => holdsWith(peers, peer))
    for (let count = 0; good.length > 0; count++) {
      if (count === goodStatesMax) return []
      const peer = good[0]!
      const failing = peers.filter((_, index) => !holdsWith(peers.toSpliced(index, 1), peer))
      if (holdsWith(failing, peer)) candidates.push(failing.map(({ id }) => id))
      // The state of a node that passes beside this one would give the same result.
      good = good.filter((node) => failing.includes(node))
    }
    const [fewest = [], ...others] = sortBy(candidates, ({ length }) => length)
    const isTied = others.some(
      (ids) => ids.length === fewest.length && ids.some((id) => !fewest.includes(id)),
    )
    return isTied ? [] : fewest
  })
}
