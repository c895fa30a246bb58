import { hashRing } from '../../../protocols/consistent-hashing/placement/hash-ring.ts'
import { createKeyChooser, type KeyOptions } from '../../../protocols/problems/workloads/keys.ts'
import type { Random } from '../../../simulator/kernel/random.ts'
import { type Micros, ms, seconds } from '../../../simulator/kernel/time.ts'
import { type Arrivals, checkArrivals } from '../../../simulator/node/arrivals.ts'
import type { NodeId } from '../../../simulator/node/context.ts'
import * as is from '../../../simulator/options/checks.ts'
import { type CachingBug, withRules } from './bugs.ts'
import type { Rules } from './rules.ts'

/** Options of `webServer`. Times are in µs. */
export interface WebServerOptions extends KeyOptions {
  /** The cache servers of its cluster, among which keys are hashed. */
  readonly caches: readonly NodeId[]
  /** The database of its region. */
  readonly database: NodeId
  /**
   * The arrival process of its own reads and writes, such as `poisson(100)`. Without it, the server
   * handles only `load` and `store` requests.
   */
  readonly arrivals?: Arrivals
  /**
   * The share of writes, in parts per million.
   * @defaultValue 5%
   */
  readonly writes?: number
  /**
   * Number of keys: at most 2³², or 100 million with a `skew`.
   * @defaultValue 10
   */
  readonly keys?: number
  /** Where writes go, if `database` is a replica. */
  readonly master?: NodeId
  /**
   * With a `master`: read a key from the master until its write has reached the replica.
   * @defaultValue true
   */
  readonly remoteMarkers?: boolean
  /** Fallback cache servers for when a regular one does not respond. */
  readonly gutter?: readonly NodeId[]
  /** The cache servers of a warm cluster, tried before the database. */
  readonly warm?: readonly NodeId[]
  /**
   * Whether to use a recently deleted value instead of waiting for a fill.
   * @defaultValue false
   */
  readonly acceptsStale?: boolean
  /**
   * Delay before retrying while another client fills the key.
   * @defaultValue 10 ms
   */
  readonly waitFor?: Micros
  /**
   * After this many waits, reads the database without filling the cache.
   * @defaultValue 10
   */
  readonly waits?: number
  /** @defaultValue 100 ms */
  readonly cacheTimeout?: Micros
  /** @defaultValue 1 s */
  readonly databaseTimeout?: Micros
  /** A planted bug of web servers, by its name in `cachingBugs`. */
  readonly bug?: CachingBug
}

/** Parses a list of cache servers into a function from a key to its server. */
function parseServerPool(value: unknown, where: string): (key: string) => NodeId {
  const ring = hashRing(
    is
      .names()(value, where)
      .map((id) => ({ id })),
  )
  return (key) => ring.place(key, 1)[0]!
}

const parseOptions = is.settings({
  caches: parseServerPool,
  database: is.name(),
  arrivals: is.nullable(checkArrivals()),
  writes: is.perMillion({ default: 50_000 }),
  keys: is.integer({ default: 10 }),
  skew: is.oneOf([0, 1, 2], 0),
  master: is.nullable(is.name()),
  remoteMarkers: is.boolean(true),
  gutter: is.nullable(parseServerPool),
  warm: is.nullable(parseServerPool),
  acceptsStale: is.boolean(false),
  waitFor: is.time({ default: ms(10) }),
  waits: is.integer({ default: 10, min: 0 }),
  cacheTimeout: is.time({ default: ms(100) }),
  databaseTimeout: is.time({ default: seconds(1) }),
  bug: is.nullable(is.oneOf(['deletes-before-writing'])),
})

export interface WebServerSettings {
  readonly drawKey: (random: Random) => string
  readonly keys: number
  readonly caches: (key: string) => NodeId
  readonly database: string
  readonly arrivals: Arrivals | null
  readonly writes: number
  readonly skew: 0 | 1 | 2
  readonly master: string | null
  readonly remoteMarkers: boolean
  readonly gutter: ((key: string) => NodeId) | null
  readonly warm: ((key: string) => NodeId) | null
  readonly acceptsStale: boolean
  readonly waitFor: number
  readonly waits: number
  readonly cacheTimeout: number
  readonly databaseTimeout: number
  readonly rules: Rules
}

export function resolveWebServerOptions(options: WebServerOptions): WebServerSettings {
  const settings = withRules(parseOptions(options, 'webServer'))
  return { ...settings, drawKey: createKeyChooser(settings) }
}
