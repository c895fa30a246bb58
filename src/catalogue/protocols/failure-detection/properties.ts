// The properties of failure detectors. A detector's `opinions` hold the status (`standing`) that it
// assigns to each other member: alive, suspect or faulty.

import { sum } from '../../../simulator/data/collections.ts'
import type { NodeId, NodeKind } from '../../../simulator/node/context.ts'
import * as is from '../../../simulator/options/checks.ts'
import { always } from '../../../simulator/properties/always.ts'
import { alwaysWithMemory } from '../../../simulator/properties/always-with-memory.ts'
import { each } from '../../../simulator/properties/each.ts'
import { type EventuallyOptions, eventually } from '../../../simulator/properties/eventually.ts'
import { withHealthCheck } from '../../../simulator/properties/healthy-nodes.ts'
import type { Property } from '../../../simulator/properties/property.ts'
import { type Opinions, standingOf } from './state.ts'
import { swim } from './swim.ts'

/**
 * Strong completeness: every member eventually declares all the `gone` (crashed or removed) members
 * faulty, within `within` µs if given.
 */
export function everybodyKnowsWhoHasGone(
  detector: NodeKind<Opinions>,
  gone: readonly NodeId[],
  options: EventuallyOptions = {},
): Property {
  is.list(is.name())(gone, 'the members of everybodyKnowsWhoHasGone()')
  return eventually(
    'everybody knows who has gone',
    detector,
    each((state, { id, isHealthy = true }) => {
      if (!isHealthy) return true
      const missed = gone.find((member) => member !== id && standingOf(state, member) !== 'faulty')
      return missed === undefined || `${id} considers ${missed} ${standingOf(state, missed)}`
    }),
    options,
  )
}

/** Eventual accuracy: once faults stop, every member is considered alive again. */
export function everybodyIsTrusted(detector: NodeKind<Opinions>): Property {
  return withHealthCheck((isHealthy) =>
    eventually(
      'everybody is trusted again',
      detector,
      each(({ opinions }, { id }) => {
        for (const [member, { standing }] of Object.entries(opinions))
          if (standing !== 'alive' && isHealthy(id) && isHealthy(member))
            return `${id} considers ${member} ${standing}`
        return true
      }),
    ),
  )
}

/**
 * With Lifeguard, repeated confirmations of a suspicion from one member (a witness) count only
 * once.
 */
export const witnessesDiffer = always(
  'only different witnesses shorten a suspicion',
  swim,
  each(({ suspicions }, { id }) => {
    for (const [suspect, { witnesses }] of Object.entries(suspicions))
      if (new Set(witnesses).size < witnesses.length)
        return `${id} suspects ${suspect} with confirmations from ${witnesses.join(', ')}`
    return true
  }),
)

interface AccuracyOptions {
  /** The observers. @defaultValue all members */
  readonly by?: readonly NodeId[]
  /** The members that must not be declared faulty. @defaultValue all members */
  readonly of?: readonly NodeId[]
  /**
   * The number of false positives (observer–member pairs) tolerated at any one time.
   * @defaultValue 0
   */
  readonly exceptions?: number
}

const checkAccuracyOptions = is.options<AccuracyOptions>({
  by: is.list(is.name()),
  of: is.list(is.name()),
  exceptions: is.integer({ min: 0 }),
})

/**
 * Strong accuracy: no member is declared faulty, for scenarios without crashes. No detector can
 * guarantee this with unbounded delays. Gossip also misses a member occasionally; allow for that
 * with `exceptions`.
 */
export function nobodyIsGivenUp(
  detector: NodeKind<Opinions>,
  options: AccuracyOptions = {},
): Property {
  const {
    by: observers,
    of: subjects,
    exceptions = 0,
  } = checkAccuracyOptions(options, 'nobodyIsGivenUp()')
  const name = `nobody is given up who is there${observers === undefined ? '' : `, by ${observers.join(', ')}`}`
  const listFalseVerdicts = ({ opinions }: Opinions, id: NodeId): string[] => {
    const verdicts: string[] = []
    if (observers !== undefined && !observers.includes(id)) return verdicts
    for (const member in opinions)
      if (
        opinions[member]!.standing === 'faulty' &&
        (subjects === undefined || subjects.includes(member))
      )
        verdicts.push(`${id} considers ${member} faulty`)
    return verdicts
  }
  // Without exceptions, only the member that changed has to be checked.
  if (exceptions === 0)
    return always(
      name,
      detector,
      each((state, { id }) => listFalseVerdicts(state, id)[0] ?? true),
    )
  return alwaysWithMemory(
    name,
    detector,
    (): Record<NodeId, number> => ({}),
    (counts, state, { id }) => {
      const verdicts = listFalseVerdicts(state, id)
      counts[id] = verdicts.length
      const total = verdicts.length === 0 ? 0 : sum(Object.values(counts))
      return (
        total <= exceptions ||
        `${total} false verdicts, but at most ${exceptions} are allowed: ${verdicts[0]}`
      )
    },
  )
}
