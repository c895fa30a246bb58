// Compares the members that each server reports with the operator's list. Clients would notice a
// wrong list only after further failures, when a majority is counted wrongly.

import { equal } from '../../../../../simulator/data/equal.ts'
import { joinPhrases } from '../../../../../simulator/data/format.ts'
import type { Micros } from '../../../../../simulator/kernel/time.ts'
import type { Client, MembersCall } from '../client.ts'

/**
 * Asks each server until it reports the operator's list. Returns the last answer of a server that
 * does not within `deadline`. One that gives no answer within `grace` is left out, since a follower
 * may refuse for ever.
 */
export async function findWrongMembers(
  client: Client,
  servers: readonly string[],
  { timeout, grace, deadline }: Record<'timeout' | 'grace' | 'deadline', Micros>,
): Promise<{ call: MembersCall; summary: string } | null> {
  const expected = client.members.serving.toSorted()
  const startedAt = client.now
  const findAnswer = (name: string) =>
    client.membersCalls.findLast(({ server, names }) => server === name && names)
  const isRight = (name: string) => equal(findAnswer(name)?.names, expected)
  for (let waiting = servers; ;) {
    const waited = client.now - startedAt
    for (const name of waiting) client.requestMembers(name)
    await client.waitUntil(() => waiting.every(isRight), timeout)
    waiting = waiting.filter((name) => !isRight(name) && (waited < grace || findAnswer(name)))
    if (waiting.length === 0) return null
    const call = waiting.map(findAnswer).find(Boolean)
    if (call && waited >= deadline) {
      const reported = call.names!.length > 0 ? joinPhrases(call.names!) : 'none'
      const summary = `The members are ${joinPhrases(expected)}, but ${call.server} reports ${reported}`
      return { call, summary }
    }
    await client.sleep(Math.min(waited / 2, startedAt + deadline - client.now))
  }
}
