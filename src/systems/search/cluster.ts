import type { NodeSpec } from '../../node/definition.ts'
import { indexOf, type SearchDocument, statisticsOf } from './inverted-index.ts'
import { leafWith } from './leaf.ts'
import { resolveSearchOptions, type SearchOptions, shardOf } from './options.ts'
import { propertiesOf, type SearchProperties } from './properties.ts'
import { rootWith } from './root.ts'

/** The nodes of a distributed search, and what they are to uphold. */
export interface SearchCluster extends SearchProperties {
  readonly nodes: Readonly<Record<string, NodeSpec>>
}

/**
 * A search over sharded documents: the node `root`, and leaves such as `s3r2`, the second replica of the third shard. `nodes`
 * also has the `clients` that are given, such as `{ users: searchUsers() }`.
 * @throws UsageError for options that make no sense.
 */
export function searchCluster(
  options: SearchOptions,
  clients: Readonly<Record<string, NodeSpec>> = {},
): SearchCluster {
  const settings = resolveSearchOptions(options)
  const { leaves, shards, scoring, work } = settings
  const statistics = statisticsOf(options.documents)
  const held = leaves.map((): SearchDocument[] => [])
  for (const each of options.documents) held[shardOf(each.id, shards)]!.push(each)
  const nodes: Record<string, NodeSpec> = { ...clients, root: rootWith(settings) }
  for (const [shard, documents] of held.entries()) {
    const index = indexOf(documents, scoring === 'global' ? statistics : statisticsOf(documents))
    for (const leaf of leaves[shard]!) nodes[leaf] = leafWith({ shard, index, work })
  }
  return { nodes, ...propertiesOf(indexOf(options.documents, statistics), settings) }
}
