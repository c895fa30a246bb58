import type { Micros } from '../../../simulator/kernel/time.ts'
import type { NodeId } from '../../../simulator/node/context.ts'
import { filterByKind } from '../../../simulator/properties/property.ts'
import { createSendProperty } from '../../../simulator/properties/send-property.ts'
import { type LeaseMessage, leaseServer } from './server.ts'

/**
 * A server renews a lease only if a majority has contacted it since the client's request. Without
 * that, another leader may already have given the lock away.
 */
export const renewalsAreConfirmed = createSendProperty<LeaseMessage>(
  'renewals are confirmed by a majority',
  [leaseServer],
  (nodes) => {
    /** When each renewal was first requested, by its owner and the client's timestamp. */
    const requestTimes = new Map<string, Micros>()
    /** By recipient and sender, the time of the latest message between two servers. */
    const contactTimes = new Map(
      filterByKind(nodes, leaseServer).map(({ id }) => [id, new Map<NodeId, Micros>()]),
    )
    const serverCount = contactTimes.size
    return {
      onMessage({ at, message }) {
        if (message.type !== 'renew') return null
        const request = `${message.owner} ${message.sent}`
        if (!requestTimes.has(request)) requestTimes.set(request, at)
        return null
      },
      onSend({ from, to, at, message }) {
        if (message.type !== 'renewed') {
          contactTimes.get(to)?.set(from, at)
          return null
        }
        const requestedAt = requestTimes.get(`${message.owner} ${message.sent}`) ?? 0
        const times = [...contactTimes.get(from)!.values()]
        const count = 1 + times.filter((time) => time >= requestedAt).length
        return (
          2 * count > serverCount ||
          `${from} renews the lease of ${message.owner} with ${count} of ${serverCount} servers`
        )
      },
    }
  },
)
