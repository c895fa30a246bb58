import { alwaysWithMemory } from '../checkers/always-with-memory.ts'
import type { Property } from '../checkers/property.ts'
import { clone } from '../data/clone.ts'
import { equal } from '../data/equal.ts'
import { formatValue } from '../data/format.ts'
import type { NodeId, NodeKind } from '../node/context.ts'
import type { Applied, LoggedCommand } from './sessions.ts'

/**
 * The problem *replicated log*: servers that apply the same commands in the same order, and clients that may ask any
 * of them. A protocol solves it if its servers answer these requests; then every workload, property and scenario
 * written for the problem fits it.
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
  /** Reads without a place in the log; answered from a state that no completed operation is missing from. */
  | { readonly type: 'query'; readonly command: unknown }

/** What stands in the log for a request that has a place there: only what all servers go by. */
export function loggedCommand(request: Exclude<LogRequest, { readonly type: 'query' }>): LoggedCommand {
  if (request.type === 'register') return { type: 'register' }
  const { type, session, sequence, command } = request
  return { type, session, sequence, command }
}

/** The answers to requests; a server that can't serve names who may, or `null`. */
export type LogResponse = Applied | { readonly type: 'notLeader'; readonly leader: NodeId | null }

/** How to see what a server has applied. */
export interface AppliedLog<State> {
  /** The index of the latest entry applied; 0 when there is none. */
  readonly lastApplied: (state: State) => number
  /** The entry at an index from 1 to `lastApplied`; `undefined` when a snapshot has replaced it. */
  readonly entry: (state: State, index: number) => unknown
}

/**
 * State machine safety: if a server has applied an entry at a given index, no other server ever applies a different
 * entry for it (Ongaro & Ousterhout 2014, Figure 3); Lamport's consistency of every slot.
 */
export function stateMachineSafety<State>(
  kind: NodeKind<State>,
  { lastApplied, entry }: AppliedLog<State>,
): Property {
  return alwaysWithMemory(
    'state machine safety',
    kind,
    () => ({
      /** By index. */
      chosen: [] as { entry: unknown; by: string }[],
      /** The index that each server has applied last. */
      seen: [] as number[],
    }),
    ({ chosen, seen }, state, { id, index: place }) => {
      const now = lastApplied(state)
      const before = seen[place] ?? 0
      if (now === before) return true
      seen[place] = now
      // A server that restarted applies its log again, from where its snapshot ends.
      for (let index = Math.min(before, now) + 1; index <= now; index++) {
        const applying = entry(state, index)
        if (applying === undefined) continue
        const first = (chosen[index] ??= { entry: applying, by: id })
        if (!isSameEntry(first.entry, applying))
          return `${id} applied ${formatValue(applying)} at index ${index}, where ${first.by} had applied ${formatValue(first.entry)}`
      }
      return true
    },
  )
}

/** What a server has made of the log so far. */
export interface AppliedState<State> extends Pick<AppliedLog<State>, 'lastApplied'> {
  /** The state that clients are answered from, as plain data. */
  readonly applied: (state: State) => unknown
}

/**
 * Servers that have applied the same part of the log have come to the same state, whether entry by entry or by a snapshot: what
 * state machines are replicated for (Schneider 1990, §2).
 */
export function sameLogSameState<State>(
  kind: NodeKind<State>,
  { lastApplied, applied }: AppliedState<State>,
): Property {
  return alwaysWithMemory(
    'same log, same state',
    kind,
    () => ({
      /** By the index up to which the log is applied. */
      states: [] as { state: unknown; by: NodeId }[],
      seen: [] as number[],
    }),
    ({ states, seen }, server, { id, index: place, up }) => {
      const index = lastApplied(server)
      if (!up || index === seen[place]) return true
      seen[place] = index
      const state = applied(server)
      const first = states[index]
      if (first === undefined) {
        states[index] = { state: clone(state), by: id }
        return true
      }
      return (
        equal(first.state, state) ||
        `after entry ${index} ${id} has come to ${formatValue(state)}, where ${first.by} had come to ${formatValue(first.state)}`
      )
    },
  )
}

/** Whether two entries are equal. Most are the same object, carried over by a message. */
export function isSameEntry(a: unknown, b: unknown): boolean {
  return a === b || equal(a, b)
}
