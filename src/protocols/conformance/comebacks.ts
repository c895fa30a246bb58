/**
 * Two leaders take turns, twice each, for bugs that need a leader to return with what it kept from
 * its last turn. A turn is an election that only the chosen server can win, and then a period in
 * which it reaches only chosen followers. The first leader accepts requests that it cannot commit.
 * - Its rival does the same, and the first is cut off as soon as it has committed the old entries
 *   (figure 8 of the Raft paper).
 * - Or its rival overwrites them, and the first returns to another minority, while copies of its old
 *   followers' acknowledgements arrive.
 *
 * Nothing is known about the protocol: the type of message that is broadcast most is taken for the
 * heartbeat, and a server has taken over if it sends one after a broadcast of another type. Real
 * code reports no commits, so there the third turn ends after a short random time.
 */

import { delayMessages } from '../../simulator/faults/delay.ts'
import { crash, type Fault, heal, partition } from '../../simulator/faults/fault.ts'
import { type FaultTrigger, faultTrigger } from '../../simulator/faults/trigger.ts'
import type { Random } from '../../simulator/kernel/random.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { NodeId } from '../../simulator/node/context.ts'
import type { Send } from '../../simulator/node/effects.ts'
import { difference } from '../problems/node-lists.ts'
import type { SequenceSettings } from './fault-sequences.ts'
import { nameRealMessage, replyName } from './message-names.ts'

interface Progress {
  /** From 0 to 3, or `null` between two rounds of turns. */
  turn: number | null
  /** The leaders of the even and the odd turns, and then the other servers. */
  order: NodeId[]
  isOverwritten: boolean
  /** When the leader of this turn took over, and when the turn ends, in µs. */
  ledAt: Micros | null
  endsAt: Micros
  /** The servers that have broadcast other messages than heartbeats in this turn. */
  candidates: NodeId[]
  heartbeat: string
  /** Heartbeats, less other broadcasts: a majority vote for the type (Boyer and Moore). */
  lead: number
  latestSend: string
  /** For real code: the latest send of each server and type. */
  latestSends: Record<string, Pick<Send, 'to' | 'at'>>
}

