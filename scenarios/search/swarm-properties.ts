// Properties of the swarm test. Unlike the cluster's own, they assume that clocks do not drift and
// that disks are not lost.

import type { Micros, NodeView, Property } from 'lightcone'
import {
  type Click,
  type Hit,
  type SearchLeaf,
  type SearchRoot,
  searchLeaf,
  searchRoot,
} from 'lightcone/search'
import { defineStepProperty } from '../load-balancing/step-property.ts'

/** The parts of the cluster's messages that these properties read. */
type SearchMessage =
  | Click
  | { readonly type: 'query' | 'cancel' | 'counted'; readonly id: string }
  | { readonly type: 'partial'; readonly id: string; readonly hits: readonly Hit[] }

/** A leaf stores a click before it acknowledges it, keeps it, and is of the document's shard. */
export const clicksAreCounted: Property = defineStepProperty<SearchLeaf, SearchMessage>(
  'acknowledged clicks are stored',
  searchLeaf,
  () => {
    const acknowledged = new Map<string, Set<string>>()
    const shardByDocument = new Map<string, string>()
    const getShard = (leaf: string) => leaf.split('r')[0]!
    return {
      onSend({ from, to, message }) {
        if (message.type === 'counted')
          acknowledged.set(from, (acknowledged.get(from) ?? new Set<string>()).add(message.id))
        if (message.type === 'partial')
          for (const { id } of message.hits) shardByDocument.set(id, getShard(from))
        if (message.type !== 'click' || from !== 'root') return true
        return shardByDocument.get(message.document) === getShard(to) || `${to} gets ${message.id}`
      },
      onChange({ id, state }) {
        for (const click of acknowledged.get(id) ?? [])
          if (!(click in state.clicks)) return `${id} does not have ${click}`
        return true
      },
    }
  },
)

/**
 * A leaf that starts a tied query cancels its twin's copy. It starts no query that is on its list
 * of early cancellations, and gives up a running one only if the root has cancelled it.
 */
export const leavesObeyCancellations: Property = defineStepProperty<SearchLeaf, SearchMessage>(
  'leaves obey cancellations',
  searchLeaf,
  () => {
    /** `<type> <from> <to> <query id>` of each cancellation and response. */
    const sent = new Set<string>()
    const previous = new Map<string, { running: string | undefined; known: string[] }>()
    return {
      onSend({ from, to, message }) {
        if (message.type === 'cancel' || message.type === 'partial')
          sent.add(`${message.type} ${from} ${to} ${message.id}`)
        return true
      },
      onChange({ id, up, state: { running, waiting, cancelled } }) {
        const before = previous.get(id)
        const known = [...Object.keys(waiting), ...(running === null ? [] : [running.id])]
        previous.set(id, { running: running?.id, known })
        if (!up || before === undefined) return true
        const admitted = known.find((query) => !before.known.includes(query))
        if (admitted !== undefined && cancelled.includes(admitted))
          return `${id} admits ${admitted} after its cancellation`
        const ended = before.running === running?.id ? undefined : before.running
        if (
          ended !== undefined &&
          !sent.has(`partial ${id} root ${ended}`) &&
          !sent.has(`cancel root ${id} ${ended}`)
        )
          return `${id} gives up ${ended}, which the root still needs`
        return (
          !running?.twin ||
          sent.has(`cancel ${id} ${running.twin} ${running.id}`) ||
          `${id} runs ${running.id} without cancelling it at ${running.twin}`
        )
      },
    }
  },
)

interface Timing {
  readonly deadline: Micros
  readonly hedgeAfter: Micros
  readonly probation: {
    readonly slowerThan: Micros
    readonly probeEvery: Micros
    readonly strikes: number
  } | null
}

/** A search as the root's messages show it. */
interface Search {
  readonly startedAt: Micros
  readonly incarnation: number
  /** When each request was sent, by leaf, until its shard is finished. */
  readonly requests: Map<string, Micros>
  /** The leaves that the root has sent a cancellation. */
  readonly cancelled: Set<string>
}

