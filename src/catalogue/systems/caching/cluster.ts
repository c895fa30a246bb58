import type { SystemCluster } from '../../../protocols/problems/system-cluster.ts'
import { cluster } from '../../../simulator/node/define-node.ts'
import * as is from '../../../simulator/options/checks.ts'
import { shippedList } from '../../../simulator/properties/shipped-list.ts'
import { type DatabaseOptions, database } from './database.ts'
import { databasesKeepTheirLog, fillsAreFresh, webServersKeepTheOrder } from './invariants.ts'
import { type MemcachedOptions, memcached } from './memcached.ts'
import {
  invalidationsArrive,
  noStaleSet,
  oneFillAtATime,
  readsReturnWrittenVersions,
} from './properties.ts'
import type { WebServerOptions } from './web-options.ts'

/** Options of `cachingCluster`. */
export interface CachingClusterOptions {
  /**
   * The number of cache servers.
   * @defaultValue 2
   */
  readonly servers?: number
  /** The options of each cache server. */
  readonly cache?: MemcachedOptions
  /** The options of the master database. */
  readonly database?: Omit<DatabaseOptions, 'caches' | 'isReplica'>
}

const checkOptions = is.options<CachingClusterOptions>({
  servers: is.nodeCount(),
  cache: is.record(is.anything),
  database: is.record(is.anything),
})

/**
 * Creates one region: the cache servers `cache1`, `cache2`, … and their master database `db`.
 * @throws UsageError if an option is invalid.
 */
export function cachingCluster(
  options: CachingClusterOptions = {},
): SystemCluster<Pick<WebServerOptions, 'caches' | 'database'>> {
  const { servers = 2, cache = {} } = checkOptions(options, 'cachingCluster()')
  const cacheNodes = cluster(servers, memcached(cache), 'cache')
  const caches = Object.keys(cacheNodes)
  return {
    nodes: { ...cacheNodes, db: database({ ...options.database, caches }) },
    servers: [...caches, 'db'],
    client: { caches, database: 'db' },
    // A fill is the database read and cache `set` that follow a cache miss.
    safety: shippedList('caching safety', [
      noStaleSet,
      oneFillAtATime,
      readsReturnWrittenVersions,
      databasesKeepTheirLog,
      fillsAreFresh,
      webServersKeepTheOrder,
    ]),
    liveness: [invalidationsArrive],
  }
}
