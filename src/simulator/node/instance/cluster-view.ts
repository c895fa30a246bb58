import type { NodeId } from '../context.ts'

/**
 * A node's view of the cluster. The lists are shared between nodes, since per-node peer lists would
 * take quadratic memory.
 */
export interface ClusterView {
  /** All nodes, in the order of their declaration. */
  readonly nodes: readonly NodeId[]
  /** The nodes of this node's kind, including itself. */
  readonly sameKindNodes: readonly NodeId[]
  /** This node's index in `sameKindNodes`. */
  readonly at: number
}

/** Up to this many nodes, a scan is faster than two map lookups. */
const linearScanMax = 8

const memberSets = new WeakMap<readonly NodeId[], ReadonlySet<NodeId>>()

/** Tests membership in a shared node list. */
export function isOfKind(sameKindNodes: readonly NodeId[], node: NodeId): boolean {
  if (sameKindNodes.length <= linearScanMax) return sameKindNodes.includes(node)
  let memberSet = memberSets.get(sameKindNodes)
  if (memberSet === undefined) {
    memberSet = new Set(sameKindNodes)
    memberSets.set(sameKindNodes, memberSet)
  }
  return memberSet.has(node)
}

/** Creates each node's view. A node with `peerOf` counts as one of that kind. */
export function createClusterViews(
  nodes: readonly NodeId[],
  specs: Readonly<Record<NodeId, { readonly kind: string; readonly peerOf?: string }>>,
): ClusterView[] {
  const kinds = new Map<string, NodeId[]>()
  const views: ClusterView[] = []
  for (const node of nodes) {
    const name = specs[node]!.peerOf ?? specs[node]!.kind
    const sameKindNodes = kinds.get(name) ?? []
    views.push({ nodes, sameKindNodes, at: sameKindNodes.length })
    sameKindNodes.push(node)
    kinds.set(name, sameKindNodes)
  }
  return views
}
