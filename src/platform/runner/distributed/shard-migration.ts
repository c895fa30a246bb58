// Converts the slices of `lightcone-part/1`, which releases up to 0.10.0 wrote, to today's fields.

import type { Batch } from '../../../search/campaign/batch.ts'
import type { Diagnostic } from '../../../simulator/kernel/diagnostics.ts'
import { hashText } from '../../../simulator/kernel/text-hash.ts'
import type { Plan } from '../../../simulator/simulation/scenario/plan.ts'
import type { RangeFindings } from '../campaign/dispatcher.ts'
import type { GenerationResult } from '../campaign/parallel-campaign.ts'
import type { RunError } from '../workers/run-worker.ts'

export const firstFormat = 'lightcone-part/1'

export interface FirstFormatSlice {
  readonly scenario: number
  readonly first: number
  readonly faultShard?: number
  readonly harvest: Pick<GenerationResult, 'isCutShort'> & {
    readonly systematic?: StoredFindings
    readonly seeds: StoredFindings
    readonly games: StoredFindings | null
  }
}

interface StoredFindings extends Omit<RangeFindings, 'batch' | 'runError'> {
  readonly batch: Omit<Batch, 'guidedRuns' | 'eventsOfGuidedRuns'> & {
    readonly games: number
    readonly eventsOfGames: number
  }
  readonly trouble: StoredError | null
  /** Early releases stored the assumptions of checkers here, as text. */
  readonly warnings?: readonly string[]
}

/** Early releases stored no `kind`. They marked jitter and rough runs among the guided ones. */
type StoredError = ({ type: 'difference'; plan: Plan } | { type: 'stuck'; sentence: string }) & {
  readonly seed: number
  readonly kind?: RunError['kind']
  readonly isJitter?: true
  readonly isRough?: true
}

export function migrateSlice({
  harvest,
  ...slice
}: FirstFormatSlice): Omit<FirstFormatSlice, 'harvest'> & { readonly result: GenerationResult } {
  const { systematic, seeds, games, ...flags } = harvest
  const result = {
    systematic: systematic && migrateFindings(systematic, 'systematic'),
    seeds: migrateFindings(seeds, 'seed'),
    guided: games && migrateFindings(games, 'guided'),
    ...flags,
  }
  return { ...slice, result }
}

function migrateFindings(stored: StoredFindings, stage: RunError['kind']): RangeFindings {
  const { trouble, warnings, ...findings } = stored
  const { games, eventsOfGames, ...batch } = stored.batch
  return {
    ...findings,
    batch: {
      ...batch,
      guidedRuns: games,
      eventsOfGuidedRuns: eventsOfGames,
      ...(warnings && { diagnostics: warnings.map(migrateWarning) }),
    },
    runError: trouble && migrateError(trouble, stage),
  }
}

function migrateError(error: StoredError, stage: RunError['kind']): RunError {
  const { seed, isRough, isJitter } = error
  const kind = error.kind ?? (isRough ? 'rough' : isJitter ? 'jitter' : stage)
  return error.type === 'stuck'
    ? { type: 'stuck', message: error.sentence, kind, seed }
    : { type: 'difference', plan: error.plan, kind, seed }
}

function migrateWarning(warning: string): Diagnostic {
  const message = warning.replace(/^Warning: /, '')
  return { code: 'checker-assumption', subject: `stored-${hashText(message) >>> 0}`, message }
}