/**
 * The root hedges and gives up no earlier than configured, and never reuses a query id. Probation
 * starts after the configured slow responses in a row, and ends only with a timely shadow response.
 */
export function rootKeepsTime({ deadline, hedgeAfter, probation }: Timing): Property {
  return defineStepProperty<SearchRoot, SearchMessage>('the root keeps time', searchRoot, () => {
    const searches = new Map<string, Search>()
    const pending = new Set<string>()
    const responses = new Set<string>()
    const slowInARow = new Map<string, number>()
    /** The leaves that are to be on probation, with their last shadow query. */
    const probes = new Map<string, { id: string; at: Micros }>()

    function countOutcome(leaf: string, isSlow: boolean, hasWon: boolean, now: Micros): void {
      if (probes.has(leaf) || !(isSlow || hasWon)) return
      slowInARow.set(leaf, isSlow ? (slowInARow.get(leaf) ?? 0) + 1 : 0)
      if (slowInARow.get(leaf) !== probation!.strikes) return
      slowInARow.delete(leaf)
      probes.set(leaf, { id: '', at: now })
    }

    function finishShards(id: string, { state }: NodeView<SearchRoot>, now: Micros) {
      const { startedAt, requests, cancelled } = searches.get(id)!
      const awaited = state.gatherings[id]?.attempts.flat().map((attempt) => attempt?.leaf) ?? []
      const finished = [...requests].filter(([leaf]) => !awaited.includes(leaf))
      const winner = finished.find(([leaf]) => !cancelled.has(leaf))
      if (finished.length > 0 && winner === undefined && now < startedAt + deadline)
        return `the root gives up ${id} before its deadline`
      const hasHedgeWon = winner !== undefined && winner[1] > startedAt
      for (const [leaf, sentAt] of finished) {
        requests.delete(leaf)
        if (probation === null) continue
        const hasWon = leaf === winner?.[0]
        const isSlow = now - sentAt > probation.slowerThan || (hasHedgeWon && !hasWon)
        countOutcome(leaf, isSlow, hasWon, now)
      }
      if (requests.size === 0) pending.delete(id)
      return true
    }

    function checkProbation({ state }: NodeView<SearchRoot>, now: Micros) {
      for (const [leaf, { id, at }] of probes) {
        if (leaf in state.probation) continue
        if (!responses.has(`${leaf} ${id}`) || now - at > probation!.slowerThan)
          return `${leaf} is slow, and not on probation`
        probes.delete(leaf)
      }
      const blamed = Object.keys(state.probation).find((leaf) => !probes.has(leaf))
      return blamed === undefined || `${blamed} is on probation too early`
    }

    return {
      onSend({ from, to, at, incarnation, message }) {
        if (message.type === 'partial') responses.add(`${from} ${message.id}`)
        if (from !== 'root') return true
        if (message.type === 'cancel') searches.get(message.id)?.cancelled.add(to)
        if (message.type !== 'query') return true
        const { id } = message
        if (id.endsWith('.probe')) {
          const last = probes.get(to)
          probes.set(to, { id, at })
          return (last && at - last.at >= probation!.probeEvery) || `${to} is probed too early`
        }
        if (!searches.has(id))
          searches.set(id, {
            startedAt: at,
            incarnation,
            requests: new Map(),
            cancelled: new Set(),
          })
        const search = searches.get(id)!
        if (search.incarnation !== incarnation) return `the root reuses the id ${id}`
        pending.add(id)
        search.requests.set(to, at)
        const delay = at - search.startedAt
        return delay === 0 || delay >= hedgeAfter || `the root hedges ${id} after ${delay} µs`
      },
      onChange(root, now) {
        if (!root.up) for (const memory of [pending, slowInARow, probes]) memory.clear()
        for (const id of pending) {
          const answer = finishShards(id, root, now)
          if (answer !== true) return answer
        }
        return checkProbation(root, now)
      },
    }
  })
}
