import { constant, type Micros, ms, percent, poisson, scenario, sometimes } from 'lightcone'
import {
  type SearchLeaf,
  sampleDocuments,
  searchCluster,
  searchLeaf,
  searchUsers,
} from 'lightcone/search'
import { defineStepProperty } from '../load-balancing/step-property.ts'

const latency = ms(1)
const work = ms(10)

type Message = { readonly type: string; readonly id: string }

/**
 * Once a cancellation has arrived, a leaf no longer queues the query, and runs it only if the
 * sender is its twin. No query takes longer than its own service time.
 */
const cancellationsTakeEffect = defineStepProperty<SearchLeaf, Message>(
  'cancellations take effect',
  searchLeaf,
  () => {
    let cancellations: { from: string; to: string; id: string; arrivesAt: Micros }[] = []
    const started = new Map<string, { query: string | undefined; at: Micros }>()
    return {
      onSend({ from, to, at, message: { type, id } }) {
        if (type === 'cancel') cancellations.push({ from, to, id, arrivesAt: at + latency })
        if (type !== 'partial') return true
        const time = at - started.get(from)!.at
        return time === work || `${from} takes ${time} µs for ${id}`
      },
      onChange({ id: leaf, state: { running, waiting } }, now) {
        if (started.get(leaf)?.query !== running?.id)
          started.set(leaf, { query: running?.id, at: now })
        cancellations = cancellations.filter(({ arrivesAt }) => arrivesAt + 2 * work > now)
        const ignored = cancellations.find(
          ({ from, to, id, arrivesAt }) =>
            to === leaf &&
            arrivesAt < now &&
            (id in waiting || (running?.id === id && from !== running.twin)),
        )
        return ignored === undefined || `${leaf} ignores the cancellation of ${ignored.id}`
      },
    }
  },
)

export default scenario({ tied: true }, ({ tied }) => {
  const search = searchCluster(
    {
      documents: sampleDocuments(10),
      shards: 1,
      replicas: 3,
      work,
      tied,
      hedge: { after: ms(8), budget: percent(100) },
    },
    { users: searchUsers({ arrivals: poisson(200) }) },
  )
  return {
    title: 'A cancelled query leaves its queue, or stops running and frees its leaf at once',
    swarm: { tied: [true, false] },
    nodes: search.nodes,
    network: { latency: constant(latency) },
    until: ms(300),
    holds: [search.topKOfOneIndex, cancellationsTakeEffect],
    reaches: [
      sometimes('a query is cancelled in its queue'),
      sometimes('a running query is cancelled'),
    ],
  }
})
