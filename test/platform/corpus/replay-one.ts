import type { SavedFailure } from '../../../src/platform/corpus/corpus.ts'
import { replaySavedFailures } from '../../../src/platform/corpus/replay-selected.ts'
import { type SavedOutcome, summarizeReplay } from '../../../src/platform/corpus/saved-outcome.ts'
import type { Scenario } from '../../../src/simulator/simulation/scenario/scenario.ts'

/** Replays a saved failure as `corpus list` does, with the budget that it has among `count`. */
export function replaySaved(scenario: Scenario, saved: SavedFailure, count = 1): SavedOutcome {
  const failures = Array.from({ length: count }, () => ({ ...saved, role: 'own' as const }))
  const [replayed] = replaySavedFailures(scenario, failures)
  return summarizeReplay(scenario, replayed!)
}
