import { clone } from '../../simulator/data/clone.ts'
import { equal } from '../../simulator/data/equal.ts'
import { formatValue } from '../../simulator/data/format.ts'
import type { NodeId, NodeKind } from '../../simulator/node/context.ts'
import { alwaysWithMemory } from '../../simulator/properties/always-with-memory.ts'
import { validateProperty, watchView } from '../../simulator/properties/arguments.ts'
import {
  capture,
  equalsCapture,
  isIncremental,
  restoreCapture,
} from '../../simulator/properties/changes/captured-state.ts'
import {
  isTracked,
  withChangeTracking,
} from '../../simulator/properties/changes/change-tracking.ts'
import {
  guardHiddenChanges,
  type HiddenChangeGuard,
} from '../../simulator/properties/guards/hidden-changes.ts'
import {
  createMemoryProperty,
  filterByKind,
  type NodeView,
  type Property,
} from '../../simulator/properties/property.ts'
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
 *
 * Replacing or mutating an applied entry is a violation too. After each step, `verify` compares all
 * entries. A run compares the latest 8 again, and all of them after a rollback and at its end.
 * So `entry` must return `undefined`, not a placeholder, for every index that a snapshot covers.
 */
export function stateMachineSafety<State>(
  kind: NodeKind<State>,
  options: AppliedLog<State>,
): Property {
  // A misspelt field in either accessor would leave nothing to compare.
  const watchedView = watchView((isFound: boolean) => isFound || undefined)
  const watched: AppliedLog<State> = {
    lastApplied(state) {
      const index = options.lastApplied(state)
      if (index === undefined) watchedView(false)
      return index
    },
    entry(state, index) {
      const entry = options.entry(state, index)
      watchedView(entry !== undefined)
      return entry
    },
  }
  const { monitor } = compareAppliedLogs(kind, watched, 8)
  return { ...compareAppliedLogs(kind, watched, Infinity), monitor, watchedView }
}

/**
 * State machine safety. By default, it compares each entry only when it is applied, which suffices
 * if entries are immutable and `lastApplied` decreases only in a crash.
 * @param depth How many of the entries that a running server had already applied to compare again.
 */
export function compareAppliedLogs<State>(
  kind: NodeKind<State>,
  { lastApplied, entry }: AppliedLog<State>,
  depth = 0,
): Property {
  const name = 'state machine safety'
  validateProperty('alwaysWithMemory', name, kind)
  const compare = (chosen: ChosenEntry[], { id, state }: NodeView<State>, after: number) => {
    for (let index = Math.max(after, 0) + 1; index <= lastApplied(state); index++) {
      const applied = entry(state, index)
      if (applied === undefined) continue
      chosen[index]?.checkUnchanged?.()
      const first = (chosen[index] ??= depth
        ? { entry: clone(applied), by: id, ...guardHiddenChanges(name, applied) }
        : { entry: applied, by: id })
      if (!isSameEntry(first.entry, applied))
        return `${id} applied ${formatValue(applied)} at index ${index}, where ${first.by} had applied ${formatValue(first.entry)}`
    }
    return true
  }
  return createMemoryProperty(name, [kind.kind], {
    memory: () => ({
      chosen: [] as ChosenEntry[],
      /** The last observed `lastApplied` of each server. */
      seen: [] as number[],
    }),
    observer:
      () =>
      ({ chosen, seen }, state, node) => {
        const current = lastApplied(state as State)
        let after = seen[node.index] ?? 0
        if (current !== after) seen[node.index] = current
        // A crashed server may have lost its entries, and reapplies them when it restarts.
        if (depth && node.up) after = current < after ? 0 : after - depth
        return after >= current || compare(chosen, node as NodeView<State>, after)
      },
    ending:
      (nodes) =>
      ({ chosen }) =>
        filterByKind(nodes, kind)
          .map((node) => !depth || !node.up || compare(chosen, node, 0))
          .find((result) => result !== true) ?? true,
  })
}

/** The first entry applied at an index, and `by` which server. */
type ChosenEntry = { entry: unknown; by: NodeId } & HiddenChangeGuard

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
  const name = 'same log, same state'
  const property = alwaysWithMemory(
    name,
    kind,
    () => ({
      /** The first state observed at each applied index, and the server that had it (`by`). */
      states: [] as ({ state: unknown; by: NodeId } & HiddenChangeGuard)[],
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
        const copy = isTracked(node) ? capture(state) : clone(state)
        // Searching a tracked collection would take the time that tracking saves.
        const guard = isIncremental(copy) ? {} : guardHiddenChanges(name, copy)
        states[index] = { state: copy, by: id, ...guard }
        return true
      }
      first.checkUnchanged?.()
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
