import type { Workers } from '../../../runner/campaign/dispatcher.ts'
import type { CampaignOptions } from '../../../runner/campaign/parallel-campaign.ts'
import type { SeedRange } from '../../../runner/campaign/seed-range.ts'
import type { LoadedScenario } from '../../../runner/loader/scenario-loader.ts'
import type { ExitCode } from '../../exit-codes.ts'
import type { RunCommandOptions } from './run-options.ts'
import type { RunSession } from './run-session.ts'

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
