import { type Micros, ms, seconds } from '../../kernel/time.ts'
import type { NodeId } from '../../node/context.ts'
import * as is from '../../options/checks.ts'
import { invalid } from '../../options/messages.ts'
import { validateDriftBound } from '../../problems/leases.ts'
import { type ChubbyBug, selectRules } from './bugs.ts'
import type { Rules } from './rules.ts'

interface CommonOptions {
  /** How much too fast or too slow any clock runs at most, in millionths; 10,000 (1%) unless told. */
  readonly driftBound?: number
  /** A planted bug, by its name in `chubbyBugs`. */
  readonly bug?: ChubbyBug
}

/** How the replicas of a cell are set up, all alike; all of it optional. */
export interface ChubbyOptions extends CommonOptions {
  /** How long a session lives from an answered KeepAlive on, µs; 12 s unless told (§2.8). */
  readonly lease?: Micros
  /** The same for a master with much to do, so that it hears fewer KeepAlives, µs; 60 s unless told (§2.8). */
  readonly longLease?: Micros
  /** With how many sessions a master has much to do; 1,000 unless told. */
  readonly busyFrom?: number
  /** For how long replicas promise no other master, µs; 2 s unless told (§2.2). */
  readonly masterLease?: Micros
  /** After how long a new master takes ephemeral files away that nobody has open, µs; 60 s unless told (§2.9, step 10). */
  readonly sweepAfter?: Micros
}

/** How a client of a cell is set up. */
export interface ChubbyClientOptions extends CommonOptions {
  /** The replicas of the cell. */
  readonly cell: readonly NodeId[]
  /** For how long it looks for a master when its lease is over, before it takes its session for lost, µs; 45 s unless told (§2.8). */
  readonly gracePeriod?: Micros
  /** After how long a request without an answer is sent again, µs; 500 ms unless told. */
  readonly retryEvery?: Micros
}

export type CellSettings = Required<Omit<ChubbyOptions, 'bug'>> & { readonly rules: Rules }

export type ClientSettings = Required<Omit<ChubbyClientOptions, 'bug'>> & { readonly rules: Rules }

const checkCellOptions = is.options<ChubbyOptions>({
  lease: is.time(),
  longLease: is.time(),
  busyFrom: is.integer(),
  masterLease: is.time(),
  sweepAfter: is.time(),
  driftBound: validateDriftBound,
  bug: is.anything,
})

/** @throws UsageError for options that make no sense. */
export function cellSettings(options: ChubbyOptions): CellSettings {
  checkCellOptions(options, 'chubby()')
  const { lease = seconds(12) } = options
  const settings = {
    lease,
    longLease: options.longLease ?? Math.max(lease, seconds(60)),
    busyFrom: options.busyFrom ?? 1_000,
    masterLease: options.masterLease ?? seconds(2),
    sweepAfter: options.sweepAfter ?? seconds(60),
    driftBound: options.driftBound ?? 10_000,
    rules: selectRules(options.bug),
  }
  if (settings.longLease < lease)
    throw invalid(
      `Expected chubby({ longLease }) to be at least lease (${lease} µs), got ${settings.longLease}.`,
    )
  return settings
}

export const clientShape: is.Shape<ChubbyClientOptions> = {
  cell: is.list(is.name(), { min: 1 }),
  gracePeriod: is.time(),
  retryEvery: is.time(),
  driftBound: validateDriftBound,
  bug: (bug) => selectRules(bug as string),
}

const checkClientOptions = is.options<ChubbyClientOptions>(clientShape, ['cell'])

/** @throws UsageError for options that make no sense. */
export function clientSettings(options: ChubbyClientOptions): ClientSettings {
  checkClientOptions(options, 'chubbyClient()')
  return {
    cell: options.cell,
    gracePeriod: options.gracePeriod ?? seconds(45),
    retryEvery: options.retryEvery ?? ms(500),
    driftBound: options.driftBound ?? 10_000,
    rules: selectRules(options.bug),
  }
}
