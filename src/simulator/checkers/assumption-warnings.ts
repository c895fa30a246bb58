// Apart from the checkers that warn, so that a campaign does not have to load them.

import { equal } from '../data/equal.ts'
import { formatValue } from '../data/format.ts'
import type { History } from './history.ts'
import type { Property } from './property.ts'

const assumptionWarnings = new WeakMap<Property, string[]>()

/** Records a property's first assumption. `predicate` continues a sentence after its name. */
export function warnOfAssumption(property: Property, predicate: string): void {
  if (!assumptionWarnings.has(property))
    assumptionWarnings.set(property, [`Warning: '${property.name}' ${predicate}`])
}

/**
 * Warns if an output does not repeat a value that its operation wrote or sent. Checkers read writes
 * from the output, as Jepsen's do, and a correct client may rely on that.
 */
export function warnOfAlteredWrites(property: Property, history: History): void {
  for (const { input, output, outcome } of history as History<{ value?: string[] }, string[]>)
    input.value?.forEach?.((step) => {
      if (
        outcome === 'ok' &&
        output !== undefined &&
        /^(w|append|send)$/.test(step[0]!) &&
        // `null` is a placeholder for a value that the server chooses.
        step[2] != null &&
        !output?.some?.((echo) =>
          equal(step, [echo?.[0], echo?.[1], step[0] === 'send' ? echo?.[2]?.[1] : echo?.[2]]),
        )
      )
        warnOfAssumption(
          property,
          `may miss a lost write, because the output ${formatValue(output)} omits or alters the step ${formatValue(step)}. Return every step, as ['w', key, value] or ['send', log, [offset, value]].`,
        )
    })
}

/** Returns a warning, once, for each of these properties that has made an assumption. */
export function takeAssumptionWarnings(properties: readonly Property[]): string[] {
  return properties.flatMap((property) => assumptionWarnings.get(property)?.splice(0) ?? [])
}
