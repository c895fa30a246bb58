// Properties of a lease lock's messages. They fail at the step that breaks a rule, even if no two
// workers happen to overlap. They compare simulation times, so they need the true clock drift.

import { type Micros, ms, type Property, traceProperty } from 'lightcone'

type Message =
  | { type: 'renew'; name: string; owner: string; sent: Micros }
  | { type: 'renewed'; owner: string; sent: Micros; token: number | null }
  | { type: 'release'; owner: string }
  | { type: 'write'; turn: string; token: number }

/** A client's attempt to get a lock. */
interface Owner {
  readonly name: string
  readonly lock: string
  /** When it requested each renewal, by the client's timestamp. */
  readonly requestTimes: Map<Micros, Micros>
  isReleased: boolean
}

/** The grant of one fencing token. */
interface Grant {
  readonly owner: Owner
  readonly token: number
  readonly grantedAt: Micros
  /** The earliest time at which the servers may end its lease. */
  expiry: Micros
}

interface Assumptions {
  readonly ttl: Micros
  /** The most by which any clock drifts, in parts per million. */
  readonly drift: number
  /** The workers' interval between writes, in µs. */
  readonly every: Micros
  /** How long a worker's disk delays the first write of a turn, in µs. */
  readonly persist: Micros
}

/**
 * The servers give each token to one owner, and a higher one only after that owner has released the
 * lock or its last confirmed lease has expired. A worker writes on time only during that lease.
 */
export function leasesAreHonoured({ ttl, drift, every, persist }: Assumptions): Property {
  const shortestTtl = Math.floor(ttl / (1 + drift / 1e6))
  const createMemory = () => ({
    ownersByName: new Map<string, Owner>(),
    ownersByWorker: new Map<string, Owner>(),
    grants: [] as Grant[],
    writeTimesByTurn: new Map<string, Micros>(),
  })
  return traceProperty<ReturnType<typeof createMemory>, never, Message>('leases are honoured', {
    memory: createMemory,
    onSend({ ownersByName, ownersByWorker, grants, writeTimesByTurn }, { from, at, message }) {
      if (message.type === 'renew') {
        const { owner: name, name: lock, sent } = message
        if (!ownersByName.has(name))
          ownersByName.set(name, { name, lock, requestTimes: new Map(), isReleased: false })
        const owner = ownersByName.get(name)!
        ownersByWorker.set(from, owner)
        owner.requestTimes.set(sent, owner.requestTimes.get(sent) ?? at)
        return !owner.isReleased || `${from} renews ${name}, which it has released`
      }
      if (message.type === 'release') ownersByName.get(message.owner)!.isReleased = true
      if (message.type === 'renewed' && message.token !== null) {
        const owner = ownersByName.get(message.owner)!
        const expiry = owner.requestTimes.get(message.sent)! + shortestTtl
        return recordGrant(grants, { owner, token: message.token, grantedAt: at, expiry })
      }
      if (message.type !== 'write') return null
      const { turn, token } = message
      const previous = writeTimesByTurn.get(turn)
      writeTimesByTurn.set(turn, at)
      // A paused worker cannot know that its lease has expired, and a disk delays its first write.
      const isOnTime =
        previous === undefined ? persist === 0 : Math.abs(at - previous - every) <= every / 50
      if (!isOnTime) return null
      const owner = ownersByWorker.get(from)
      const grant = grants.findLast((each) => each.owner === owner && each.token === token)
      return at < (grant?.expiry ?? 0) + persist + ms(1) || `${turn} writes without a lease`
    },
  })
}

/** Adds or extends a grant, and checks it against the other grants of its lock. */
function recordGrant(grants: Grant[], renewed: Grant): true | string {
  const { owner, token } = renewed
  const ofLock = grants.filter((other) => other.owner.lock === owner.lock)
  const grant = ofLock.find((other) => other.token === token) ?? renewed
  if (grant === renewed) grants.push(grant)
  if (grant.owner !== owner) return `${grant.owner.name} and ${owner.name} both get token ${token}`
  grant.expiry = Math.max(grant.expiry, renewed.expiry)
  for (const other of ofLock) {
    const [earlier, later] = other.token < token ? [other, grant] : [grant, other]
    if (other !== grant && !earlier.owner.isReleased && later.grantedAt < earlier.expiry)
      return `${later.owner.name} gets the lock during the lease of ${earlier.owner.name}`
  }
  return true
}
