import { always } from '../../checkers/always.ts'
import { alwaysWithMemory } from '../../checkers/always-with-memory.ts'
import { each } from '../../checkers/each.ts'
import { eventually } from '../../checkers/eventually.ts'
import type { Property } from '../../checkers/property.ts'
import type { Micros } from '../../kernel/time.ts'
import type { NodeId, NodeKind } from '../../node/context.ts'
import * as is from '../../options/checks.ts'
import { type Opinions, standingOf } from './state.ts'
import { swim } from './swim.ts'

/** Strong completeness: all members come to hold those faulty that have gone; in time, where `within` says so. */
export function everybodyKnowsWhoHasGone(
  detector: NodeKind<Opinions>,
  gone: readonly NodeId[],
  options: { readonly within?: Micros } = {},
): Property {
  is.list(is.name())(gone, 'the members of everybodyKnowsWhoHasGone()')
  return eventually(
    'everybody knows who has gone',
    detector,
    each((state, { id }) => {
      const missed = gone.find((member) => member !== id && standingOf(state, member) !== 'faulty')
      return missed === undefined || `${id} holds ${missed} to be ${standingOf(state, missed)}`
    }),
    options,
  )
}

/** Once all is well again, nobody is suspected any more. */
export function everybodyIsTrusted(detector: NodeKind<Opinions>): Property {
  return eventually(
    'everybody is trusted again',
    detector,
    each(({ opinions }, { id }) => {
      for (const [member, { standing }] of Object.entries(opinions))
        if (standing !== 'alive') return `${id} holds ${member} to be ${standing}`
      return true
    }),
  )
}

/** With Lifeguard, who repeats itself is one witness. */
export const witnessesDiffer: Property = always(
  'only different witnesses shorten a suspicion',
  swim,
  each(({ suspicions }, { id }) => {
    for (const [suspect, { witnesses }] of Object.entries(suspicions))
      if (new Set(witnesses).size < witnesses.length)
        return `${id} suspects ${suspect} by the word of ${witnesses.join(', ')}`
    return true
  }),
)

interface AccuracyOptions {
  /** The observers. @defaultValue all members */
  readonly by?: readonly NodeId[]
  /** The members that must not be declared faulty. @defaultValue all members */
  readonly of?: readonly NodeId[]
  /** How many false verdicts, each one observer's about one member, may stand at a time. @defaultValue 0 */
  readonly exceptions?: number
}

const checkAccuracyOptions = is.options<AccuracyOptions>({
  by: is.list(is.name()),
  of: is.list(is.name()),
  exceptions: is.integer(undefined, 0),
})

/**
 * Strong accuracy, for scenarios in which nobody crashes. No detector can promise it if messages
 * may take any time. Gossip also misses a member now and then: allow for that with `exceptions`.
 */
export function nobodyIsGivenUp(detector: NodeKind<Opinions>, options: AccuracyOptions = {}): Property {
  const { by, of, exceptions = 0 } = checkAccuracyOptions(options, 'nobodyIsGivenUp()')
  const name = `nobody is given up who is there${by === undefined ? '' : `, by ${by.join(', ')}`}`
  const listFalseVerdicts = ({ opinions }: Opinions, id: NodeId): string[] => {
    const verdicts: string[] = []
    if (by !== undefined && !by.includes(id)) return verdicts
    for (const member in opinions)
      if (opinions[member]!.standing === 'faulty' && (of === undefined || of.includes(member)))
        verdicts.push(`${id} holds ${member} to be faulty`)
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
      const total = verdicts.length === 0 ? 0 : Object.values(counts).reduce((sum, count) => sum + count)
      return total <= exceptions || `${total} false verdicts stand, where ${exceptions} may: ${verdicts[0]}`
    },
  )
}
