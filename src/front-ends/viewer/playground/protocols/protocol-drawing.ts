import type { ComponentChildren, ComponentType } from 'preact'
import type { NodeStatus } from '../../../../simulator/trace/node-status.ts'
import type { PanelProps, ViewedNode } from '../../views/shared/protocol-view.ts'

/** The suffix of a `--hue-` variable of the style sheet. */
export type Hue = number | 'red' | 'blue' | 'green' | 'orange' | 'purple'

export interface NodeAppearance {
  /** Overrides the caption that the protocol's view gives. */
  readonly status?: Partial<NodeStatus>
  readonly hue?: Hue
  /** While it collects votes or promises: whether each voter's has arrived. */
  readonly votes?: readonly boolean[] | undefined
  /** A few characters below its name. */
  readonly detail?: string
  readonly isLocked?: boolean
}

export interface MessageAppearance {
  readonly label?: string
  readonly hue?: Hue
  /** For a reply: whether it grants or refuses the request. */
  readonly isGranted?: boolean | undefined
}

/** What the playground draws of a protocol, beyond the view that trace reports embed. */
export interface ProtocolDrawing<State = unknown, Message = unknown> {
  readonly kinds: readonly string[]
  readonly legend: string
  /** @param peers All nodes of these kinds. */
  describeNode(node: ViewedNode<State>, peers: readonly ViewedNode<State>[]): NodeAppearance
  describeMessage(message: Message): MessageAppearance
  /** Shown in the inspector, above the node's state. */
  renderDetails?(node: ViewedNode<State>): ComponentChildren
  /** Replaces the panel of the protocol's view. */
  readonly Panel?: ComponentType<PanelProps<State>>
  /** Drawn around the nodes, with its centre at the origin. */
  readonly Ring?: ComponentType<RingProps>
  /** For nodes that are drawn on the ring itself: where, from 0 to 1, clockwise from the top. */
  placeOnRing?(nodes: readonly ViewedNode[]): ReadonlyMap<string, number>
}

export interface RingProps {
  /** All nodes of the run. */
  readonly nodes: readonly ViewedNode[]
  readonly radius: number
  readonly getHue: (id: string) => Hue
  /** Whether its centre is free for a note. */
  readonly hasNote: boolean
}
