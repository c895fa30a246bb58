// Finds the repeated calls at which a delay may reveal a race. A call is a mere repetition if the
// same sites are in flight during it as during earlier calls of its site. A query that runs while
// two requests are being served therefore differs from one that runs during a single request.

import { increment, partitionPoint, sortBy } from '../../simulator/data/collections.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { Call } from '../../simulator/trace/calls/call.ts'
import { isRead } from './call-sites.ts'

/** Overlaps with one call of a site and with several differ, but larger counts do not. */
const distinctCountMax = 2

/** Of the calls of a site that have the same overlap, this many are listed: both sides of a race. */
const callsPerOverlap = 2

/** When the calls of a site begin and end, each in ascending order. */
interface SiteTimes {
  readonly starts: readonly Micros[]
  readonly ends: readonly Micros[]
}

/**
 * Lists the calls that have an overlap which the first call of their site lacks. Writes come before
 * reads, and sites take turns, so that a busy one does not hold up the others.
 * @param sites The calls of each site, in order of time.
 */
export function listOverlappingCalls(sites: readonly (readonly Call[])[]): Call[] {
  const times = sites.map((calls) => ({
    starts: calls.map(({ request }) => request.at),
    ends: sortBy(calls.map(getEnd), (end) => end),
  }))
  const entries = sites.flatMap(([first, ...later], site) => {
    const known = new Set(listOverlaps(first!, site, times))
    const counts = new Map<string, number>()
    const listed = later.filter((call) => {
      const overlaps = listOverlaps(call, site, times).filter((overlap) => !known.has(overlap))
      for (const overlap of overlaps)
        if (increment(counts, overlap) === callsPerOverlap) known.add(overlap)
      return overlaps.length > 0
    })
    return [...listed.entries()]
  })
  const inTurns = sortBy(entries, ([turn]) => turn).map(([, call]) => call)
  return sortBy(inTurns, (call) => Number(isRead(call)))
}

/** Names each site that has other calls in flight during this one, with their number. */
function listOverlaps(call: Call, ownSite: number, times: readonly SiteTimes[]): string[] {
  return times.flatMap(({ starts, ends }, site) => {
    const begun = partitionPoint(starts, (start) => start <= getEnd(call))
    const ended = partitionPoint(ends, (end) => end < call.request.at)
    const count = begun - ended - Number(site === ownSite)
    return count > 0 ? `${site} ${Math.min(count, distinctCountMax)}` : []
  })
}

function getEnd({ request, reply, expectsReply }: Call): Micros {
  return reply?.at ?? (expectsReply ? Number.MAX_SAFE_INTEGER : request.at)
}
