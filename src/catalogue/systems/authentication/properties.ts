// Safety properties of nodes that exchange MAC-authenticated messages (`correspondent`).

import { fingerprint } from '../../../simulator/data/fingerprint.ts'
import {
  type CheckResult,
  createKindProperty,
  type Property,
} from '../../../simulator/properties/property.ts'
import { type Correspondent, correspondent } from './correspondent.ts'
import type { Endpoint, Sealed, SealVerdict } from './endpoint.ts'

type Entry = Correspondent['log'][number]

/**
 * A property that checks each entry of the correspondents' logs once. An entry is a message with
 * its MAC (`sealed`) and its `fate`: `'sent'`, or the result of verifying it. `check` gets a record
 * that persists between calls, and returns `true`, a violation message, or `null` if the entry is
 * irrelevant.
 */
function defineLogProperty(
  name: string,
  check: (
    monitorState: Record<string, number>,
    entry: Entry,
    endpoint: Endpoint,
  ) => CheckResult | null,
): Property {
  return createKindProperty(name, correspondent, {
    // `lengths` counts the checked entries of each node's log; `notes` is the record for `check`.
    memory: () => ({ lengths: {} as Record<string, number>, notes: {} }),
    observer:
      () =>
      ({ lengths, notes }, { log, endpoint }, { id }) => {
        const results = log.slice(lengths[id]).map((entry) => check(notes, entry, endpoint))
        lengths[id] = log.length
        return results.find((result) => typeof result === 'string') ?? results.at(-1) ?? null
      },
  })
}

const describeMessage = ({ content, from }: Sealed, to: string): string =>
  `${fingerprint(content)} from ${from} to ${to}`

/** Every accepted message was sent by the claimed sender to this receiver. */
export const authenticity = defineLogProperty(
  'authenticity',
  (sent, { fate, sealed }, { self }) => {
    if (fate === 'sent') sent[describeMessage(sealed, sealed.to)] = 1
    return fate === 'accepted'
      ? describeMessage(sealed, self) in sent ||
          `${describeMessage(sealed, self)} is accepted, and was never sent`
      : null
  },
)

/** No message is accepted twice, even under a different number. */
export const noReplay = defineLogProperty(
  'no replay',
  (acceptCounts, { fate, sealed }, { self }) => {
    if (fate !== 'accepted') return null
    const messageKey = describeMessage(sealed, self)
    acceptCounts[messageKey] = (acceptCounts[messageKey] ?? 0) + 1
    return acceptCounts[messageKey] === 1 || `${messageKey} is accepted twice`
  },
)

/**
 * An unmodified message is accepted, unless it is a duplicate or has fallen out of the replay
 * window.
 */
export const honestMessagesGetThrough = defineLogProperty(
  'honest messages get through',
  (monitorState, { fate, sealed }, { self, windowSize }) => {
    const { from, number, keyId, tag } = sealed
    const messageKey = describeMessage(sealed, fate === 'sent' ? sealed.to : self)
    const pendingKey = `${messageKey} ${number} ${keyId} ${tag}`
    if (fate === 'sent') monitorState[pendingKey] = 1
    if (fate === 'sent' || !(pendingKey in monitorState)) return null
    const channel = `${from} ${self}`
    const highest = monitorState[channel] ?? 0
    if (fate !== 'accepted')
      return number <= highest - windowSize || `${messageKey} is refused as ${fate}`
    delete monitorState[pendingKey]
    monitorState[channel] = Math.max(highest, number)
    return true
  },
)

/**
 * A sender numbers its messages to each receiver consecutively, also across restarts, and never
 * returns to an earlier key.
 */
export const sendersAdvance = defineLogProperty(
  'numbers and keys advance',
  (latest, { fate, sealed: { to, number, keyId } }, { self }) => {
    if (fate !== 'sent') return null
    const lastNumber = latest[`${self} ${to}`] ?? 0
    const lastKeyId = latest[self] ?? 0
    latest[`${self} ${to}`] = number
    latest[self] = keyId
    return (
      (number === lastNumber + 1 && keyId >= lastKeyId) ||
      `${self} sends ${to} number ${number} under key ${keyId}, after number ${lastNumber} and key ${lastKeyId}`
    )
  },
)

/** The verdict on a message with a valid MAC follows from the messages accepted before it. */
export const verdictsFollowTheWindow = defineLogProperty(
  'verdicts follow the window',
  (accepted, { fate, sealed: { from, number, keyId } }, { self, secrets, windowSize }) => {
    if (fate === 'sent' || fate === 'forged') return null
    // Per channel, `accepted` has the highest number, each number, and the lowest under each key.
    const channel = `${from} ${self}`
    const getFirstUnder = (key: number) => accepted[`${channel} key ${key}`] ?? Infinity
    const highest = accepted[channel] ?? 0
    let expected: SealVerdict = 'accepted'
    if (secrets.some((_, key) => key > keyId && number >= getFirstUnder(key)))
      expected = 'under a retired key'
    else if (number <= highest - windowSize) expected = 'too old'
    else if (`${channel} ${number}` in accepted) expected = 'replayed'
    else {
      accepted[channel] = Math.max(highest, number)
      accepted[`${channel} ${number}`] = 1
      accepted[`${channel} key ${keyId}`] = Math.min(getFirstUnder(keyId), number)
    }
    return (
      fate === expected ||
      `${self} finds number ${number} of ${from} under key ${keyId} ${fate}, and it is ${expected}`
    )
  },
)
