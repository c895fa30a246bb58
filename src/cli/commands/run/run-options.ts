import { UsageError } from '../../../simulator/kernel/errors.ts'
import { parseTime } from '../../../simulator/kernel/time.ts'
import type { ReportingOptions } from './run-session.ts'

export interface RunCommandOptions extends ReportingOptions {
  readonly seeds: string
  /** Only this seed. */
  readonly seed?: string
  /** Each is `name=value`. */
  readonly param?: readonly string[]
  /** `random` runs only seeds; `adversary` adds runs in which a search picks the faults. */
  readonly strategy: string
  /**
   * Stop when the chance of new coverage falls below this percentage. `true` selects the default.
   */
  readonly untilQuiet?: string | true
  readonly jobs?: string
  readonly checkDeterminism?: true
  /** An early end time for each run, such as `500ms`. */
  readonly until?: string
  /** The share of the seeds to run, such as `3/16`. */
  readonly shard?: string
  /** With `--shard`: the file that the shard's results are written to. */
  readonly part?: string
  /** The URL of a Redis through which the seeds are distributed to workers. */
  readonly queue?: string
  /** With `--queue`: how long to wait for a worker. */
  readonly wait: string
  /** With `--queue`: the time limit for shrinking a failure. */
  readonly budget: string
  /** Run new seeds for this wall-clock duration. */
  readonly for?: string
  /** With `--for`: the path of the campaign log. */
  readonly ledger?: string
}

type OptionName = keyof RunCommandOptions

/** Returns whether an option was set explicitly rather than by default. */
export type IsGiven = (name: OptionName) => boolean

const OPTION_DEPENDENCIES: readonly (readonly [
  option: OptionName,
  needed: OptionName,
  example: string,
])[] = [
  ['part', 'shard', '3/16'],
  ['wait', 'queue', 'redis://queue:6379'],
  ['budget', 'queue', 'redis://queue:6379'],
  ['ledger', 'for', '8h'],
]

const OPTION_CONFLICTS: readonly (readonly [
  option: OptionName,
  others: readonly OptionName[],
  instead: string,
])[] = [
  ['shard', ['queue'], 'a queue divides the seeds by itself'],
  [
    'shard',
    ['for', 'untilQuiet'],
    "shards can't agree on when to stop; use --queue, or say how many --seeds",
  ],
  [
    'shard',
    ['report', 'export', 'reporter'],
    'give the latter to merge, which knows the first failure',
  ],
  [
    'param',
    ['shard', 'queue', 'for'],
    'export withParameters(scenario, { … }) from a file of its own, and run that',
  ],
  ['part', ['json'], 'with --json, the part goes to standard output'],
  ['queue', ['jobs'], 'give --jobs to each worker'],
  [
    'for',
    ['seeds', 'seed', 'untilQuiet'],
    'the ledger says with which seed to begin, and the time when to stop',
  ],
]

/** @throws UsageError if an option would have no effect or conflicts with another. */
export function validateOptionCombinations(isGiven: IsGiven): void {
  const flag = (name: OptionName) => `--${name.replace(/[A-Z]/g, '-$&').toLowerCase()}`
  for (const [option, needed, example] of OPTION_DEPENDENCIES)
    if (isGiven(option) && !isGiven(needed))
      throw new UsageError(
        `Expected ${flag(option)} together with ${flag(needed)}, such as ${flag(needed)} ${example}, got it alone.`,
      )
  for (const [option, others, hint] of OPTION_CONFLICTS) {
    const other = others.find(isGiven)
    if (isGiven(option) && other !== undefined)
      throw new UsageError(`Expected ${flag(option)} or ${flag(other)}, got both: ${hint}.`)
  }
}

/**
 * Parses a wall-clock duration into ms.
 * @throws UsageError if it is invalid or shorter than a second.
 */
export function parseDurationMs(text: string, flag: string): number {
  const days = /^(\d+)d$/.exec(text)?.[1]
  try {
    const durationMs = parseTime(days === undefined ? text : `${24 * Number(days)}h`) / 1000
    if (durationMs >= 1000) return durationMs
  } catch (error) {
    if (!(error instanceof UsageError)) throw error
  }
  throw new UsageError(
    `Expected ${flag} to be a second or more, such as 90s, 30m, 8h or 7d, got '${text}'.`,
  )
}
