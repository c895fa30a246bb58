import { createRecoveryProperty } from '../../../protocols/problems/recovery-property.ts'
import type { ServerNaming, SystemCluster } from '../../../protocols/problems/system-cluster.ts'
import type { NodeId } from '../../../simulator/node/context.ts'
import { cluster } from '../../../simulator/node/define-node.ts'
import * as is from '../../../simulator/options/checks.ts'
import { isHealthy } from '../../../simulator/properties/healthy-nodes.ts'
import { createKindProperty, filterByKind } from '../../../simulator/properties/property.ts'
import { shippedList } from '../../../simulator/properties/shipped-list.ts'
import {
  type CrdtOptions,
  crdtReplica,
  dataMeansItsUpdates,
  replicaShape,
  replicasConverge,
} from './replica.ts'
import type { CrdtSessionOptions } from './session.ts'

/** Options of `crdtCluster`: those of each replica, and their number. */
export interface CrdtClusterOptions extends CrdtOptions, ServerNaming {
  /**
   * The number of replicas.
   * @defaultValue 3
   */
  readonly servers?: number
}

const checkOptions = is.options<CrdtClusterOptions>(
  { ...replicaShape, servers: is.nodeCount(), prefix: is.string() },
  ['data'],
)

/**
 * A replica never forgets an update, and has each one once, in its author's order and with all
 * updates that the author had seen. `dataMeansItsUpdates`, which checks a replica's value against
 * the updates that it has, relies on these records.
 */
const updatesAreCausal = createKindProperty(
  'updates are durable and causally ordered',
  crdtReplica,
  {
    /** Each replica's version vector at the previous check. */
    memory: (): Record<NodeId, Record<NodeId, number>> => ({}),
    observer:
      () =>
      (vectors, state, { id }) => {
        // `made` lists update ids by author, and `known` has the updates by id.
        const { made, known } = state
        const checked = (vectors[id] ??= {})
        const countUpdates = (author: NodeId) => made[author]?.length ?? 0
        for (const author of Object.keys({ ...checked, ...made })) {
          const start = checked[author] ?? 0
          if (countUpdates(author) < start) return `${id} has lost updates of ${author}`
          for (let index = start; index < countUpdates(author); index++) {
            const { id: update, saw } = known[made[author]![index]!]!
            if ((saw[author] ?? 0) !== index) return `${id} has ${update} out of order or twice`
            const lacking = Object.keys(saw).find((other) => countUpdates(other) < saw[other]!)
            if (lacking !== undefined)
              return `${id} has ${update} without an update of ${lacking} that preceded it`
          }
          checked[author] = countUpdates(author)
        }
        return true
      },
  },
)

/**
 * A peer applies a delta if it has the previous number. Numbers are therefore never reused, and the
 * pending delta holds every update that the replica has learned since it took the last number.
 */
const deltasHaveNoGaps = createKindProperty('deltas have no gaps', crdtReplica, {
  /** Each replica's last delta number, and how many updates that number covers. */
  memory: (): Record<NodeId, { number: number; updateCount: number }> => ({}),
  observer:
    () =>
    (lastDeltas, state, { id, up }) => {
      if (!up) return null
      const { made, told: number, fresh: pendingDelta } = state
      let updateCount = -(pendingDelta?.ids.length ?? 0)
      for (const author in made) updateCount += made[author]!.length
      const last = lastDeltas[id]
      if (last === undefined || number > last.number) lastDeltas[id] = { number, updateCount }
      else if (number < last.number) return `${id} went back from delta ${last.number} to ${number}`
      else if (updateCount !== last.updateCount)
        return `${id} has updates that are neither in delta ${number} nor in the next`
      return true
    },
})

/** At the end of the run, every replica has every update that any replica has. */
const updatesPropagate = createRecoveryProperty(
  'every update reaches every replica',
  (nodes) => () => {
    const replicas = filterByKind(nodes, crdtReplica).filter(
      (node) => node.isThere !== false && isHealthy(node),
    )
    const updates = new Set(replicas.flatMap(({ state }) => Object.keys(state.known)))
    for (const { id, state } of replicas)
      for (const update of updates)
        if (!Object.hasOwn(state.known, update)) return `${id} lacks the update ${update}`
    return true
  },
  [crdtReplica],
)

/**
 * Creates the replicas `n1`, `n2`, … of one object. `client` connects to the first. For
 * `liveness`, updates must stop before the run ends.
 * @throws UsageError if an option is invalid.
 */
export function crdtCluster(options: CrdtClusterOptions): SystemCluster<CrdtSessionOptions> {
  const { servers = 3, prefix, ...replica } = checkOptions(options, 'crdtCluster()')
  const nodes = cluster(servers, crdtReplica(replica), prefix)
  return {
    nodes,
    servers: Object.keys(nodes),
    client: { replica: Object.keys(nodes)[0]! },
    safety: shippedList('crdts safety', [
      dataMeansItsUpdates(replica.data),
      updatesAreCausal,
      ...(replica.deltas === false ? [] : [deltasHaveNoGaps]),
    ]),
    liveness: shippedList('crdts liveness', [replicasConverge(replica.data), updatesPropagate]),
  }
}
