import { type Micros, ms, seconds } from '../../kernel/time.ts'
import type { Arrivals } from '../../node/arrivals.ts'
import { checkArrivals } from '../../node/arrivals.ts'
import type { NodeId } from '../../node/context.ts'
import * as is from '../../options/checks.ts'
import { hashRing } from '../../protocols/consistent-hashing/placement/hash-ring.ts'
import { type KeyOptions, keyChooser } from '../../workloads/keys.ts'
import { type CachingBug, withRules } from './bugs.ts'

/** Whom a web server asks, and what for; times are µs. */
export interface WebServerOptions extends KeyOptions {
  /** The cache servers of its cluster, among which keys are hashed. */
  readonly caches: readonly NodeId[]
  /** The database of its region. */
  readonly database: NodeId
  /** When reads and writes come: `poisson(100)`. */
  readonly arrivals: Arrivals
  /** The share of writes, in millionths; 5 % unless told. */
  readonly writes?: number
  /** How many keys there are; 10 unless told. */
  readonly keys?: number
  /** Where writes go, if `database` is a replica. */
  readonly master?: NodeId
  /** With a `master`: whether a key is read there until its write has reached the replica; so it is unless told. */
  readonly remoteMarkers?: boolean
  /** The cache servers that stand in for one that does not answer. */
  readonly gutter?: readonly NodeId[]
  /** The cache servers of a warm cluster, which are asked before the database. */
  readonly warm?: readonly NodeId[]
  /** Whether it takes a value that was just deleted rather than wait for a fill; not so unless told. */
  readonly acceptsStale?: boolean
  /** How long it waits for another's fill before it asks again; 10 ms unless told. */
  readonly waitFor?: Micros
  /** After so many waits it reads the database without filling; 10 unless told. */
  readonly waits?: number
  /** How long a cache may take; 100 ms unless told. */
  readonly cacheTimeout?: Micros
  /** How long a database may take; 1 s unless told. */
  readonly databaseTimeout?: Micros
  /** A planted bug of web servers, by its name in `cachingBugs`. */
  readonly bug?: CachingBug
}

/** A list of cache servers, as a function from a key to its server. */
function pool(given: unknown, where: string): (key: string) => NodeId {
  const ring = hashRing(
    is
      .names()(given, where)
      .map((id) => ({ id })),
  )
  return (key) => ring.place(key, 1)[0]!
}

const checked = is.settings({
  caches: pool,
  database: is.name(),
  arrivals: checkArrivals(),
  writes: is.perMillion(50_000),
  keys: is.integer(10),
  skew: is.oneOf([0, 1, 2], 0),
  master: is.nullable(is.name()),
  remoteMarkers: is.boolean(true),
  gutter: is.nullable(pool),
  warm: is.nullable(pool),
  acceptsStale: is.boolean(false),
  waitFor: is.time(ms(10)),
  waits: is.integer(10, 0),
  cacheTimeout: is.time(ms(100)),
  databaseTimeout: is.time(seconds(1)),
  bug: is.nullable(is.oneOf(['deletes-before-writing'])),
})

export function resolveWebServerOptions(options: WebServerOptions) {
  const settings = withRules(checked(options, 'webServer'))
  return { ...settings, drawKey: keyChooser(settings) }
}

export type WebServerSettings = ReturnType<typeof resolveWebServerOptions>
