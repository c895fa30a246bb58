import { type Answer, createMemoryProperty, type Property } from '../../checkers/property.ts'
import { fingerprint } from '../../data/fingerprint.ts'
import { type Correspondent, correspondent } from './correspondent.ts'
import type { Endpoint, Sealed } from './endpoint.ts'

type Entry = Correspondent['log'][number]

/**
 * A property that checks each entry of the correspondents' logs once. `notes` is its monitor state.
 */
function defineLogProperty(
  name: string,
  check: (notes: Record<string, number>, entry: Entry, endpoint: Endpoint) => Answer | null,
): Property {
  return createMemoryProperty(name, [correspondent.kind], {
    memory: () => ({ lengths: {} as Record<string, number>, notes: {} }),
    observer:
      () =>
      ({ lengths, notes }, state, { id }) => {
        const { log, endpoint } = state as Correspondent
        const results = log.slice(lengths[id]).map((entry) => check(notes, entry, endpoint))
        lengths[id] = log.length
        return results.find((result) => typeof result === 'string') ?? results.at(-1) ?? null
      },
  })
}

const describeLetter = ({ content, from }: Sealed, to: string): string =>
  `${fingerprint(content)} from ${from} to ${to}`

/** Every accepted message was sent by the claimed sender to this receiver. */
export const authenticity: Property = defineLogProperty(
  'authenticity',
  (sent, { fate, sealed }, { self }) => {
    if (fate === 'sent') sent[describeLetter(sealed, sealed.to)] = 1
    return fate === 'accepted'
      ? describeLetter(sealed, self) in sent ||
          `${describeLetter(sealed, self)} is accepted, and was never sent`
      : null
  },
)

/** No message is accepted twice, even under a different number. */
export const noReplay: Property = defineLogProperty(
  'no replay',
  (times, { fate, sealed }, { self }) => {
    if (fate !== 'accepted') return null
    const letter = describeLetter(sealed, self)
    times[letter] = (times[letter] ?? 0) + 1
    return times[letter] === 1 || `${letter} is accepted twice`
  },
)

/**
 * An unmodified message is accepted, unless it is a duplicate or has fallen out of the replay
 * window.
 */
export const honestMessagesGetThrough: Property = defineLogProperty(
  'honest messages get through',
  (notes, { fate, sealed }, { self, windowSize }) => {
    const { from, number, keyId, tag } = sealed
    const letter = describeLetter(sealed, fate === 'sent' ? sealed.to : self)
    const pendingKey = `${letter} ${number} ${keyId} ${tag}`
    if (fate === 'sent') notes[pendingKey] = 1
    if (fate === 'sent' || !(pendingKey in notes)) return null
    const channel = `${from} ${self}`
    const highest = notes[channel] ?? 0
    if (fate !== 'accepted')
      return number <= highest - windowSize || `${letter} is refused as ${fate}`
    delete notes[pendingKey]
    notes[channel] = Math.max(highest, number)
    return true
  },
)