export function createComebacks(settings: SequenceSettings, isRealCode = false): FaultTrigger {
  const { targets, crashTargets, timeout, isTolerated } = settings
  /** The most followers with which a leader has no majority. */
  const spare = (targets.length >> 1) - 1
  const omit = (nodes: readonly NodeId[]) => difference(targets, nodes)
  const cutOff = (id: NodeId) => partition([[id], omit([id])])

  function listFollowers({ turn, order, isOverwritten }: Progress): NodeId[] {
    const [first, , ...rest] = order
    if (!isOverwritten) return turn! < 2 ? [] : rest
    const byTurn = [
      rest.slice(0, spare),
      [first!, ...rest],
      rest.slice(-spare),
      rest.slice(0, -spare),
    ]
    return byTurn[turn!]!
  }

  function lead(progress: Progress, now: Micros, random: Random): Fault[] {
    progress.ledAt = now
    const isBrief = isRealCode && progress.turn === 2 && !progress.isOverwritten
    progress.endsAt = now + (isBrief ? random.int(timeout >> 3, timeout >> 1) : 3 * timeout)
    const connected = [progress.order[progress.turn! % 2]!, ...listFollowers(progress)]
    return [heal(), ...omit(connected).map(cutOff)]
  }

  function beginTurns(progress: Progress, leader: NodeId, now: Micros, random: Random): Fault[] {
    progress.turn = 0
    progress.order = [leader, ...random.sample(omit([leader]), targets.length - 1)]
    progress.isOverwritten = targets.length > 4 && random.chance(3, 4)
    const repeats = progress.isOverwritten && isTolerated('duplicates')
    const copies = { from: listFollowers(progress), to: [leader], duplicate: true }
    return [
      ...lead(progress, now, random),
      ...(repeats ? [3, 6, 9] : []).map((delay) =>
        delayMessages({ ...copies, by: delay * timeout }),
      ),
    ]
  }

  /**
   * The first heartbeats have left by the time that a takeover is noticed. Those without a name are
   * not delayed, since that would also hold back the votes.
   */
  function delayHeartbeats(progress: Progress): Fault[] {
    const { heartbeat: type } = progress
    if (type === '') return []
    return [delayMessages({ type, to: omit(listFollowers(progress)), by: 10 * timeout })]
  }

  function endTurn(progress: Progress, now: Micros): Fault[] {
    const { turn, order, ledAt } = progress
    const isOver = turn === 3 || ledAt === null
    // A crash drops the entries that are in flight.
    const crashes = (turn === 2 && isTolerated('crashes') ? listFollowers(progress) : [])
      .filter((id) => crashTargets.includes(id))
      .map((id) => crash(id, { lasts: timeout >> 5 }))
    progress.turn = isOver ? null : turn! + 1
    progress.ledAt = null
    progress.candidates = []
    progress.endsAt = now + (isOver ? 1 : 6) * timeout
    if (isOver) return [heal()]
    const rival = order[turn! % 2]!
    return [
      heal(),
      cutOff(rival),
      ...(order.length > 3 ? [partition(order.slice(2).map((id) => [id]))] : []),
      ...delayHeartbeats(progress),
      ...crashes,
    ]
  }

  /** Returns the type of a message that continues a broadcast, and otherwise `null`. */
  function findBroadcast(progress: Progress, { from, to, at, message }: Send): string | null {
    if (!isRealCode) {
      const { latestSend } = progress
      progress.latestSend = `${from} ${message.type} ${at}`
      return progress.latestSend === latestSend && targets.includes(from) ? message.type : null
    }
    const type = targets.includes(from) && targets.includes(to) ? nameRealMessage(message) : null
    if (type === null || type === replyName) return null
    // During a turn, a server may have a connection to only one other.
    if (progress.turn !== null) return type
    const latest = progress.latestSends[`${from} ${type}`]
    progress.latestSends[`${from} ${type}`] = { to, at }
    // Each copy may first have to wait for its connection.
    return latest && latest.to !== to && at - latest.at < timeout >> 4 ? type : null
  }

  return faultTrigger('two leaders take turns', {
    onSend(send, { random, memory, latest }) {
      const { from, at } = send
      memory.progress ??= {
        turn: null,
        order: [],
        isOverwritten: false,
        ledAt: null,
        endsAt: 2 * timeout,
        candidates: [],
        heartbeat: '',
        lead: 0,
        latestSend: '',
        latestSends: {},
      } satisfies Progress
      const progress = memory.progress as Progress
      const { turn, order, ledAt, candidates } = progress
      const type = findBroadcast(progress, send)
      const isBroadcast = type !== null
      if (turn === null && isBroadcast) {
        if (progress.lead === 0) progress.heartbeat = type
        progress.lead += type === progress.heartbeat ? 1 : -1
      }
      const isHeartbeat = isBroadcast && type === progress.heartbeat
      if (turn === null)
        return isHeartbeat && at >= progress.endsAt && beginTurns(progress, from, at, random)

      const output = latest('applied')
      if (ledAt === null) {
        if (isBroadcast && !isHeartbeat && !candidates.includes(from)) candidates.push(from)
        if (isHeartbeat && candidates.includes(from) && from !== order[1 - (turn % 2)]) {
          // Of three servers, either of the two that are connected may win.
          order[order.indexOf(from)] = order[turn % 2]!
          order[turn % 2] = from
          return lead(progress, at, random)
        }
      } else if (turn > 0 && output?.node === order[turn % 2] && output!.at > ledAt)
        progress.endsAt = Math.min(progress.endsAt, turn === 2 ? at : at + (timeout >> 3))
      return at >= progress.endsAt && endTurn(progress, at)
    },
  })
}
