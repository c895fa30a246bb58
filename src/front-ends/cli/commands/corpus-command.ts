// The corpus is the folder of saved failures. Replaying one has the outcome `reproduced` (same
// run), `drifted` (same violation, different run), `passes`, `unfit` (cannot be replayed) or
// `undecided`.

import {
  type Corpus,
  listDuplicates,
  readCorpus,
  removeFailure,
  type SavedFailure,
} from '../../../platform/corpus/corpus.ts'
import { assertionNote, unfitAdvice } from '../../../platform/corpus/replay-saved.ts'
import {
  createInconclusiveOutcome,
  hasExpectedOutcome,
  isInconclusive,
  type SavedOutcome,
} from '../../../platform/corpus/saved-outcome.ts'
import { replayInThreads } from '../../../platform/runner/campaign/saved-failures.ts'
import {
  describeAmbiguousName,
  findSingleScenarioFile,
  hasScenarioFile,
  resolveSavedName,
  type ScenarioFile,
} from '../../../platform/runner/loader/scenario-files.ts'
import { loadScenario } from '../../../platform/runner/loader/scenario-loader.ts'
import { groupBy } from '../../../simulator/data/collections.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { parseTime } from '../../../simulator/kernel/time.ts'
import { type ExitCode, exitCodes } from '../exit-codes.ts'
import { formatMark } from '../output/colors.ts'
import { console, writeJsonLine } from '../output/console.ts'

interface CorpusCommandOptions {
  readonly corpus: string
  /** Watchdog timeout for one handler, such as `10s`. */
  readonly stall: string
  readonly json?: true
}

interface PruneOptions extends CorpusCommandOptions {
  /** Also remove saved failures that no longer fail. */
  readonly passing?: true
  readonly dryRun?: true
}

/** `lightcone corpus list`: replays the saved failures and prints each outcome. */
export async function corpusListCommand(options: CorpusCommandOptions): Promise<ExitCode> {
  const corpus = readCorpus(options.corpus)
  const rows = await replayCorpus(corpus, options)
  if (options.json) for (const { json } of rows) writeJsonLine(json)
  else {
    const width = Math.max(...rows.map(({ outcome }) => outcome.path.length), 0)
    for (const { outcome, size } of rows)
      console.log(
        `${statusIcon(outcome)} ${outcome.path.padEnd(width)}  ${describeOutcome(outcome)} (${size})`,
      )
    if (rows.length === 0) console.log(`No failure is saved in ${options.corpus}.`)
  }
  for (const { reason } of corpus.unreadable) console.error(reason)
  return corpus.unreadable.length > 0 ? exitCodes.usage : exitCodes.ok
}

/** `lightcone corpus prune`: removes duplicates, and on request failures that violate nothing. */
export async function corpusPruneCommand(options: PruneOptions): Promise<ExitCode> {
  const corpus = readCorpus(options.corpus)
  const rows = await replayCorpus(corpus, options, options.passing)
  const duplicates = new Set(listDuplicates(corpus.saved))
  let removed = 0
  for (const { outcome, saved } of rows) {
    // Tests replay the failures of inline code, of their own scenarios and of files that have moved.
    if (outcome.outcome === 'unfit' && !hasScenarioFile(outcome.scenario)) {
      console.error(
        `Kept ${saved.path}: '${outcome.scenario}' is not a scenario file, but a test may replay it. If the scenario was renamed, change "scenario" in the file; if it is gone, delete the file.`,
      )
      continue
    }
    const reason = duplicates.has(saved) ? 'it is saved twice' : findRemovalReason(outcome, options)
    const obstacle = reason === null ? describeRemovalObstacle(outcome) : null
    if (reason === null && obstacle === null) continue
    // It may have been replayed against the wrong file.
    const doubt = describeAmbiguousName(outcome.scenario) ?? obstacle
    if (doubt !== null) {
      console.error(`Kept ${saved.path}: ${doubt}`)
      continue
    }
    removed++
    if (!options.dryRun) removeFailure(saved.path)
    console.log(`${options.dryRun ? 'would remove' : 'removed'} ${saved.path}: ${reason}`)
  }
  console.log(
    `${removed} of ${rows.length} saved failures ${options.dryRun ? 'would be ' : ''}removed`,
  )
  for (const { path, reason } of corpus.unreadable)
    console.error(`${reason}\nKept ${path}: restore it from version control, or delete it.`)
  return exitCodes.ok
}

