import {
  describeNotExercised,
  listBatchDiagnostics,
  listCheckDiagnostics,
  listPartialBatchDiagnostics,
} from '../../explore/batch-diagnostics.ts'
import { evaluateBatch } from '../../explore/batch-verdict.ts'
import type { ScenarioOutcome } from '../../runner/campaign/parallel-campaign.ts'
import {
  applyLevels,
  formatDiagnostic,
  isErrorLevel,
  type ReportedDiagnostic,
} from '../../simulator/kernel/diagnostics.ts'

export function listDiagnostics(outcome: ScenarioOutcome): ReportedDiagnostic[] {
  const { scenario, batch, complete, runError } = outcome
  const isPartial = !complete || runError !== null
  // A systematic run may fail before any seed could exercise anything.
  const found =
    batch.seeds === 0 && batch.failed > 0
      ? listCheckDiagnostics(batch)
      : (isPartial ? listPartialBatchDiagnostics : listBatchDiagnostics)(scenario, batch)
  return applyLevels(found, scenario.diagnostics)
}

export function formatDiagnostics(
  outcome: ScenarioOutcome,
  diagnostics = listDiagnostics(outcome),
): string[] {
  return diagnostics.map((diagnostic) => `${outcome.file.name}: ${formatDiagnostic(diagnostic)}`)
}

/** Whether a diagnostic keeps a scenario from passing. */
export function hasErrorDiagnostic(outcome: ScenarioOutcome): boolean {
  return listDiagnostics(outcome).some(isErrorLevel)
}

/** Whether `--strict` rejects a pass: a property or a fault was not exercised. */
export function isVacuous({ scenario, batch }: ScenarioOutcome): boolean {
  const { notExercised } = evaluateBatch(scenario, batch)
  return applyLevels(describeNotExercised(batch, notExercised), scenario.diagnostics).length > 0
}
