// The properties of chain replication (van Renesse & Schneider 2004). An observer returns `null`
// when it has nothing to check.

import { difference, indexById } from '../../../protocols/problems/node-lists.ts'
import { fingerprint } from '../../../simulator/data/fingerprint.ts'
import type { NodeId } from '../../../simulator/node/context.ts'
import { hmac } from '../../../simulator/node/hmac.ts'
import { alwaysWithMemory } from '../../../simulator/properties/always-with-memory.ts'
import {
  capture,
  equalsCapture,
  isIncremental,
  restoreCapture,
} from '../../../simulator/properties/changes/captured-state.ts'
import {
  isTracked,
  withChangeTracking,
} from '../../../simulator/properties/changes/change-tracking.ts'
import { type EventuallyOptions, eventually } from '../../../simulator/properties/eventually.ts'
import { withHealthCheck } from '../../../simulator/properties/healthy-nodes.ts'
import {
  type CheckResult,
  createKindProperty,
  type Property,
} from '../../../simulator/properties/property.ts'
import { shippedList } from '../../../simulator/properties/shipped-list.ts'
import { chainMaster } from './master.ts'
import { chainServer } from './server.ts'
import { type ChainServer, isTail, isUpToDate } from './state.ts'

/** A server's updates and resulting states since its latest start, indexed by update count. */
interface ObservedHistory {
  /** The server's incarnation number. */
  readonly starts: number
  readonly steps: Record<number, Step>
}

interface Step {
  readonly update: string | null
  /**
   * The state as text or, if its changes are tracked, as a snapshot (`capture`) that refers to
   * versions of its collections instead of copying them (`isIncremental`).
   */
  readonly state: unknown
}

/** Longer states are remembered by their length and hash, so that memory stays linear. */
const stateLengthMax = 1_000

function describeState(replica: unknown): string {
  const text = fingerprint(replica)
  return text.length <= stateLengthMax
    ? text
    : `<${text.length} characters, hash ${hmac('state', text)}>`
}

function readDescription(state: Step['state']): string {
  return typeof state === 'string' ? state : describeState(restoreCapture(state))
}

function recordStep(
  history: ObservedHistory,
  { applied, replica, latest }: ChainServer,
  isCapturable: boolean,
): Step {
  const captured = isCapturable ? capture(replica) : null
  const state = isIncremental(captured) ? captured : describeState(replica)
  history.steps[applied] = {
    state,
    update: latest && `${fingerprint(latest.entry)} after ${latest.after}`,
  }
  return history.steps[applied]
}

/**
 * Update Propagation Invariant (§3.2): each server's history is a prefix of its predecessor's.
 * Updates that only a failed server had applied may be replaced by others.
 */
export const updatePropagation = withChangeTracking(
  createKindProperty('histories agree along the chain', chainServer, {
    memory: () => ({}) as Record<string, ObservedHistory>,
    observer(servers) {
      return (histories, changed, node) => {
        const { id, up } = node
        const { applied, starts, configuration, replica } = changed
        if (histories[id]?.starts !== starts || applied === 0) histories[id] = { starts, steps: {} }
        if (!up || applied === 0 || histories[id].steps[applied] !== undefined) return null
        const { update, state } = recordStep(histories[id], changed, isTracked(node))
        if (configuration?.starts[id] !== starts) return null
        for (const other of servers) {
          const otherStep = histories[other.id]?.steps[applied]
          if (otherStep === undefined || !configuration.chain.includes(other.id) || !other.up)
            continue
          if (histories[other.id]!.starts !== configuration.starts[other.id]) continue
          if (!isIncremental(otherStep.state) || !equalsCapture(otherStep.state, replica)) {
            const [own, others] = [readDescription(state), readDescription(otherStep.state)]
            if (own !== others)
              return `after ${applied} updates ${id} has state ${own}, but ${other.id} has ${others}`
          }
          if (update && otherStep.update && update !== otherStep.update)
            return `update ${applied} of ${id} is ${update}, and that of ${other.id} ${otherStep.update}`
        }
        return true
      }
    },
  }),
  { [chainServer.kind]: ({ replica }: ChainServer) => replica },
)

/**
 * Inprocess Requests Invariant (§3.2): a server's history equals its successor's history plus its
 * own *Sent* list (updates forwarded but not yet acknowledged), so it never drops an update that
 * its successor lacks.
 */
export const inprocessRequests = createKindProperty(
  'what a successor lacks is in Sent',
  chainServer,
  {
    /** The length of each chain member's gap-free history. */
    memory: () => ({}) as Record<string, number | null>,
    observer(nodes) {
      const servers = indexById(nodes)
      return (gapFreeLengths, changed, { id }) => {
        const { applied, sent, downstream } = changed
        if (!isUpToDate(changed, id)) gapFreeLengths[id] = null
        else if (applied <= (gapFreeLengths[id] ?? applied) + 1) gapFreeLengths[id] = applied
        if (downstream === null) return null
        const { to, connection } = downstream
        const successorApplied = gapFreeLengths[to] ?? null
        if (successorApplied === null || servers.get(to)!.state.upstream !== connection) return null
        if (successorApplied > applied)
          return `${to} has ${successorApplied} updates, and its predecessor ${id} only ${applied}`
        return (
          successorApplied >= applied - sent.length ||
          `${to} lacks update ${successorApplied + 1}, which ${id} will not send again`
        )
      }
    },
  },
)

/** Liveness: every recovered server rejoins the chain, within `within` µs after faults stop. */
export function chainIsWhole(options: EventuallyOptions = {}): Property {
  return withHealthCheck((isHealthy) =>
    eventually(
      'the chain is whole',
      chainMaster,
      ([master]) => {
        const { chain, starts } = master!.configuration
        const missing = difference(Object.keys(starts), chain).filter(isHealthy)
        return missing.length === 0 || `${missing.join(', ')} are not in the chain`
      },
      options,
    ),
  )
}

/**
 * Creates an invariant of each up-to-date server. `committed` is the most updates that any tail has
 * applied.
 */
function checkAgainstTails(
  name: string,
  check: (server: ChainServer, committed: number, id: NodeId) => CheckResult,
): Property {
  return alwaysWithMemory(
    name,
    chainServer,
    () => ({ committed: 0 }),
    (memory, server, { id }) => {
      if (!isUpToDate(server, id)) return true
      if (isTail(server, id)) memory.committed = Math.max(memory.committed, server.applied)
      // A server that still awaits the master's confirmation serves no clients, so it passes.
      return server.needsConfirmation ?? check(server, memory.committed, id)
    },
  )
}

/** A server that answers clients has every update that a tail has applied. */
export const chainCompleteness = checkAgainstTails(
  'chain completeness',
  ({ applied }, committed, id) =>
    applied >= committed || `${id} serves with ${applied} updates, but ${committed} are committed`,
)

/**
 * An update leaves *Sent*, and so may be read at any server ("clean", in CRAQ), only after a tail
 * has applied it.
 */
export const cleanUpdatesAreCommitted = checkAgainstTails(
  'clean updates are committed',
  ({ applied, sent }, committed, id) =>
    applied - sent.length <= committed ||
    `${id} treats ${applied - sent.length} updates as committed, but only ${committed} are`,
)

/** The invariants of chain replication. They hold while the master removes no live server. */
export const chainInvariants: readonly Property[] = shippedList('chainInvariants', [
  updatePropagation,
  inprocessRequests,
  chainCompleteness,
  cleanUpdatesAreCommitted,
])
