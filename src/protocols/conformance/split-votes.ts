/**
 * Two candidates at once, for votes that are lost in a restart. All servers restart, and two are
 * frozen until their timers have expired, so that they campaign together. They have no link to each
 * other, and the voters restart after each message that they send.
 *
 * A restart also breaks the connections of real code, and with them the rival's request. So there
 * the second candidate starts a little later, and the first cannot reach its voters meanwhile.
 */
import { at, crash, partition, partitionOneWay, pause } from '../../simulator/faults/fault.ts'
import { faultTrigger } from '../../simulator/faults/trigger.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { NodeId } from '../../simulator/node/context.ts'
import type { FaultSource } from '../../simulator/simulation/scenario/scenario.ts'
import { nameRealMessage } from './message-names.ts'

export function createSplitVotes(
  targets: readonly NodeId[],
  timeout: Micros,
  isRealCode = false,
): FaultSource[] {
  const [first, second, ...voters] = targets as [NodeId, NodeId, ...NodeId[]]
  const period = 4 * timeout
  // Long enough for the messages in flight to arrive.
  const moment = timeout >> 5
  const headStart = isRealCode ? 5 * moment : 0
  // These fit into the 30 timeouts of faults that the suite for logs has.
  const rounds = [1, 2, 3, 4, 5, 6].flatMap((round) => {
    const start = round * period - timeout - moment
    return [
      at(start, partition([[first], [second]], { lasts: 3 * timeout })),
      ...voters.map((id) => at(start, crash(id, { lasts: timeout }))),
      ...[first, second].flatMap((id) => [
        at(start, crash(id, { lasts: 1 })),
        at(start + moment, pause(id, { lasts: id === first ? timeout : timeout + headStart })),
      ]),
    ]
  })
  const restarts = faultTrigger('voters restart', {
    start: period,
    onSend({ from, to, at, message }) {
      if (at % period >= 4 * moment || !voters.includes(from) || !targets.includes(to)) return null
      const restart = crash(from, { lasts: 1 })
      if (!isRealCode) return restart
      const isVote = to === first && nameRealMessage(message) !== null
      return isVote && [restart, partitionOneWay([first], [from], { lasts: 2 * headStart })]
    },
  })
  return [...rounds, restarts]
}
