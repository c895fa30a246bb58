import type { Workers } from '../../../../platform/runner/campaign/dispatcher.ts'
import type { SeedRange } from '../../../../platform/runner/campaign/generations.ts'
import type { CampaignOptions } from '../../../../platform/runner/campaign/parallel-campaign.ts'
import type { LoadedScenario } from '../../../../platform/runner/loader/scenario-loader.ts'
import { UsageError } from '../../../../simulator/kernel/errors.ts'
import { parseTime } from '../../../../simulator/kernel/time.ts'
import type { ExitCode } from '../../exit-codes.ts'
import type { ReportingOptions, RunSession } from './run-session.ts'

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
  readonly budget?: string
  /** Run new seeds for this wall-clock duration. */
  readonly for?: string
  /** With `--for`: the path of the campaign log. */
  readonly ledger?: string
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

/** The parsed arguments of `lightcone run`. */
export interface RunRequest {
  readonly scenarios: readonly LoadedScenario[]
  /** The seeds that were asked for; by default, enough for the scenario that declares most. */
  readonly seeds: SeedRange
  /** Returns the seeds for one scenario, which by default are those that it declares. */
  readonly getSeeds: (loaded: LoadedScenario) => SeedRange
  readonly options: RunCommandOptions
  readonly session: RunSession
  readonly settings: Omit<CampaignOptions, 'progress'>
}

/** Decides which seeds to run and how to report them, independently of where they run. */
export type RunMode = (request: RunRequest, workers: Workers) => Promise<ExitCode>
