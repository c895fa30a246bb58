import type { ComponentType } from 'preact'
import type { NodeSnapshot } from '../../../../failures/recording/rewinder.ts'
import type { NodeId } from '../../../../simulator/node/context.ts'
import type { NodeStatus } from '../../../../simulator/trace/node-status.ts'

/** A node's current state, as passed to a view. */
export interface ViewedNode<State = unknown> extends NodeSnapshot {
  readonly kind: string
  readonly isUserKind?: true
  readonly state: State
}

/** A protocol-specific visualization, shown in addition to the generic state trees. */
export interface ProtocolView<State = unknown> {
  /** The heading, such as `Logs`. */
  readonly title: string
  /** The node kinds that it displays. */
  readonly kinds: readonly string[]
  /** A node's role and epoch, for its lane and the cluster ring. */
  getStatus(state: State, id: NodeId): ViewStatus | null
  /** Renders all nodes of these kinds together. */
  readonly Panel: ComponentType<PanelProps<State>>
}

export interface PanelProps<State = unknown> {
  readonly nodes: readonly ViewedNode<State>[]
}

/** By default a status has no epoch and is not emphasized. */
export type ViewStatus = Pick<NodeStatus, 'role'> & Partial<NodeStatus>

/** Whether a view displays a node. A user's kind may share only its name with a built-in one. */
export function isViewOf(
  { kinds }: Pick<ProtocolView, 'kinds'>,
  { kind, isUserKind }: Pick<ViewedNode, 'kind' | 'isUserKind'>,
): boolean {
  return !isUserKind && kinds.includes(kind)
}
