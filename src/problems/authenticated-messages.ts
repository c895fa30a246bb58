import { always } from '../checkers/always.ts'
import type { NodeView, Property } from '../checkers/property.ts'
import { fingerprint } from '../data/fingerprint.ts'
import type { NodeKind } from '../node/context.ts'

/** Which numbers a receiver has had of a sender; plain data. */
export interface ReplayWindow {
  highest: number
  /** Those that are not too old to tell. */
  seen: number[]
}

/** The window of a receiver that has had nothing yet. */
export function newWindow(): ReplayWindow {
  return { highest: 0, seen: [] }
}

/**
 * Whether a number comes for the first time, which it then has; one that is `size` below the highest, or more, is too old
 * to tell and is refused (RFC 4303, §3.4.3). To be asked after the MAC: else a forged number shuts out those that follow.
 */
export function isFresh(window: ReplayWindow, number: number, size = 64): boolean {
  const oldest = Math.max(window.highest, number) - size
  if (number <= oldest || window.seen.includes(number)) return false
  window.highest = Math.max(window.highest, number)
  window.seen = [...window.seen.filter((seen) => seen > oldest), number]
  return true
}

/**
 * Authenticity: what receivers accept, the senders have sent. Both lists hold plain data that says by whom and for whom it
 * is, survive crashes, and grow at their ends.
 */
export function onlySentIsAccepted<Sender, Receiver>(
  sender: NodeKind<Sender>,
  sentBy: (state: Sender) => readonly unknown[],
  receiver: NodeKind<Receiver>,
  acceptedBy: (state: Receiver) => readonly unknown[],
): Property {
  const property = always(
    `${receiver.kind} accepts only what was sent`,
    { sender, receiver },
    ({ sender: senders, receiver: receivers }) => {
      const sent = new Set(senders.flatMap((state) => sentBy(state).map(textOf)))
      const forged = receivers
        .flatMap((state) => acceptedBy(state).map(textOf))
        .find((text) => !sent.has(text))
      return forged === undefined || `${forged} was accepted, and nobody has sent it`
    },
  )
  return counted(
    property,
    { sent: [sender, sentBy], accepted: [receiver, acceptedBy] },
    ({ sent, accepted }) => accepted > 0 && sent === 0,
  )
}

/** No replay: receivers accept each message once. Senders number theirs, so that no two are the same. */
export function acceptedOnce<Receiver>(
  receiver: NodeKind<Receiver>,
  acceptedBy: (state: Receiver) => readonly unknown[],
): Property {
  const property = always(`${receiver.kind} accepts each message once`, receiver, (receivers) => {
    const accepted = new Set<string>()
    for (const text of receivers.flatMap((state) => acceptedBy(state).map(textOf))) {
      if (accepted.has(text)) return `${text} was accepted twice`
      accepted.add(text)
    }
    return true
  })
  return counted(property, { accepted: [receiver, acceptedBy] }, ({ accepted }) => accepted > 1)
}

type Side = 'sent' | 'accepted'
type Counts = Record<Side, number>
type Lists = Partial<Record<Side, readonly [NodeKind<unknown>, (state: never) => readonly unknown[]]>>

/**
 * Counts each message as it is added to a list, and has the property read all lists only when a count is wrong, and at the
 * end of the run. A list whose last known item is no longer in its place is counted anew.
 */
function counted(property: Property, lists: Lists, isWrong: (counts: Counts) => boolean): Property {
  return {
    ...property,
    monitor(nodes) {
      const counts = new Map<string, Counts>()
      let wrong = 0
      let exercised = 0
      const count = (text: string, side: Side, by: number) => {
        const known = counts.get(text) ?? { sent: 0, accepted: 0 }
        wrong -= Number(isWrong(known))
        known[side] += by
        wrong += Number(isWrong(known))
        counts.set(text, known)
      }
      const readers = nodes.map((node) =>
        Object.entries(lists)
          .filter(([, [{ kind }]]) => kind === node.kind)
          .map(([side, [, listOf]]) => ({
            side: side as Side,
            listOf,
            texts: [] as string[],
            last: undefined as unknown,
          })),
      )
      const read = ({ index, isThere, state }: NodeView) => {
        for (const reader of readers[index]!) {
          const { side, listOf, texts, last } = reader
          const list = isThere === false ? [] : listOf(state as never)
          if (list[texts.length - 1] !== last) for (const text of texts.splice(0)) count(text, side, -1)
          for (const text of list.slice(texts.length).map(textOf)) {
            texts.push(text)
            count(text, side, 1)
          }
          reader.last = list.at(-1)
        }
      }
      const readAll = () => property.monitor(nodes).changed!(nodes[0]!, 0)
      const changed = (node: NodeView) => {
        if (exercised++ === 0) nodes.forEach(read)
        read(node)
        return wrong > 0 ? readAll() : null
      }
      return { changed, regrouped: changed, missed: read, ended: readAll, exercised: () => exercised }
    },
  }
}

function textOf(message: unknown): string {
  return fingerprint(message)
}
