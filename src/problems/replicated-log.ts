import { alwaysWithMemory } from '../simulator/checkers/always-with-memory.ts'
import {
  capture,
  equalsCapture,
  restoreCapture,
} from '../simulator/checkers/changes/captured-state.ts'
import { isTracked, withChangeTracking } from '../simulator/checkers/changes/change-tracking.ts'
import type { Property } from '../simulator/checkers/property.ts'
import { clone } from '../simulator/data/clone.ts'
import { equal } from '../simulator/data/equal.ts'
import { formatValue } from '../simulator/data/format.ts'
import type { NodeId, NodeKind } from '../simulator/node/context.ts'
import type { Applied, LoggedCommand } from './sessions.ts'

/**
 * A client request to a *replicated log*, in which all servers apply the same commands in the same
 * order. Clients may contact any server. A protocol whose servers handle these requests works with
 * every workload, property and scenario written for replicated logs.
 */
export type LogRequest =
  /** Opens a session, in which commands take effect exactly once. */
  | { readonly type: 'register' }
  | {
      readonly type: 'command'
      readonly session: string
      readonly sequence: number
      readonly command: unknown
    }
  /** A linearizable read that is not appended to the log. */
  | { readonly type: 'query'; readonly command: unknown }

/** Converts a request to its log entry, keeping only the fields that replicas need. */
export function toLoggedCommand(request: WriteRequest): LoggedCommand {
  if (request.type === 'register') return { type: 'register' }
  const { type, session, sequence, command } = request
  return { type, session, sequence, command }
}

/**
 * A response to a `LogRequest`. `Applied` is the result of applying its entry. `notLeader` carries
 * a leader hint, or `null` if the leader is unknown.
 */
export type LogResponse = Applied | { readonly type: 'notLeader'; readonly leader: NodeId | null }

/** Accessors for the entries that a server has applied. */
export interface AppliedLog<State> {
  /** The index of the latest entry applied; 0 when there is none. */
  readonly lastApplied: (state: State) => number
  /** The entry at an index from 1 to `lastApplied`; `undefined` when a snapshot has replaced it. */
  readonly entry: (state: State, index: number) => unknown
}

/**
 * State machine safety: if a server has applied an entry at a given index, no other server ever
 * applies a different entry at that index (Ongaro & Ousterhout 2014, Figure 3). In Paxos terms,
 * this is agreement on every slot.
 */
export function stateMachineSafety<State>(
  kind: NodeKind<State>,
  { lastApplied, entry }: AppliedLog<State>,
): Property {
  return alwaysWithMemory(
    'state machine safety',
    kind,
    () => ({
      /** The first entry applied at each log index, and `by` which server. */
      chosen: [] as { entry: unknown; by: string }[],
      /** The last observed `lastApplied` of each server. */
      seen: [] as number[],
    }),
    ({ chosen, seen }, state, { id, index: nodeIndex }) => {
      const current = lastApplied(state)
      const before = seen[nodeIndex] ?? 0
      if (current === before) return true
      seen[nodeIndex] = current
      // A restarted server reapplies its log from the end of its snapshot.
      for (let index = Math.min(before, current) + 1; index <= current; index++) {
        const appliedEntry = entry(state, index)
        if (appliedEntry === undefined) continue
        const first = (chosen[index] ??= { entry: appliedEntry, by: id })
        if (!isSameEntry(first.entry, appliedEntry))
          return `${id} applied ${formatValue(appliedEntry)} at index ${index}, where ${first.by} had applied ${formatValue(first.entry)}`
      }
      return true
    },
  )
}

/** Accessors for a server's state machine. */
interface AppliedState<State> extends Pick<AppliedLog<State>, 'lastApplied'> {
  /** Returns the state machine's current state, as plain data. */
  readonly applied: (state: State) => unknown
}

/**
 * Servers that have applied the same log prefix have the same state, whether they applied it entry
 * by entry or installed a snapshot (Schneider 1990, §2).
 */
export function sameLogSameState<State>(
  kind: NodeKind<State>,
  { lastApplied, applied }: AppliedState<State>,
): Property {
  const property = alwaysWithMemory(
    'same log, same state',
    kind,
    () => ({
      /** The first state observed at each applied index, and the server that had it (`by`). */
      states: [] as { state: unknown; by: NodeId }[],
      // The last observed `lastApplied` of each server.
      seen: [] as number[],
    }),
    ({ states, seen }, server, node) => {
      const { id, index: nodeIndex, up } = node
      const index = lastApplied(server)
      if (!up || index === seen[nodeIndex]) return true
      seen[nodeIndex] = index
      const state = applied(server)
      const first = states[index]
      if (first === undefined) {
        states[index] = { state: isTracked(node) ? capture(state) : clone(state), by: id }
        return true
      }
      return (
        equalsCapture(first.state, state) ||
        `after entry ${index} ${id} has state ${formatValue(state)}, but ${first.by} had ${formatValue(restoreCapture(first.state))}`
      )
    },
  )
  return withChangeTracking(property, { [kind.kind]: applied })
}

/** Compares two entries. Equal entries are usually the same object, shared through a message. */
export function isSameEntry(a: unknown, b: unknown): boolean {
  return a === b || equal(a, b)
}

/** A request that is appended to the log. */
export type WriteRequest = Exclude<LogRequest, { type: 'query' }>
