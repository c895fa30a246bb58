import type { SystemCluster } from '../../../protocols/problems/system-cluster.ts'
import type { NodeSpec } from '../../../simulator/node/definition.ts'
import { shippedList } from '../../../simulator/properties/shipped-list.ts'
import type { SearchClientOptions } from './client.ts'
import { leavesKeepWorking, queriesAreAccountedFor } from './invariants.ts'
import { buildIndex, computeStatistics, type SearchDocument } from './inverted-index.ts'
import { leafNode } from './leaf.ts'
import { getShard, resolveSearchOptions, type SearchOptions } from './options.ts'
import {
  createSearchProperties,
  eachDocumentOnce,
  eachWriteAppliesOnce,
  everyShardResponds,
  type SearchProperties,
} from './properties.ts'
import { rootNode } from './root.ts'

/** The nodes of a distributed search, and its properties. */
export interface SearchCluster extends SearchProperties, SystemCluster<SearchClientOptions> {}

/**
 * A search over sharded documents: the node `root`, and leaves such as `s3r2`, the second replica
 * of the third shard. `nodes` also includes the given `clients`, such as
 * `{ users: searchUsers() }`.
 * @throws UsageError if the options are invalid.
 */
export function searchCluster(
  options: SearchOptions,
  clients: Readonly<Record<string, NodeSpec>> = {},
): SearchCluster {
  const settings = resolveSearchOptions(options)
  const { leaves, shards, scoring, work } = settings
  const statistics = computeStatistics(options.documents)
  const documentsByShard = leaves.map((): SearchDocument[] => [])
  for (const document of options.documents)
    documentsByShard[getShard(document.id, shards)]!.push(document)
  const nodes: Record<string, NodeSpec> = { ...clients, root: rootNode(settings) }
  for (const [shard, documents] of documentsByShard.entries()) {
    const index = buildIndex(
      documents,
      scoring === 'global' ? statistics : computeStatistics(documents),
    )
    for (const leaf of leaves[shard]!) nodes[leaf] = leafNode({ shard, index, work })
  }
  const properties = createSearchProperties(buildIndex(options.documents, statistics), settings)
  return {
    ...properties,
    nodes,
    servers: ['root', ...leaves.flat()],
    client: { retryEvery: 2 * settings.deadline },
    safety: shippedList('search safety', [
      eachDocumentOnce,
      // Shard-local scores rank differently by design.
      ...(scoring === 'global' ? [properties.topKOfOneIndex] : []),
      properties.countsWithinTheirError,
      eachWriteAppliesOnce,
      properties.hedgesWithinBudget,
      queriesAreAccountedFor,
      leavesKeepWorking,
    ]),
    liveness: [everyShardResponds],
  }
}
