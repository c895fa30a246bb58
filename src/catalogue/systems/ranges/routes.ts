import { difference } from '../../../protocols/problems/node-lists.ts'
import type { NodeId } from '../../../simulator/node/context.ts'

/** A range's epoch. Splits and merges raise `version`; membership changes raise `configuration`. */
export interface Epoch {
  readonly version: number
  readonly configuration: number
}

/** The half-open key interval [start, end). A `null` end is unbounded. */
export interface KeySpan {
  readonly start: string
  readonly end: string | null
}

/** A possibly stale record of a range's keys and location, as cached by drivers and clients. */
export interface Route extends KeySpan, Epoch {
  readonly id: string
  readonly members: readonly NodeId[]
  readonly leader: NodeId | null
}

export function contains({ start, end }: KeySpan, key: string): boolean {
  return key >= start && (end === null || key < end)
}

export function spansOverlap(a: KeySpan, b: KeySpan): boolean {
  return (a.end === null || b.start < a.end) && (b.end === null || a.start < b.end)
}

export function findRoute(routes: readonly Route[], key: string): Route | undefined {
  return routes.find((route) => contains(route, key))
}

/**
 * Caches a route in place of those with the same id or overlapping keys. Returns false, changing
 * nothing, if one of them is newer.
 */
export function learnRoute(
  routes: Route[],
  reported: Route,
  rules: { isNewer(a: Epoch, b: Epoch): boolean },
): boolean {
  const replaced = routes.filter(
    (route) => route.id === reported.id || spansOverlap(route, reported),
  )
  if (replaced.some((route) => rules.isNewer(route, reported))) return false
  const others = difference(routes, replaced)
  routes.splice(0, routes.length, ...others, reported)
  routes.sort((a, b) => (a.start < b.start ? -1 : 1))
  return true
}

/** Drops a stale route. */
export function forgetRoute(routes: Route[], id: string): void {
  const index = routes.findIndex((route) => route.id === id)
  if (index >= 0) routes.splice(index, 1)
}
