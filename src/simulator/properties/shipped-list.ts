// A protocol ships its properties as lists, such as `raftInvariants`, which cover all its features.
// A scenario that leaves a feature off cannot exercise the whole list, and need not.

import { getOrCreate } from '../data/collections.ts'
import type { Property } from './property.ts'

/** The names of a property's lists, by its `monitor`, which a copy of the property keeps. */
const listsByMonitor = new WeakMap<Property['monitor'], Set<string>>()

/** Returns the properties, and records that they are shipped as the list with this name. */
// @__NO_SIDE_EFFECTS__
export function shippedList(name: string, properties: Property[]): Property[] {
  for (const { monitor } of properties)
    getOrCreate(listsByMonitor, monitor, () => new Set()).add(name)
  return properties
}

export function areShippedTogether(a: Property, b: Property): boolean {
  const lists = [...(listsByMonitor.get(a.monitor) ?? [])]
  return lists.some((name) => listsByMonitor.get(b.monitor)?.has(name))
}
