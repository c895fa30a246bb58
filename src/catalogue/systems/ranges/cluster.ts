import type { SystemCluster } from '../../../protocols/problems/system-cluster.ts'
import { leaseEndsBeforeElection } from '../../../protocols/raft/properties/invariants.ts'
import { raftSafety, raftStatesAgree } from '../../../protocols/raft/properties/properties.ts'
import type { NodeId } from '../../../simulator/node/context.ts'
import { cluster } from '../../../simulator/node/define-node.ts'
import * as is from '../../../simulator/options/checks.ts'
import { restrictToHost } from '../../../simulator/properties/parts/part-properties.ts'
import { shippedList } from '../../../simulator/properties/shipped-list.ts'
import type { RoutingOptions } from './client.ts'
import { type PlacementDriverOptions, placementDriver } from './driver.ts'
import { rangesHandOverTheirKeys } from './handover.ts'
import { type RangeStoreOptions, storeShape } from './options.ts'
import {
  eachKeyHasOneRange,
  everyKeyIsServed,
  foundingMembersAgree,
  mergedRangesAreRemoved,
  movesWaitForSplits,
  tombstonesAreKept,
} from './properties.ts'
import { rangeStore } from './store.ts'

/** Options of `rangeCluster`: those of each store, their number, and those of the driver. */
export interface RangeClusterOptions extends Omit<RangeStoreOptions, 'driver'> {
  /** The number of stores. @defaultValue 3 */
  readonly servers?: number
  /** When the placement driver splits, merges and moves ranges. @defaultValue never */
  readonly placement?: Omit<PlacementDriverOptions, 'stores' | 'bug'>
}

const { driver: _, ...sharedShape } = storeShape
const checkOptions = is.options<RangeClusterOptions>({
  ...sharedShape,
  servers: is.nodeCount(),
  placement: is.record(is.anything),
})

/**
 * Creates the stores `s1`, `s2`, …, a placement driver called `driver`, and their properties. The
 * driver numbers its orders to move ranges, so that a late one cannot undo a newer one.
 * @throws UsageError if an option is invalid.
 */
export function rangeCluster(
  options: RangeClusterOptions = {},
): SystemCluster<RoutingOptions> & { readonly stores: readonly NodeId[] } {
  const { servers: count = 3, placement, ...store } = checkOptions(options, 'rangeCluster()')
  const bugOption = store.bug === undefined ? {} : { bug: store.bug }
  const storeNodes = cluster(count, rangeStore({ ...store, driver: 'driver' }), 's')
  const stores = Object.keys(storeNodes)
  const driver = placementDriver({ numbered: true, ...placement, ...bugOption, stores })
  return {
    nodes: { ...storeNodes, driver },
    servers: [...stores, 'driver'],
    stores,
    client: { driver: 'driver', ...bugOption },
    safety: shippedList('ranges safety', [
      ...restrictToHost(rangeStore, [...raftSafety, raftStatesAgree, leaseEndsBeforeElection]),
      eachKeyHasOneRange,
      foundingMembersAgree,
      movesWaitForSplits,
      rangesHandOverTheirKeys,
      tombstonesAreKept,
    ]),
    liveness: shippedList('ranges liveness', [everyKeyIsServed(), mergedRangesAreRemoved]),
  }
}
