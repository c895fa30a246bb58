// Apart from the checkers that warn, so that a campaign does not have to load them.

import type { Property } from './property.ts'

export const assumptionWarnings = new WeakMap<Property, string[]>()

/** Returns a warning, once, for each of these properties that has assumed an initial value. */
export function takeAssumptionWarnings(properties: readonly Property[]): string[] {
  return properties.flatMap((property) => assumptionWarnings.get(property)?.splice(0) ?? [])
}
