import type { NodeId } from '../../node/context.ts'

/** How far a range has come: splits and merges raise its version, changes of its members the other number. */
export interface Epoch {
  readonly version: number
  readonly configuration: number
}

/** The keys from `start` up to `end`, without it; to the last one where it is `null`. */
export interface KeySpan {
  readonly start: string
  readonly end: string | null
}

/** Where a range was found: what drivers and clients know of it, which may be out of date. */
export interface Route extends KeySpan, Epoch {
  readonly id: string
  readonly members: readonly NodeId[]
  readonly leader: NodeId | null
}

export function contains({ start, end }: KeySpan, key: string): boolean {
  return key >= start && (end === null || key < end)
}

export function overlap(one: KeySpan, other: KeySpan): boolean {
  return (one.end === null || other.start < one.end) && (other.end === null || one.start < other.end)
}

export function routeOf(routes: readonly Route[], key: string): Route | undefined {
  return routes.find((route) => contains(route, key))
}

/** Takes in what was heard of a range, in place of what was known of it and of all that overlaps it; nothing changes if some of that is newer. */
export function learnRoute(
  routes: Route[],
  heard: Route,
  rules: { isNewer(one: Epoch, other: Epoch): boolean },
): boolean {
  const replaced = routes.filter((route) => route.id === heard.id || overlap(route, heard))
  if (replaced.some((route) => rules.isNewer(route, heard))) return false
  const others = routes.filter((route) => !replaced.includes(route))
  routes.splice(0, routes.length, ...others, heard)
  routes.sort((a, b) => (a.start < b.start ? -1 : 1))
  return true
}

/** Forgets where a range was, as it is not there any more. */
export function forgetRoute(routes: Route[], id: string): void {
  const at = routes.findIndex((route) => route.id === id)
  if (at >= 0) routes.splice(at, 1)
}
