import { always } from '../../../../simulator/properties/always.ts'
import { alwaysStep } from '../../../../simulator/properties/always-step.ts'
import { createKindProperty, type Property } from '../../../../simulator/properties/property.ts'
import { shippedList } from '../../../../simulator/properties/shipped-list.ts'
import { formatZxid, isEstablished } from './delivery-observer.ts'
import { isSameZxid, logLength, zxidAt } from './history.ts'
import { zabSafety } from './properties.ts'
import type { ZabServer } from './state.ts'
import { zab } from './zab.ts'

// Invariants that fail as soon as a leader acts without a majority, before histories diverge.

/**
 * A leader synchronizes followers once a majority has promised its epoch, and broadcasts once a
 * majority is in that epoch. A transaction is delivered once a majority has logged it.
 */
const stepsHaveMajorities = createKindProperty('every step has a majority', zab, {
  // The latest epochs that reached each phase, and the longest delivered prefix.
  memory: () => ({ synchronization: 0, broadcast: 0, delivered: 0 }),
  observer(servers) {
    const holdsForMajority = (predicate: (server: ZabServer) => boolean) =>
      2 * servers.filter(({ state }) => predicate(state)).length > servers.length
    return (latest, server, { id }) => {
      const { currentEpoch: epoch, lastCommitted: length } = server
      if (countsServerTwice(server)) return `${id} counts a server twice`
      if (epoch > latest.synchronization && isEstablished(server, 'synchronization')) {
        latest.synchronization = epoch
        if (!holdsForMajority(({ acceptedEpoch }) => acceptedEpoch >= epoch))
          return `${id} leads epoch ${epoch}, which no majority has promised`
      }
      if (epoch > latest.broadcast && isEstablished(server, 'broadcast')) {
        latest.broadcast = epoch
        if (!holdsForMajority(({ currentEpoch }) => currentEpoch >= epoch))
          return `${id} broadcasts in epoch ${epoch}, with which no majority is synchronized`
      }
      if (length <= latest.delivered) return true
      latest.delivered = length
      const zxid = zxidAt(server, length)
      return (
        holdsForMajority(
          (other) =>
            length <= other.purged.length ||
            (length <= logLength(other) && isSameZxid(zxidAt(other, length), zxid)),
        ) || `${id} delivers ${formatZxid(zxid)}, which no majority has logged`
      )
    }
  },
})

function countsServerTwice({ role }: ZabServer): boolean {
  if (role.type !== 'leading') return false
  const { learners, promises } = role
  return (
    learners.some(
      ({ node }, index) => learners.findIndex((other) => other.node === node) < index,
    ) || promises.some((node, index) => promises.indexOf(node) < index)
  )
}

/** Elections compare current epochs first, so a server's must survive a restart. */
const currentEpochsIncrease = alwaysStep(
  'current epochs never decrease',
  zab,
  ({ currentEpoch }) => currentEpoch,
  (before, after, { id }) => after >= before || `${id} goes back from epoch ${before} to ${after}`,
)

export const quorumInvariants: readonly Property[] = shippedList('quorumInvariants', [
  stepsHaveMajorities,
  currentEpochsIncrease,
])

/** A server's promised epoch never decreases, and its current epoch never exceeds it. */
export const epochPromisesAreKept = alwaysStep(
  'epoch promises are kept',
  zab,
  ({ acceptedEpoch }) => acceptedEpoch,
  (before, after, { id, state: { currentEpoch } }) => {
    if (after < before) return `${id} had promised epoch ${before}, and is back at ${after}`
    return (
      currentEpoch <= after || `${id} is in epoch ${currentEpoch}, but has promised only ${after}`
    )
  },
)

/** A follower has really logged all the transactions that its leader counts as acknowledged. */
export const acknowledgedIsLogged = always('acknowledged is logged', zab, (_servers, nodes) => {
  for (const { id, state: leader } of nodes) {
    if (leader.role.type !== 'leading') continue
    for (const { node, acknowledged } of leader.role.learners) {
      const follower = nodes.find((other) => other.id === node)?.state
      // The leader of a later epoch may truncate the follower's history.
      if (acknowledged === null || follower?.acceptedEpoch !== leader.currentEpoch) continue
      if (logLength(follower) < acknowledged)
        return `${id} counts ${acknowledged} transactions for ${node}, which has logged ${logLength(follower)}`
    }
  }
  return true
})

/** `zabSafety` plus two invariants that detect a bug before it causes an incorrect delivery. */
export const zabInvariants: readonly Property[] = shippedList('zabInvariants', [
  ...zabSafety,
  epochPromisesAreKept,
  acknowledgedIsLogged,
])
