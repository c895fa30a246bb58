import type { Location } from '../network/topology.ts'
import { crash, type Fault, type Outage, type Place, partition, pause, wipe } from './fault.ts'

/** Returns a node's machine, rack and site. */
export type Locate = (node: string) => Location

/** A kind of failure domain. */
export type LocationKind = keyof Location

/** By default, each node has its own machine, and no rack or site. */
export const defaultLocation: Locate = (node) => ({ machine: node, rack: null, site: null })

/** Splits a failure domain (`Place`): `{ rack: 'r1' }` gives `['rack', 'r1']`. */
export function getKindAndName(place: Place): readonly [kind: LocationKind, name: string] {
  return Object.entries(place)[0] as [LocationKind, string]
}

/**
 * Expands an outage (a fault of a whole machine, rack or site) into node-level faults, each of
 * which `lasts` as many µs as the outage; empty if the location has no nodes.
 */
export function expandOutage(
  { fault, place, lasts }: Outage,
  nodes: readonly string[],
  locate: Locate,
): Fault[] {
  const [kind, name] = getKindAndName(place)
  const affected = nodes.filter((node) => locate(node)[kind] === name)
  const options = lasts === undefined ? {} : { lasts }
  if (fault !== 'isolate')
    return affected.map((node) => ({ crash, wipe, pause })[fault](node, options))
  const others = nodes.filter((node) => !affected.includes(node))
  return affected.length === 0 || others.length === 0
    ? []
    : [partition([affected, others], options)]
}
