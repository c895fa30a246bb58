// The options of Chubby's replicas and clients. Section numbers (§) refer to the Chubby paper.

import { validateDriftBound } from '../../../protocols/problems/leases.ts'
import { type Micros, ms, seconds } from '../../../simulator/kernel/time.ts'
import type { NodeId } from '../../../simulator/node/context.ts'
import * as is from '../../../simulator/options/checks.ts'
import { invalid } from '../../../simulator/options/messages.ts'
import { type ChubbyBug, selectRules } from './bugs.ts'
import type { Rules } from './rules.ts'

interface CommonOptions {
  /**
   * Maximum clock drift in parts per million.
   * @defaultValue 10,000 (1%)
   */
  readonly driftBound?: number
  /** A deliberate bug to enable, by its name in `chubbyBugs`. */
  readonly bug?: ChubbyBug
}

/** Options of `chubby`. All replicas of a cell should use the same ones. */
export interface ChubbyOptions extends CommonOptions {
  /**
   * Session lease granted by a KeepAlive reply, in µs (§2.8).
   * @defaultValue 12 s
   */
  readonly lease?: Micros
  /**
   * Session lease that a busy master grants to reduce KeepAlive traffic, in µs (§2.8).
   * @defaultValue 60 s, or `lease` if that is longer
   */
  readonly longLease?: Micros
  /**
   * Number of sessions at which a master counts as busy.
   * @defaultValue 1,000
   */
  readonly busyFrom?: number
  /**
   * How long replicas promise not to elect another master, in µs (§2.2).
   * @defaultValue 2 s
   */
  readonly masterLease?: Micros
  /**
   * Delay in µs before a new master deletes unopened ephemeral files (§2.9, step 10).
   * @defaultValue 60 s
   */
  readonly sweepAfter?: Micros
}

/** Options of `chubbyClient`. */
export interface ChubbyClientOptions extends CommonOptions {
  /** The replicas of the cell. */
  readonly servers: readonly NodeId[]
  /**
   * How long the client looks for a master after its lease expires before it abandons the session,
   * in µs (§2.8).
   * @defaultValue 45 s
   */
  readonly gracePeriod?: Micros
  /**
   * Retry interval for pending requests, in µs.
   * @defaultValue 500 ms
   */
  readonly retryEvery?: Micros
}

export type CellSettings = Required<Omit<ChubbyOptions, 'bug'>> & { readonly rules: Rules }

export type ClientSettings = Required<Omit<ChubbyClientOptions, 'bug'>> & {
  /** The protocol decisions that a deliberate bug can override; correct by default. */
  readonly rules: Rules
}

export const cellShape: is.Shape<ChubbyOptions> = {
  lease: is.time(),
  longLease: is.time(),
  busyFrom: is.integer(),
  masterLease: is.time(),
  sweepAfter: is.time(),
  driftBound: validateDriftBound,
  bug: is.anything,
}

const checkCellOptions = is.options(cellShape)

/**
 * Validates the options and fills in defaults.
 * @throws UsageError if an option is invalid.
 */
export function resolveCellSettings(options: ChubbyOptions): CellSettings {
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
  servers: is.nameList(),
  gracePeriod: is.time(),
  retryEvery: is.time(),
  driftBound: validateDriftBound,
  bug: (bug) => selectRules(bug as string),
}

const checkClientOptions = is.options<ChubbyClientOptions>(clientShape, ['servers'])

/**
 * Validates the options and fills in defaults.
 * @throws UsageError if an option is invalid.
 */
export function resolveClientSettings(options: ChubbyClientOptions): ClientSettings {
  checkClientOptions(options, 'chubbyClient()')
  return {
    servers: options.servers,
    gracePeriod: options.gracePeriod ?? seconds(45),
    retryEvery: options.retryEvery ?? ms(500),
    driftBound: options.driftBound ?? 10_000,
    rules: selectRules(options.bug),
  }
}
