import { getField, setField } from '../../simulator/data/kind.ts'
import type { Caller, Context, NodeId } from '../../simulator/node/context.ts'
import { type Cell, compareVersions, neverWritten, type Version } from '../problems/key-value.ts'
import { preferenceList, receivesKey } from './preference-list.ts'
import type { StoreOptions, StoreSettings } from './settings.ts'
import type { StoreMessage } from './store-messages.ts'
import type { View } from './view.ts'

/** A coordinator's state for an in-flight get or put (DeCandia et al. 2007, §4.5). */
export interface Operation {
  readonly id: string
  readonly caller: Caller
  readonly kind: 'get' | 'version' | 'put'
  readonly key: string
  /**
   * The view (numbered membership) in which the current phase began. Only responses from this view
   * count.
   */
  view: number
  phase: 'query' | 'update'
  /** The newest cell (versioned value) seen so far, which the update phase stores. */
  cell: Cell
  /** The replicas known to have `cell`. */
  holders: NodeId[]
  /** The replicas that answered the query. */
  answered: NodeId[]
  retries: number
}

/** The state of a node of the store. */
export interface StoreNode {
  id: NodeId
  settings: StoreSettings
  /** Identifies the node's disk: it changes when the disk is lost. 0 before the first boot. */
  incarnation: number
  /**
   * Whether the membership service has admitted this incarnation, which allows it to serve keys.
   */
  admitted: boolean
  /** The number of starts with this disk. */
  boots: number
  view: View | null
  /** The versioned value of each key. */
  cells: Record<string, Cell>
  operations: Operation[]
  operationCount: number
  /**
   * The nodes of the previous membership (`view.base`) whose data has been merged. Includes this
   * node if it kept its disk.
   */
  handedOver: NodeId[]
  /** The nodes of the view's base that have installed the view but lost their data. */
  emptySources?: NodeId[]
  /** Whether this node has received all its new keys in the current view. */
  transferred: boolean
  /** How many keys this node received because of changes of membership. */
  received: number
  /** The latest write that this node acknowledged to a client. Used only by properties. */
  acknowledged: (Version & { readonly key: string }) | null
}

export type StoreTimeout = 'hello' | 'retry' | 'pull' | 'repair'
export type StoreContext = Context<StoreMessage, StoreOptions, StoreTimeout>

/** The nodes that hold `key` in the view that `state` has installed. */
export function getReplicas(state: StoreNode, view: View, key: string): readonly NodeId[] {
  return preferenceList(state.settings, view.members, key)
}

/**
 * Returns whether the node serves `key`: it is admitted, is one of the key's replicas, and is not
 * waiting to receive the key from its previous replicas.
 */
export function servesKey(state: StoreNode, view: View, key: string): boolean {
  if (!state.admitted || !getReplicas(state, view, key).includes(state.id)) return false
  return view.complete || !receivesKey(state.settings, view, state.id, key)
}

export function getCell(state: StoreNode, key: string): Cell {
  return getField(state.cells, key) ?? neverWritten
}

/** Stores `cell` if it is newer than the local one, and returns whether it was. */
export function mergeCell(state: StoreNode, key: string, cell: Cell): boolean {
  if (compareVersions(cell, getCell(state, key)) <= 0) return false
  setField(state.cells, key, cloneCell(cell))
  return true
}

export function cloneCell({ counter, writer, value }: Cell): Cell {
  return { counter, writer, value }
}

/** Sends a heartbeat to the membership service, which replies if it has a newer view. */
export function sendHello({ incarnation, admitted, view }: StoreNode, ctx: StoreContext): void {
  ctx.send(ctx.options.membership, {
    type: 'hello',
    incarnation,
    admitted,
    number: view?.number ?? 0,
    complete: view?.complete ?? false,
  })
}
