// Replay protection for authenticated messages, and properties that detect forgeries and replays.

import { clone } from '../../simulator/data/clone.ts'
import { fromKeys } from '../../simulator/data/collections.ts'
import { equal } from '../../simulator/data/equal.ts'
import { fingerprint } from '../../simulator/data/fingerprint.ts'
import { isImmutable } from '../../simulator/data/freeze.ts'
import { isObject } from '../../simulator/data/kind.ts'
import type { NodeKind } from '../../simulator/node/context.ts'
import { always } from '../../simulator/properties/always.ts'
import {
  ChangeCursor,
  withChangeTracking,
} from '../../simulator/properties/changes/change-tracking.ts'
import type { NodeView, Property, WatchedNodes } from '../../simulator/properties/property.ts'

/** The sliding window with which a receiver detects replayed messages. */
export interface ReplayWindow {
  /** The highest sequence number received. */
  highest: number
  /** The received sequence numbers that are still inside the window. */
  seen: number[]
}

/** Creates an empty replay window. */
export function newWindow(): ReplayWindow {
  return { highest: 0, seen: [] }
}

/**
 * Returns whether `sequenceNumber` is new and, if so, records it in the window. Numbers `size` or
 * more below the highest are rejected as too old (RFC 4303, §3.4.3). Verify the MAC first:
 * otherwise a forged high number would block later valid messages.
 */
export function isFresh(window: ReplayWindow, sequenceNumber: number, size = 64): boolean {
  const oldest = Math.max(window.highest, sequenceNumber) - size
  if (sequenceNumber <= oldest || window.seen.includes(sequenceNumber)) return false
  window.highest = Math.max(window.highest, sequenceNumber)
  window.seen = [...window.seen.filter((seen) => seen > oldest), sequenceNumber]
  return true
}

/**
 * Authenticity: receivers accept only messages that were sent. Both lists must be append-only,
 * survive crashes, and hold plain data that identifies the sender and the recipient.
 */
export function onlySentIsAccepted<Sender, Receiver>(
  sender: NodeKind<Sender>,
  getSent: (state: Sender) => readonly unknown[],
  receiver: NodeKind<Receiver>,
  getAccepted: (state: Receiver) => readonly unknown[],
): Property {
  const property = always(
    `${receiver.kind} accepts only what was sent`,
    { sender, receiver },
    ({ sender: senders, receiver: receivers }) => {
      const sent = new Set(senders.flatMap((state) => getSent(state).map(toKey)))
      const forged = receivers
        .flatMap((state) => getAccepted(state).map(toKey))
        .find((key) => !sent.has(key))
      return forged === undefined || `${forged} was accepted, and nobody has sent it`
    },
  )
  return withIncrementalCounts(
    property,
    { sent: [sender, getSent], accepted: [receiver, getAccepted] },
    ({ sent, accepted }) => accepted > 0 && sent === 0,
  )
}

/**
 * No replay: receivers accept each message at most once. Senders must number their messages so that
 * each is unique.
 */
export function acceptedOnce<Receiver>(
  receiver: NodeKind<Receiver>,
  getAccepted: (state: Receiver) => readonly unknown[],
): Property {
  const property = always(`${receiver.kind} accepts each message once`, receiver, (receivers) => {
    const accepted = new Set<string>()
    for (const key of receivers.flatMap((state) => getAccepted(state).map(toKey))) {
      if (accepted.has(key)) return `${key} was accepted twice`
      accepted.add(key)
    }
    return true
  })
  return withIncrementalCounts(
    property,
    { accepted: [receiver, getAccepted] },
    ({ accepted }) => accepted > 1,
  )
}

type ListName = 'sent' | 'accepted'
type Counts = Record<ListName, number>
/** For each list, the node kind that has it and the function that reads it from a node's state. */
type Lists = Partial<
  Record<ListName, readonly [NodeKind<unknown>, (state: never) => readonly unknown[]]>
>

/**
 * Makes `property` cheaper without skipping a check. Each message is serialized and counted once,
 * and the full check runs only when the counts indicate a violation. A handler may still change a
 * list or its items in place, so the changed node's lists are recounted from their first change,
 * which is found by comparing with copies unless the simulation tracks it.
 */
function withIncrementalCounts(
  property: Property,
  lists: Lists,
  isViolation: (counts: Counts) => boolean,
): Property {
  const counting: Property = {
    ...property,
    monitor(nodes) {
      const counts = new Map<string, Counts>()
      let violations = 0
      let checkCount = 0
      const adjustCount = (key: string, listName: ListName, delta: number) => {
        const entry = counts.get(key) ?? { sent: 0, accepted: 0 }
        violations -= Number(isViolation(entry))
        entry[listName] += delta
        violations += Number(isViolation(entry))
        counts.set(key, entry)
      }
      const createReaders = (node: WatchedNodes[number]) =>
        Object.entries(lists)
          .filter(([, [{ kind }]]) => kind === node.kind)
          .map(([listName, [, getList]]) => ({
            listName: listName as ListName,
            getList,
            keys: [] as string[],
            copies: [] as unknown[],
            cursor: new ChangeCursor(),
          }))
      // Not by index, which a part shares with its host.
      const readers = new Map(nodes.map((node) => [node as NodeView, createReaders(node)]))
      const read = (node: NodeView) => {
        const { isThere, state } = node
        for (const { listName, getList, keys, copies, cursor } of readers.get(node)!) {
          const list = isThere === false ? [] : getList(state as never)
          const commonLength = Math.min(list.length, copies.length)
          const changed = cursor.advance(node, list)?.filter((key) => key !== 'length')
          let unchanged = changed?.reduce((first, key) => Math.min(first, +key), commonLength) ?? 0
          while (unchanged < commonLength && equal(list[unchanged], copies[unchanged])) unchanged++
          copies.length = unchanged
          for (const key of keys.splice(unchanged)) adjustCount(key, listName, -1)
          for (const message of list.slice(unchanged)) {
            // An immutable message is its own copy, so later comparisons stop at its identity.
            copies.push(isObject(message) && isImmutable(message) ? message : clone(message))
            keys.push(toKey(message))
            adjustCount(keys.at(-1)!, listName, 1)
          }
        }
      }
      // Runs the full check, in a fresh monitor of the wrapped property.
      const checkAll = () => property.monitor(nodes).changed!(nodes[0]!, 0)
      const changed = (node: NodeView) => {
        if (checkCount++ === 0) nodes.forEach(read)
        read(node)
        return violations > 0 ? checkAll() : null
      }
      return {
        changed,
        // A node joined or left.
        regrouped: changed,
        // A change that is not yet durable: count it, but do not check.
        missed: read,
        ended: checkAll,
        // The number of checks that could have failed.
        exercised: () => checkCount,
      }
    },
  }
  const readLists = (kind: string) => (state: never) =>
    Object.values(lists).map(([owner, getList]) => (owner.kind === kind ? getList(state) : null))
  return withChangeTracking(counting, fromKeys(property.kinds, readLists))
}

function toKey(message: unknown): string {
  return fingerprint(message)
}
