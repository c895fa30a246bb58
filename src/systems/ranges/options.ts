import { formatValue } from '../../data/format.ts'
import { type Micros, ms } from '../../kernel/time.ts'
import type { NodeId } from '../../node/context.ts'
import * as is from '../../options/checks.ts'
import { invalid } from '../../options/messages.ts'
import { validateDriftBound } from '../../problems/leases.ts'
import type { RaftOptions } from '../../protocols/raft/options.ts'
import { selectRules } from './bugs.ts'
import type { Rules } from './rules.ts'

/** How a store of ranges is set up. */
export interface RangeStoreOptions
  extends Pick<RaftOptions, 'heartbeat' | 'reads' | 'driftBound' | 'snapshotThreshold'> {
  /** As of `raft`; 300–600 ms unless told, as each range has heartbeats of its own. */
  readonly electionTimeout?: RaftOptions['electionTimeout']
  /** Whom leaders tell of their ranges. */
  readonly driver: NodeId
  /** The first keys of the ranges that are there from the beginning, in order; one range of all keys unless told. */
  readonly splits?: readonly string[]
  /** How many stores have a replica of each range; 3 unless told. */
  readonly replicas?: number
  /** How often a leader reports, and goes on with a merge, µs; 100 ms unless told. */
  readonly reportEvery?: Micros
  /** A planted bug, by its name in `rangeBugs`. */
  readonly bug?: string
}

/** The options of a store with nothing left open. */
export interface StoreSettings {
  readonly driver: NodeId
  readonly splits: readonly string[]
  readonly replicas: number
  readonly reportEvery: Micros
  readonly rules: Rules
  readonly group: RaftOptions
}

const checkOptions = is.options<RangeStoreOptions>(
  {
    driver: is.name(),
    splits: is.list(is.string()),
    replicas: is.integer(),
    reportEvery: is.time(),
    heartbeat: is.time(),
    electionTimeout: is.range('[ms(150), ms(300)]'),
    reads: is.oneOf(['read-index', 'lease']),
    driftBound: validateDriftBound,
    snapshotThreshold: is.integer(),
    bug: is.anything,
  },
  ['driver'],
)

/** @throws UsageError for options that make no sense. */
export function resolveRangeStoreOptions(options: RangeStoreOptions): StoreSettings {
  checkOptions(options, 'rangeStore()')
  const { driver, splits = [], replicas = 3, reportEvery = ms(100), bug, ...group } = options
  const electionTimeout = group.electionTimeout ?? [ms(300), ms(600)]
  if (splits.some((key, place) => key <= (splits[place - 1] ?? '')))
    throw invalid(
      `Expected rangeStore({ splits }) to be keys in order, such as ['g', 'p'], got ${formatValue(splits)}.`,
    )
  const rules = selectRules(bug)
  return {
    driver,
    splits,
    replicas,
    reportEvery,
    rules,
    // Who is newly a member belongs to nobody, and so waits for the snapshot that every group begins with.
    group: {
      ...group,
      electionTimeout,
      members: ['nobody yet'],
    },
  }
}
