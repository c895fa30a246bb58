import { lossyJson } from '../../simulator/data/serialize.ts'
import { hashText } from '../../simulator/kernel/text-hash.ts'
import { TraceHash } from '../../simulator/kernel/trace-hash.ts'
import type { TraceEvent } from '../../simulator/trace/journal.ts'
import { base64url } from './base64url.ts'

/**
 * Prefix hashes of a run: after every k-th event, a hash of all events so far. Two runs agree up to
 * the first hash that differs.
 */
export interface Trail {
  /** Number of events in the run's journal. */
  readonly events: number
  /** Number of events between hashes. */
  readonly every: number
  /** The concatenated 18-bit hashes, three base64url characters each. */
  readonly hashes: string
  /** The time and name of each event of a short run. In files up to 0.3.0, also its contents. */
  readonly told?: readonly string[]
}

const charsPerHash = 3

/** Computes at most `hashesMax` prefix hashes of a recorded run. */
export function computeTrail(
  events: Iterable<TraceEvent> & { readonly length: number },
  hashesMax = 1_024,
): Trail {
  const every = Math.max(1, Math.ceil(events.length / hashesMax))
  return { events: events.length, every, hashes: computePrefixHashes(events, every).join('') }
}

/** Reduces a trail to at most `hashesMax` hashes, and drops its event names. */
export function downsampleTrail({ events, every, hashes }: Trail, hashesMax: number): Trail {
  const factor = Math.max(1, Math.ceil(hashes.length / charsPerHash / hashesMax))
  const kept = splitHashes(hashes).filter((_, index) => (index + 1) % factor === 0)
  return { events, every: every * factor, hashes: kept.join('') }
}

/**
 * Finds where a run diverges from saved prefix hashes; `null` if it matches to the end. The runs
 * agree on the first `sharedEvents` events, and diverge within the next `rangeLength`.
 */
export function findDivergence(
  trail: Trail,
  events: Iterable<TraceEvent> & { readonly length: number },
): { readonly sharedEvents: number; readonly rangeLength: number } | null {
  const hashes = computePrefixHashes(events, trail.every)
  const saved = splitHashes(trail.hashes)
  const firstMismatch = saved.findIndex((hash, index) => hash !== hashes[index])
  if (firstMismatch < 0 && trail.events === events.length) return null
  const sharedEvents = (firstMismatch < 0 ? saved.length : firstMismatch) * trail.every
  return { sharedEvents, rangeLength: trail.every }
}

export function isTrail(value: unknown): value is Trail {
  const { events, every, hashes, told } = (value ?? {}) as Record<string, unknown>
  return (
    Number.isSafeInteger(events) &&
    Number.isSafeInteger(every) &&
    (every as number) >= 1 &&
    typeof hashes === 'string' &&
    /^[\w-]*$/.test(hashes) &&
    hashes.length === Math.floor((events as number) / (every as number)) * charsPerHash &&
    (told === undefined || (Array.isArray(told) && told.every((text) => typeof text === 'string')))
  )
}

/** The hash of the first `every` events, of the first `2 · every`, … */
function computePrefixHashes(events: Iterable<TraceEvent>, every: number): string[] {
  const hash = new TraceHash()
  const hashes: string[] = []
  for (const { index, at, kind, node, peer, detail } of events) {
    hash.add(at, hashText(`${kind} ${node} ${peer}`), hashText(lossyJson(detail)), 0)
    if ((index + 1) % every === 0) hashes.push(encodeHash(hash.digest()))
  }
  return hashes
}

function encodeHash(digest: string): string {
  const bits = Number.parseInt(digest.slice(-8), 16)
  return [0, 6, 12].map((shift) => base64url[(bits >>> shift) & 63]).join('')
}

function splitHashes(hashes: string): string[] {
  return hashes.match(/.{3}/g) ?? []
}
