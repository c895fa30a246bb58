// Finds a write that has taken effect at the server that received it, and does not settle.

import type { Micros } from '../../../simulator/kernel/time.ts'
import { formatHangAdvice, settlingProperty } from '../hanging-requests.ts'
import type { Client } from './client.ts'
import type { Finding } from './consistency.ts'
import { hasEnded, isAcknowledged, precedes, type Request } from './request.ts'

/** A store whose writes hang may leave some reads open too. */
const readAttemptsMax = 4

/** Reads the key of each open write at its server, and then waits for those that have taken effect. */
export async function findHangingWrite(
  client: Client,
  timeout: Micros,
  deadline: Micros,
): Promise<Finding | null> {
  const writes = client.requests.filter((request) => request.kind !== 'get' && !hasEnded(request))
  const findRead = (write: Request) => findEffect(write, client.requestsByKey.get(write.key)!)
  let unread = writes
  for (let attempt = 0; attempt < readAttemptsMax; attempt++) {
    unread = unread.filter((write) => !hasEnded(write) && !findRead(write))
    const reads = unread.map(({ server, key }) => client.send('get', server, key))
    await client.waitUntil(() => reads.every(hasEnded), timeout)
    unread = unread.filter((_, index) => reads[index]!.returned === undefined)
  }
  for (const write of writes) {
    const read = findRead(write)
    if (read === undefined) continue
    await client.waitUntil(() => hasEnded(write), read.returned!.at + deadline - client.now)
    if (hasEnded(write)) continue
    return {
      property: settlingProperty,
      summary: `A write of "${write.key}" has taken effect at ${write.server}, but does not settle`,
      requests: [write, read],
      advice: formatHangAdvice(deadline),
    }
  }
  return null
}

/** Returns the first read at the server of a write whose result only that write explains. */
export function findEffect(write: Request, requests: readonly Request[]): Request | undefined {
  const deletions = requests.filter((other) => other.kind === 'delete' && other !== write)
  const needsDeletion = (read: Request) =>
    requests.some(
      (stored) =>
        stored.value !== undefined &&
        isAcknowledged(stored) &&
        precedes(stored, read) &&
        deletions.every((other) => precedes(other, stored) || precedes(read, other)),
    )
  return requests.find(
    (read) =>
      read.kind === 'get' &&
      read.server === write.server &&
      (write.kind === 'delete'
        ? read.result === null && needsDeletion(read)
        : read.result === write.value),
  )
}
