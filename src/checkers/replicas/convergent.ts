import type { NodeKind } from '../../node/context.ts'
import * as is from '../../options/checks.ts'
import { validateProperty } from '../arguments.ts'
import { type Property, remembering } from '../property.ts'
import { textOfState, textOfUpdates } from './same-state.ts'

/** What is to be compared of replicas. */
export interface Replicated<State> {
  /**
   * What the replica has taken in: a list of what names the updates, in any order, or a record of how many there are of each
   * origin (a version vector), which is shorter.
   */
  readonly updates: (state: State) => unknown
  /** What is to be the same then: plain data, lists in an order of their own. */
  readonly state: (state: State) => unknown
}

/**
 * Replicas that have taken in the same updates are in the same state, in whatever order these came, at the same time or not: the
 * safety of strong eventual consistency (Shapiro, Preguiça, Baquero & Zawirski 2011). That all updates arrive is for
 * `eventuallyAlways(…, alike(…))` to say.
 */
export function convergent<State>(
  name: string,
  kind: NodeKind<State>,
  replicated: Replicated<State>,
): Property {
  validateProperty('convergent', name, kind)
  const { updates, state } = is.options<Replicated<State>>({ updates: is.callback(), state: is.callback() }, [
    'updates',
    'state',
  ])(replicated, 'convergent()')
  return remembering<Record<string, Met>>(name, [kind.kind], {
    memory: () => ({}),
    observer:
      () =>
      (memory, replica, { id }) => {
        const where = () => `what '${name}' reads of ${id}`
        const taken = textOfUpdates(updates(replica as State), where)
        const text = textOfState(state(replica as State), where)
        const met = memory[taken]
        if (met === undefined) {
          memory[taken] = { by: id, state: text }
          return null
        }
        if (met.state === text) return met.by === id ? null : true
        return `after the same updates, ${taken || 'none'}, ${met.by} had ${met.state}, and ${id} has ${text}`
      },
  })
}

/** A set of updates that somebody has had. */
interface Met {
  readonly by: string
  readonly state: string
}
