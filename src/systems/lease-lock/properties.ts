import type { Property } from '../../checkers/property.ts'
import { traceProperty } from '../../checkers/trace-property.ts'
import type { Micros } from '../../kernel/time.ts'
import type { NodeId } from '../../node/context.ts'
import type { LeaseMessage } from './messages.ts'

const createMemory = () => ({
  /** When each renewal was first requested, by its owner and the client's timestamp. */
  requestTimes: new Map<string, Micros>(),
  /** By recipient and sender, the time of the latest message between two servers. */
  contactTimes: new Map<NodeId, Map<NodeId, Micros>>(),
})

/**
 * A server renews a lease only if a majority has contacted it since the client's request. Without
 * that, another leader may already have given the lock away.
 */
export function renewalsAreConfirmed(servers: readonly NodeId[]): Property {
  const name = 'renewals are confirmed by a majority'
  return traceProperty<ReturnType<typeof createMemory>, never, LeaseMessage>(name, {
    memory: createMemory,
    onSend({ requestTimes, contactTimes }, { from, to, at, message }) {
      if (message.type === 'renew') {
        const request = `${message.owner} ${message.sent}`
        if (!requestTimes.has(request)) requestTimes.set(request, at)
      } else if (message.type === 'renewed') {
        const requestedAt = requestTimes.get(`${message.owner} ${message.sent}`) ?? 0
        const times = [...(contactTimes.get(from)?.values() ?? [])]
        const count = 1 + times.filter((time) => time >= requestedAt).length
        return (
          2 * count > servers.length ||
          `${from} renews the lease of ${message.owner} with ${count} of ${servers.length} servers`
        )
      } else if (servers.includes(from) && servers.includes(to))
        contactTimes.set(to, (contactTimes.get(to) ?? new Map()).set(from, at))
      return null
    },
  })
}