function findRemovalReason(
  { outcome, property, stale, needsTest, otherViolation }: SavedOutcome,
  { passing }: PruneOptions,
): string | null {
  if (!passing || outcome !== 'passes' || needsTest || otherViolation !== undefined) return null
  return stale ? 'it is stale' : `'${property}' holds`
}

function describeRemovalObstacle({
  outcome,
  message,
  otherViolation,
}: SavedOutcome): string | null {
  if (outcome === 'unfit') return `it cannot be replayed. ${message} ${unfitAdvice}`
  return otherViolation === undefined ? null : `its plan violates '${otherViolation}'.`
}

interface Row {
  readonly saved: SavedFailure
  readonly outcome: SavedOutcome
  /**
   * The number of faults, operations and pinned messages (those with a fixed delivery) in the
   * failure's plan (its inputs), formatted for display.
   */
  readonly size: string
  readonly json: unknown
}

/** Replays every saved failure. Rows are sorted by path. */
async function replayCorpus(
  { saved }: Corpus,
  { stall }: CorpusCommandOptions,
  checksAllProperties = false,
): Promise<Row[]> {
  const byScenario = groupBy(saved, ({ path, failure }) => resolveSavedName(path, failure.scenario))
  const rows: Row[] = []
  for (const [name, entries] of byScenario) {
    const outcomes = await replayScenarioFailures(
      name,
      entries,
      parseTime(stall) / 1000,
      checksAllProperties,
    )
    for (const [index, entry] of entries.entries()) {
      const outcome = outcomes[index]!
      const { plan, scenario, property } = entry.failure
      const count = {
        faults: plan.faults.length + plan.conditions.length,
        operations: Object.values(plan.operations).flat().length,
        pinned: plan.network?.pins.length ?? 0,
      }
      const size = Object.entries(count)
        .filter(([, total]) => total > 0)
        .map(
          ([label, total]) =>
            `${total} ${total === 1 && label !== 'pinned' ? label.slice(0, -1) : label}`,
        )
        .join(', ')
      const json = {
        path: entry.path,
        scenario,
        property,
        outcome: outcome.needsTest ? 'undecided' : outcome.outcome,
        ...(outcome.stale && { stale: outcome.stale }),
        ...count,
      }
      rows.push({ saved: entry, outcome, size: size || 'no faults', json })
    }
  }
  return rows.sort((a, b) => (a.saved.path < b.saved.path ? -1 : 1))
}

async function replayScenarioFailures(
  name: string,
  saved: readonly SavedFailure[],
  stallTimeoutMs: number,
  checksAllProperties: boolean,
): Promise<readonly SavedOutcome[]> {
  let file: ScenarioFile
  const failAll = (outcome: 'unfit' | 'undecided', error: unknown) => {
    if (!(error instanceof UsageError)) throw error
    return saved.map((entry) => createInconclusiveOutcome(entry, outcome, error))
  }
  try {
    file = findSingleScenarioFile(name)
  } catch (error) {
    return failAll('unfit', error)
  }
  try {
    return await replayInThreads(
      { file, scenario: await loadScenario(file) },
      saved.map((entry) => ({ ...entry, role: 'own' })),
      stallTimeoutMs,
      checksAllProperties,
    )
  } catch (error) {
    return failAll('undecided', error)
  }
}

function statusIcon(outcome: SavedOutcome): string {
  if (isInconclusive(outcome) || outcome.stale || outcome.needsTest) return formatMark('undecided')
  return formatMark(hasExpectedOutcome(outcome) ? 'passed' : 'failed')
}

function describeOutcome({
  outcome,
  property,
  message,
  stale,
  note,
  needsTest,
}: SavedOutcome): string {
  if (needsTest) return assertionNote
  if (stale) return `is stale: ${stale}`
  const remark = note === undefined ? '' : `. ${note}`
  return {
    reproduced: `'${property}' still fails${remark}`,
    drifted: `'${property}' still fails, but the run has changed${remark}`,
    passes: `'${property}' holds now${note === undefined ? '' : `: ${note}`}`,
    unfit: `cannot be replayed: ${message}`,
    undecided: `${message}`,
  }[outcome]
}
