// Operations on lists of nodes, sessions and the like.

import type { BaseContext, NodeId } from '../../simulator/node/context.ts'

/** A copy of `items` without `excluded`. */
export function without<Item>(items: readonly Item[], excluded: unknown): Item[] {
  return items.filter((item) => item !== excluded)
}

/** The items that are not among `excluded`. */
export function difference<Item>(items: readonly Item[], excluded: readonly unknown[]): Item[] {
  return items.filter((item) => !excluded.includes(item))
}

/** Appends `item` unless the list has it. */
export function addOnce<Item>(items: Item[], item: Item): void {
  if (!items.includes(item)) items.push(item)
}

export function listIds(nodes: readonly { readonly id: NodeId }[]): NodeId[] {
  return nodes.map(({ id }) => id)
}

export function indexById<Node extends { readonly id: NodeId }>(
  nodes: readonly Node[],
): Map<NodeId, Node> {
  return new Map(nodes.map((node) => [node.id, node]))
}

/** `numberedIds('n', 2)` is `['n1', 'n2']`, and `numberedIds('n', 2, 0)` is `['n0', 'n1']`. */
export function numberedIds(prefix: string, count: number, first = 1): NodeId[] {
  return Array.from({ length: count }, (_, index) => `${prefix}${first + index}`)
}

/** This node and its peers, in an order that is the same on all of them. */
export function listSameKindNodes({
  nodes,
  peers,
  self,
}: Pick<BaseContext, 'nodes' | 'peers' | 'self'>): NodeId[] {
  return nodes.filter((node) => node === self || peers.includes(node))
}
