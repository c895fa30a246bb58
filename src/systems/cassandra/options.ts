import { type Micros, minutes, ms, seconds } from '../../kernel/time.ts'
import * as is from '../../options/checks.ts'
import { type CassandraBug, selectRules } from './bugs.ts'
import type { Replication } from './ring.ts'
import type { Rules } from './rules.ts'

const hours = (count: number) => minutes(60 * count)

/** How the nodes of a cluster are set up, all alike; all of it optional. */
export interface CassandraOptions {
  /** How many replicas a key has in every site, or in each by its name: `{ east: 3, west: 2 }`; 3 unless told. */
  readonly replication?: Replication
  /** How many tokens a node has on the ring; 16 unless told. */
  readonly virtualNodes?: number
  /** For how long a coordinator waits for replicas, µs; 2 s unless told. */
  readonly timeout?: Micros
  /** After how long a read asks further replicas, µs; 50 ms unless told. */
  readonly speculativeRetry?: Micros
  /** How often a node gossips with another one, µs; 1 s unless told. */
  readonly gossipEvery?: Micros
  /** From which level of phi on a node is taken to be down; 8 unless told. */
  readonly phiThreshold?: number
  /** Whether writes are kept for nodes that miss them; they are unless told. */
  readonly hintedHandoff?: boolean
  /** For how long hints are kept for a node that is down, µs; 3 h unless told. */
  readonly hintWindow?: Micros
  /** For how long a tombstone is kept, µs; 10 days unless told. */
  readonly gcGrace?: Micros
  /** Whether tombstones stay for longer than that until a repair has found that all replicas have them; not so unless told. */
  readonly onlyPurgeRepairedTombstones?: boolean
  /** Whether it is to join a cluster that is there already, as nodes do that come later; not so unless told. */
  readonly bootstrap?: boolean
  /** A planted bug, by its name in `cassandraBugs`. */
  readonly bug?: CassandraBug
}

export type CassandraSettings = Required<Omit<CassandraOptions, 'bug'>> & { readonly rules: Rules }

const isCount = (value: unknown) => Number.isSafeInteger(value) && (value as number) >= 1

const checkOptions = is.options<CassandraOptions>({
  replication: is.satisfying(
    'a whole number of replicas, 1 or more, or one for each site, such as { east: 3, west: 2 }',
    (given) => {
      const factors = is.isObject(given) ? Object.values(given) : [given]
      return factors.length > 0 && factors.every(isCount)
    },
  ),
  virtualNodes: is.integer(),
  timeout: is.time(),
  speculativeRetry: is.time(),
  gossipEvery: is.time(),
  phiThreshold: is.satisfying<number>('above 0, such as 8', (phi) => Number.isFinite(phi) && phi > 0),
  hintedHandoff: is.boolean(),
  hintWindow: is.time(),
  gcGrace: is.time(),
  onlyPurgeRepairedTombstones: is.boolean(),
  bootstrap: is.boolean(),
  bug: is.anything,
})

/** The options with what was left open. @throws UsageError for those that make no sense. */
export function resolveCassandraOptions(options: CassandraOptions): CassandraSettings {
  checkOptions(options, 'cassandra()')
  return {
    replication: options.replication ?? 3,
    virtualNodes: options.virtualNodes ?? 16,
    timeout: options.timeout ?? seconds(2),
    speculativeRetry: options.speculativeRetry ?? ms(50),
    gossipEvery: options.gossipEvery ?? seconds(1),
    phiThreshold: options.phiThreshold ?? 8,
    hintedHandoff: options.hintedHandoff ?? true,
    hintWindow: options.hintWindow ?? hours(3),
    gcGrace: options.gcGrace ?? hours(240),
    onlyPurgeRepairedTombstones: options.onlyPurgeRepairedTombstones ?? false,
    bootstrap: options.bootstrap ?? false,
    rules: selectRules(options.bug),
  }
}
