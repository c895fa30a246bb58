// The replies of a Redis that is loading its data, or has become a replica. The real server is
// neither: a replica would connect to its master, and loading takes real time. Instead it is made to
// reject the same commands for another reason, so that transactions and scripts fail as they should,
// and the reason is replaced.

import type { DatabaseFaultKind } from '../../../simulator/node/runtime-fault-kinds.ts'
import { encodeString, parse } from './resp.ts'

/** Is sent in place of a command that a loading server rejects. */
export const unknownCommand = 'lightcone-loading'

export const unblockedError =
  '-UNBLOCKED force unblock from blocking operation, instance state changed (master -> replica?)\r\n'

/** The result of `min-replicas-to-write`, which applies wherever a replica rejects a write. */
const noReplicasText = 'NOREPLICAS Not enough good replicas to write.'
const readOnlyText = "READONLY You can't write against a read only replica."

/**
 * @param name The command, in upper case.
 * @param product `Redis` or `Valkey`.
 */
export function rewriteReply(
  fault: DatabaseFaultKind,
  name: string,
  reply: string,
  product: string,
): string {
  if (fault === 'restart') {
    if (name === 'INFO') return replaceText(reply, 'loading:0', 'loading:1')
    return reply[0] === '-' && reply.includes(unknownCommand)
      ? `-LOADING ${product} is loading the dataset in memory\r\n`
      : reply
  }
  if (name === 'INFO') return replaceText(reply, 'role:master', 'role:slave')
  if (name === 'HELLO') return replaceText(reply, 'master', 'replica')
  if (name === 'ROLE' && reply[0] === '*') return replicaRole
  return replaceText(reply, noReplicasText, readOnlyText)
}

const replicaRole = `*5\r\n${encodeString('slave')}${encodeString('primary')}:6379\r\n${encodeString('connected')}:0\r\n`

/** Replaces a text in all strings and errors of a reply, and corrects their lengths. */
function replaceText(reply: string, text: string, replacement: string): string {
  let result = ''
  for (let at = 0; at < reply.length;) {
    const bulk = /^\$\d/.test(reply.slice(at, at + 2)) ? parse(reply, at) : null
    const end = bulk?.end ?? reply.indexOf('\r\n', at) + 2
    const replaced = String(bulk?.value ?? reply.slice(at, end)).replace(text, replacement)
    result += bulk === null ? replaced : encodeString(replaced)
    at = end
  }
  return result
}
