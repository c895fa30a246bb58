// Relation 2 for campaigns: each front end fails what `simulate` fails, counts its runs correctly,
// and leaves out no search without a note.

import 'lightcone/vitest'
import { noCrash, type Run, type Scenario, simulate } from 'lightcone'
import { check } from 'lightcone/fast-check'
import type { UpholdOptions } from 'lightcone/vitest'
import { expect } from 'vitest'
import { listBatchDiagnostics } from '../../../../src/search/campaign/batch-diagnostics.ts'
import { listSeeds, runCampaign } from '../../../../src/search/campaign/campaign.ts'
import { firstBlockLength } from '../../../../src/search/campaign/stages.ts'
import { countRuns, searchStages } from '../../../../src/search/runs/run-kinds.ts'
import { faults } from '../generator/faults.ts'
import { buildScenario, type Specification, type Version } from '../generator/specification.ts'
import { type Alarms, requireTestFailure } from './alarm.ts'
import { fails, findFailingRun, getPropertyName, seedCount } from './seeds.ts'

/** Returns the message of a failed test, or `null` for a pass. */
function catchFailure(test: () => void): string | null {
  try {
    test()
    return null
  } catch (error) {
    return requireTestFailure(error).message
  }
}

/** `message` shrinks and explains the failure, so call it only for an alarm. */
export function callToUphold(scenario: Scenario, options: UpholdOptions, property?: string) {
  const all = { corpus: false as const, ...options }
  try {
    if (property === undefined) expect(scenario).toUphold(all)
    else expect(scenario).toUphold(property, all)
    return { pass: true, message: () => '' }
  } catch (error) {
    // An unmet expectation has a lazy message, and a test that diagnostics leave undecided lists them.
    const isUnmet = Object.getOwnPropertyDescriptor(error, 'message')?.get !== undefined
    if (!isUnmet && !Object.hasOwn(error as Error, 'diagnostics')) throw error
    return { pass: false, message: () => (error as Error).message }
  }
}

/** Builds a scenario that notices by itself when any run violates its invariant. */
function buildWatched(specification: Specification, version: Version) {
  const watch = { hasSeenViolation: false }
  const scenario = buildScenario(specification, version, () => {
    watch.hasSeenViolation = true
  })
  return { scenario, watch }
}

export function* checkCampaign(specification: Specification, version: Version): Alarms {
  const { scenario, watch } = buildWatched(specification, version)
  const property = getPropertyName(scenario)
  const seeds = [...listSeeds(1, seedCount)]
  const { batch, failures } = runCampaign(scenario, { seeds, firstGuidedRun: 1 })
  // A run that shows an expected violation blames no other property.
  if (watch.hasSeenViolation && failures.length === 0 && scenario.violates.length === 0)
    yield { name: 'a campaign passes although one of its runs failed' }
  for (const { runs, violation } of failures) {
    if (version === 'fix' || violation.property !== property)
      yield { name: 'a campaign fails a property that holds', detail: [violation, runs[0]!.plan] }
    else if (!runs.every(({ plan }) => fails(scenario, plan)))
      yield { name: "a campaign's failure does not replay", detail: runs[0]!.plan }
  }
  const isOfSeed = ({ seed }: Run['plan']) => seeds.includes(Number(seed))
  if (
    failures.some(({ runs }) => !isOfSeed(runs[0]!.plan)) ||
    (batch.seeds === 0 && batch.failed > 0)
  )
    return
  const runs = seeds.map((seed) => simulate(scenario, { seed }))
  const failed = runs.filter(({ violations }) =>
    violations.some((it) => it.property === property),
  ).length
  const expected = [seedCount, failed, seedCount - failed]
  const counted = [batch.seeds, batch.failed, batch.passed]
  if (counted.join() !== expected.join())
    yield {
      name: 'a campaign counts other results than its seeds have',
      detail: { counted, expected },
    }
  if (failed > 0) return
  const notes = listBatchDiagnostics(scenario, batch).filter(({ code }) => code === 'not-searched')
  const counts = { guided: batch.guidedRuns, systematic: batch.callCoverage?.runs ?? 0 }
  for (const { search } of specification.faults.map((name) => faults[name]))
    if (
      search !== undefined &&
      counts[search] === 0 &&
      !notes.some(({ message }) => message.includes(search))
    )
      yield { name: 'a search is left out without a note', detail: search }
}

/** Runs the fix with just enough seeds for a turn, which only a campaign that ends early takes. */
export function countRunsOfPass(specification: Specification, endsAtFailure: boolean) {
  const seeds = [...listSeeds(1, 2 * firstBlockLength + 1)]
  let hasTakenTurn = false
  const { batch } = runCampaign(buildScenario(specification, 'fix'), {
    seeds,
    firstGuidedRun: 1,
    endsAtFailure,
    onProgress({ tally }) {
      hasTakenTurn ||= tally.seeds < seeds.length && countRuns(tally, 'guided') > 0
    },
  })
  const searches = searchStages.map((kind) => countRuns(batch, kind))
  return { counts: [batch.passed, batch.events, ...searches], hasTakenTurn }
}

/** Searches that take turns with the seeds change the order of a pass, and not its runs. */
export function* checkTurns(specification: Specification): Alarms {
  const withTurns = countRunsOfPass(specification, true).counts
  const withoutTurns = countRunsOfPass(specification, false).counts
  if (withTurns.join() !== withoutTurns.join())
    yield { name: 'turns change the runs of a pass', detail: { withTurns, withoutTurns } }
}

export function* checkToUphold(specification: Specification): Alarms {
  const scenario = buildScenario(specification, 'bug')
  const { pass, message } = callToUphold(buildScenario(specification, 'fix'), { seeds: seedCount })
  if (!pass) yield { name: 'toUphold fails the fix', detail: message() }
  const run = findFailingRun(scenario, 3 * seedCount)
  if (run === undefined) return
  const seed = Number(run.plan.seed)
  // Of these seeds, only the last one fails.
  for (const options of [{ seeds: seed }, { seeds: [seed, seed] as const }, {}])
    if (callToUphold(scenario, options).pass)
      yield { name: 'toUphold passes a failing seed', detail: options }
  if (callToUphold(scenario, { seeds: seed }, getPropertyName(scenario)).pass)
    yield { name: 'toUphold passes a failing seed of one property', detail: seed }
  if (callToUphold({ ...scenario, events: Math.ceil(run.events / 2) }, { seeds: seed }).pass)
    yield { name: 'toUphold passes runs that were cut short', detail: seed }
}

export function* checkFastCheck(specification: Specification, version: Version): Alarms {
  const { scenario, watch } = buildWatched(specification, version)
  const failure = catchFailure(() =>
    check(scenario, { runs: seedCount, seed: 1, corpus: false, budget: 0 }),
  )
  if (version === 'fix' && failure !== null) yield { name: 'check fails the fix', detail: failure }
  const subject =
    scenario.holds[0] === noCrash ? 'The invariant is violated' : getPropertyName(scenario)
  if (failure !== null && !failure.includes(subject))
    yield { name: 'check fails for another reason', detail: failure }
  if (failure === null && watch.hasSeenViolation && scenario.violates.length === 0)
    yield { name: 'check passes although one of its runs failed' }
}
