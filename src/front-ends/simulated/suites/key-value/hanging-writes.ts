// Finds the open writes that have taken effect at the server that received them.

import type { Micros } from '../../../../simulator/kernel/time.ts'
import type { Client } from './client.ts'
import { hasEnded, isAcknowledged, precedes, type Request } from './request.ts'

/** A store whose writes hang may leave some reads open too. */
const readAttemptsMax = 4

/** Reads the key of each open write at its server, and notes the read that shows its effect. */
export async function probeOpenWrites(client: Client, timeout: Micros): Promise<void> {
  const writes = client.requests.filter((request) => request.kind !== 'get' && !hasEnded(request))
  const findRead = (write: Request) => findEffect(write, client.requestsByKey.get(write.key)!)
  let unread = writes
  for (let attempt = 0; attempt < readAttemptsMax; attempt++) {
    unread = unread.filter((write) => !hasEnded(write) && !findRead(write))
    const reads = unread.map(({ server, key }) => client.send('get', server, key))
    await client.waitUntil(() => reads.every(hasEnded), timeout)
    unread = unread.filter((_, index) => reads[index]!.returned === undefined)
  }
  for (const call of client.openCalls.list()) {
    const write = writes.find(({ operation }) => operation === call.operation)
    const read = write && findRead(write)
    if (read) Object.assign(call, { read, seenAt: read.returned!.at })
  }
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
