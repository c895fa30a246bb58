// A search without merging has taken every transition in every layout that it can occur in. If that
// search is not much larger, it is cheaper than pairing all layouts of states and of messages.
//
// It builds on the search with merging. That one ran each handler on the first layout of its state
// and message, so those outcomes are reused. Its tables also number the layouts, so the second
// search needs no fingerprints of its own.

import { encodeDeliveryInput, encodeTimeoutInput, isDelivery } from '../states/nodes/local-state.ts'
import type { LocalStates } from '../states/nodes/local-states.ts'
import type { Layouts } from './layouts.ts'
import { isSameOutcome, passes } from './repetition.ts'

/** A table of states or of messages. */
interface Table<Value extends object> {
  readonly layouts: Layouts<Value>
  identify: ((value: Value) => string) | null
  intern(value: Value): number
}

/**
 * Lets a search without merging (`exact`), which has not begun, build on one with merging. The
 * layouts that it reaches are recorded in `merged`.
 * @returns Whether each transition so far had the same result as the one that stood for it.
 */
export function linkSearches(exact: LocalStates, merged: LocalStates): () => boolean {
  const findState = linkTables(exact.locals, merged.locals, 'state')
  const findMessage = linkTables(exact.envelopes, merged.envelopes, 'message')
  let areSame = true
  exact.run = (local, input, stimulus, outcomeIndex) => {
    // This count limits the size of the search.
    exact.runner.runs++
    const { id, index } = findState(local)
    const message = isDelivery(input) ? findMessage(input / 2) : null
    if (message !== null) input = encodeDeliveryInput(message.id)
    if (stimulus.type === 'timer') input = encodeTimeoutInput(merged.timers.intern(stimulus.label))
    // The outcomes correspond as long as their choices do, which `isSameOutcome` compares.
    const findTransition = () => merged.transition(id, input) + outcomeIndex
    const known = index === 0 && !message?.index && merged.outcomes[findTransition()]
    if (known) return known
    const outcome = merged.runner.run(exact.locals.values[local]!, stimulus)
    merged.envelopes.clearTextCache()
    areSame &&= passes(() => isSameOutcome(merged, findTransition(), outcome))
    return outcome
  }
  return () => areSame
}

/**
 * Gives `exact` one key for each layout in `merged`.
 * @param prefix Keeps the hashes of states and messages distinct, since the search adds them up.
 * @returns A function from an id in `exact` to its layout in `merged`.
 */
function linkTables<Value extends object>(
  exact: Table<Value>,
  merged: Table<Value>,
  prefix: string,
) {
  const { byValue } = merged.layouts
  const findLayout = (value: Value) => {
    if (!byValue.has(value)) merged.intern(value)
    return byValue.get(value)!
  }
  exact.identify = (value) => {
    const { id, index } = findLayout(value)
    return `${prefix} ${id} ${index}`
  }
  return (id: number) => findLayout(exact.layouts.get(id)[0]!)
}
