import type { MessagesByType, NodeId } from '../../simulator/node/context.ts'
import type { Cell, KeyValueRequest, KeyValueResponse, Version } from '../problems/key-value.ts'
import type { Member } from './placement/placement.ts'
import type { View } from './view.ts'

/** A membership change requested by an administrator. */
export type MembershipChange = { readonly join: Member } | { readonly leave: NodeId }

/**
 * The messages between replicas, coordinators and the membership service. A `View` is a numbered
 * membership, a numeric `view` is its number, and a `Cell` is a versioned value.
 */
export type StoreMessage =
  | KeyValueRequest
  | KeyValueResponse
  // A coordinator and the replicas of a key.
  | {
      readonly type: 'query'
      readonly operation: string
      readonly view: number
      readonly key: string
    }
  | {
      readonly type: 'queried'
      readonly operation: string
      readonly view: number
      readonly cell: Cell
    }
  | {
      readonly type: 'store'
      readonly operation: string
      readonly view: number
      readonly key: string
      readonly cell: Cell
    }
  | { readonly type: 'stored'; readonly operation: string; readonly view: number }
  | { readonly type: 'newerView'; readonly view: View }
  // Handoff: between a node that gains keys in a new view and their previous replicas.
  | { readonly type: 'pull'; readonly view: View }
  | {
      readonly type: 'handedOver'
      readonly view: number
      readonly cells: Readonly<Record<string, Cell>>
    }
  /** The reply to a pull by a node that has installed the view but lost its data. */
  | { readonly type: 'empty'; readonly view: number }
  // Anti-entropy between two replicas.
  | {
      readonly type: 'compare'
      readonly view: number
      readonly versions: Readonly<Record<string, Version>>
    }
  | {
      readonly type: 'repair'
      readonly view: number
      readonly cells: Readonly<Record<string, Cell>>
      /** The keys for which the sender wants the recipient's newer cells. */
      readonly wanted: readonly string[]
    }
  // A node and the membership service. `hello` is the node's heartbeat; `number` and `complete`
  // describe its installed view. `incarnation` identifies its disk, and `admitted` means that it
  // may serve keys.
  | {
      readonly type: 'hello'
      readonly incarnation: number
      readonly admitted: boolean
      readonly number: number
      readonly complete: boolean
    }
  /** The node has received all its new keys in this view. */
  | { readonly type: 'transferred'; readonly incarnation: number; readonly view: number }
  /** `admitted` lists the recipient's incarnations that may serve keys. */
  | { readonly type: 'view'; readonly view: View; readonly admitted: readonly number[] }
  /**
   * Asks the node to confirm that it lost its disk. `admissions` is the number of its incarnations
   * admitted so far, all of which a reply proves dead.
   */
  | { readonly type: 'confirmLoss'; readonly admissions: number }
  /** The reply of an incarnation that is not admitted; it echoes `admissions`. */
  | { readonly type: 'lossConfirmed'; readonly incarnation: number; readonly admissions: number }
  // An administrator and the membership service.
  | { readonly type: 'change'; readonly sequence: number; readonly change: MembershipChange }
  | { readonly type: 'accepted'; readonly sequence: number }

export type Messages = MessagesByType<StoreMessage>
