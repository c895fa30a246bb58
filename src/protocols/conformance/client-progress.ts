import { formatTime, type Micros } from '../../simulator/kernel/time.ts'
import type { NodeKind } from '../../simulator/node/context.ts'
import { filterByKind, type Property } from '../../simulator/properties/property.ts'
import type { ClientProgress } from '../problems/workloads/client-progress.ts'
import type { Variant } from './suite.ts'

/**
 * Once faults have stopped, no client with operations left goes longer than the deadline without
 * finishing one, and no operation ends without a result. It reads the suite's own clients, never
 * the protocol: `over` counts a client's finished operations and `planned` all of them. No fault
 * begins after `stableAt`.
 */
export function clientsMakeProgress(
  client: NodeKind<Pick<ClientProgress, 'over' | 'planned'>>,
  { stableAt, deadline }: Variant,
): Property {
  return {
    name: 'clients make progress',
    type: 'eventually',
    kinds: [client.kind],
    monitor(nodes) {
      const clients = filterByKind(nodes, client)
      /** By node index: the number of finished operations, and when the latest finished. */
      const finished: number[] = []
      const finishedAt: Micros[] = []
      return {
        changed({ index }, now) {
          const { over: finishedCount } = clients.find((view) => view.index === index)!.state
          if (finishedCount !== finished[index]) finishedAt[index] = now
          finished[index] = finishedCount
          return null
        },
        ended({ at, history }) {
          for (const { id, index, state } of clients) {
            // A client continues as `c1#1` after an operation without a result.
            const resultCount = history.filter(
              ({ process, outcome }) => outcome === 'ok' && process.split('#')[0] === id,
            ).length
            if (resultCount < state.over)
              return `${id} got a response other than a result to ${state.over - resultCount} of its ${state.over} operations`
            const idleSince = Math.max(stableAt, finishedAt[index] ?? 0)
            if (state.over < state.planned && at - idleSince > deadline)
              return `${id} finished ${state.over} of ${state.planned} operations, and none in the last ${formatTime(at - idleSince)}, although no fault began in that time`
          }
          return null
        },
        // The number of checks that could have failed.
        exercised: () => clients.length,
      }
    },
  }
}
