import { validateDriftBound } from '../../../protocols/problems/leases.ts'
import type { RaftOptions } from '../../../protocols/raft/options.ts'
import { formatValue } from '../../../simulator/data/format.ts'
import { type Micros, ms } from '../../../simulator/kernel/time.ts'
import type { NodeId } from '../../../simulator/node/context.ts'
import * as is from '../../../simulator/options/checks.ts'
import { invalid } from '../../../simulator/options/messages.ts'
import { selectRules } from './bugs.ts'
import type { Rules } from './rules.ts'

/** Options of `rangeStore`. */
export interface RangeStoreOptions
  extends Pick<RaftOptions, 'heartbeat' | 'reads' | 'driftBound' | 'snapshotThreshold'> {
  /**
   * As for `raft`, but longer because each range has its own heartbeats.
   * @defaultValue 300–600 ms
   */
  readonly electionTimeout?: RaftOptions['electionTimeout']
  /** The placement driver to which leaders report. */
  readonly driver: NodeId
  /** Sorted split keys of the initial ranges. By default one range holds all keys. */
  readonly splits?: readonly string[]
  /**
   * Replicas per range.
   * @defaultValue 3
   */
  readonly replicas?: number
  /**
   * How often a leader reports to the driver and retries a pending merge, in µs.
   * @defaultValue 100 ms
   */
  readonly reportEvery?: Micros
  /** A deliberate bug to enable, by its name in `rangeBugs`. */
  readonly bug?: string
}

/** Store options with defaults filled in. */
export interface StoreSettings {
  readonly driver: NodeId
  readonly splits: readonly string[]
  readonly replicas: number
  readonly reportEvery: Micros
  /** The longest election timeout, as a number of report intervals. */
  readonly reportsPerElection: number
  /** The protocol decisions that a deliberate bug can override; correct by default. */
  readonly rules: Rules
  /** The options of each range's Raft group. */
  readonly group: RaftOptions
}

export const storeShape: is.Shape<RangeStoreOptions> = {
  driver: is.name(),
  splits: is.list(is.string()),
  replicas: is.integer(),
  reportEvery: is.time(),
  heartbeat: is.time(),
  electionTimeout: is.range({ example: '[ms(150), ms(300)]' }),
  reads: is.oneOf(['read-index', 'lease']),
  driftBound: validateDriftBound,
  snapshotThreshold: is.integer(),
  bug: is.anything,
}

const checkOptions = is.options(storeShape, ['driver'])

/**
 * Validates the options and fills in defaults.
 * @throws UsageError if an option is invalid.
 */
export function resolveRangeStoreOptions(options: RangeStoreOptions): StoreSettings {
  checkOptions(options, 'rangeStore()')
  const { driver, splits = [], replicas = 3, reportEvery = ms(100), bug, ...group } = options
  const electionTimeout = group.electionTimeout ?? [ms(300), ms(600)]
  if (splits.some((key, index) => key <= (splits[index - 1] ?? '')))
    throw invalid(
      `Expected rangeStore({ splits }) to be keys in order, such as ['g', 'p'], got ${formatValue(splits)}.`,
    )
  const rules = selectRules(bug)
  return {
    driver,
    splits,
    replicas,
    reportEvery,
    reportsPerElection: Math.ceil(electionTimeout[1] / reportEvery),
    rules,
    // A placeholder membership keeps a new replica passive until it receives the group's initial
    // snapshot.
    group: {
      ...group,
      electionTimeout,
      members: ['nobody yet'],
    },
  }
}
