import type { History } from '../history.ts'
import { toJepsenEvents } from './jepsen-events.ts'

/**
 * Serializes a history as Jepsen events in JSON, one per line. `client` keeps the process name.
 * @throws UsageError unless every input is `{ f, key?, value? }` (`f` names the function, such as
 * `read`) and all values are JSON.
 */
export function* jsonLinesOf(history: History): Generator<string> {
  for (const event of toJepsenEvents(history)) yield JSON.stringify(event)
}
