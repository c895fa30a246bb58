import type { Micros } from '../../kernel/time.ts'
import type { Caller, Context, NodeId } from '../../node/context.ts'
import type { Intervals } from '../../protocols/failure-detection/intervals.ts'
import type { Ballot } from '../../protocols/paxos/ballot.ts'
import type { Consistency, Need } from './consistency.ts'
import type {
  Answer,
  CassandraMessage,
  Done,
  Heartbeat,
  Messages,
  PaxosRegisters,
  Promised,
  Proposal,
} from './messages.ts'
import type { CassandraSettings } from './options.ts'
import { Layout, type PlaceOf, type Ring } from './ring.ts'
import type { Row } from './rows.ts'

/** A node of a cluster. */
export interface CassandraNode {
  /** How often it has started. */
  generation: number
  ring: Ring | null
  /** What it holds, by key. */
  rows: Record<string, Row>
  /** Writes for nodes that have not got them, by a name of their own. */
  hints: Record<string, Hint>
  hintCount: number
  /** What it has promised, by key. */
  paxos: Record<string, PaxosRegisters>
  /** Digests of rows with tombstones that all replicas have. */
  repaired: Record<string, number>
  /** It was a member, and is none any more. */
  hasLeft: boolean
  moving: Moving
  /** The repair that it is doing. */
  repair: Repair | null
  /** What it coordinates at the moment. */
  requests: Record<string, Request>
  requestCount: number
  /** The time of its latest write, so that no two have the same. */
  lastTimestamp: Micros
  gossip: Gossip
}

export interface Hint {
  readonly node: NodeId
  readonly key: string
  readonly row: Row
  readonly storedAt: Micros
}

/** What a node knows that joins or leaves. */
export interface Moving {
  /** Who has told it to leave. */
  commands: readonly { readonly command: number; readonly caller: Caller }[]
  /** The ring on which the keepers are to agree. */
  proposed: Ring | null
  /** Who knows of the present ring, and with whom all has been exchanged that changes hands in it. */
  knownTo: NodeId[]
  streamed: NodeId[]
}

/** A comparison of all keys of which the node is the first replica with the others that hold them. */
export interface Repair {
  /** The first round brings the first replica what others have; a second one passes that on. */
  readonly round: 1 | 2
  hasLearned: boolean
  readonly name: string
  readonly command: number
  readonly caller: Caller
  /** What it had when the repair began, by key. */
  readonly digests: Readonly<Record<string, number>>
  waitsFor: readonly NodeId[]
  /** The leaves in which others differ. */
  readonly differing: Record<NodeId, readonly number[]>
}

/** What a node knows of who is there, and thinks of who is up: each decides that for itself. */
export interface Gossip {
  heartbeats: Record<NodeId, Heartbeat>
  /** When it heard of each the last time, and after what times before. */
  heard: Record<NodeId, { last: Micros; intervals: Intervals }>
  /** Who is down, and since when. */
  down: Record<NodeId, Micros>
  /** When it is to gossip next, and since when it has never been late to: before, it may have slept through news. */
  due: Micros
  awakeSince: Micros
}

/** A write under way. */
export interface Writing {
  readonly type: 'write'
  readonly key: string
  readonly row: Row
  readonly consistency: Consistency
  /** `null` once it is answered. */
  caller: Caller | null
  needs: readonly Need[]
  /** Who was sent it, who has it, and for whom it is kept as a hint. */
  sentTo: NodeId[]
  acknowledgedBy: NodeId[]
  hintedFor: NodeId[]
}

/** A read under way. */
export interface Reading {
  readonly type: 'read'
  readonly key: string
  readonly consistency: Consistency
  readonly caller: Caller
  needs: readonly Need[]
  sentTo: NodeId[]
  responses: Record<NodeId, { readonly digest: number; readonly row: Row | null }>
  /** What the replicas have together, and who of them has it all, once they are found to differ. */
  repaired: { readonly row: Row; readonly by: NodeId[] } | null
}

/** A lightweight transaction under way. */
export interface Proposing {
  readonly type: 'propose'
  readonly statement: Messages['select'] | Messages['update']
  readonly caller: Caller
  ballot: Ballot
  /** `back-off` when another coordinator has been promised more. */
  phase: 'prepare' | 'propose' | 'commit' | 'back-off'
  needs: readonly Need[]
  sentTo: readonly NodeId[]
  promises: Record<NodeId, Promised>
  /** Who has accepted the proposal, or has committed it. */
  answeredBy: NodeId[]
  refusedBy: NodeId[]
  proposal: Proposal | null
  /** What to answer when the proposal is through; `null` for one of others, after which the statement begins anew. */
  result: Answer | null
}

export type Request = Writing | Reading | Proposing

export type Timeout = 'gossip' | 'timeout' | 'speculate' | 'purge' | 'back-off' | 'move'

export type Ctx = Context<CassandraMessage, CassandraSettings, Timeout>

/** Begins a request; its name is its own, through restarts, too. */
export function newRequest(state: CassandraNode, request: Request): string {
  const name = `${state.generation}.${++state.requestCount}`
  state.requests[name] = request
  return name
}

export function endRequest(state: CassandraNode, name: string, ctx: Ctx): void {
  delete state.requests[name]
  ctx.cancel('timeout', name)
  ctx.cancel('speculate', name)
  ctx.cancel('back-off', name)
}

export function answer(caller: Caller, message: Answer | Done, ctx: Ctx): void {
  ctx.replyTo(caller, message)
}

export const isUp = ({ gossip }: CassandraNode, node: NodeId): boolean => gossip.down[node] === undefined

const layouts = new WeakMap<Ring, Layout>()

/** Where keys are by the ring that this node knows. */
export function layoutOf(ring: Ring, ctx: Ctx): Layout {
  let layout = layouts.get(ring)
  if (layout === undefined) {
    layout = new Layout(ring, placesOf(ctx), ctx.options)
    layouts.set(ring, layout)
  }
  return layout
}

export function placesOf(ctx: Ctx): PlaceOf {
  return (node) => {
    const { site, rack } = ctx.locate(node)
    return { site: site ?? '', rack: rack ?? '' }
  }
}
