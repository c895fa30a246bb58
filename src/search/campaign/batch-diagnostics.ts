// The diagnostics that every front end reports: those that runs emitted, those of the scenario
// itself, and those that follow from the merged counts.

import { equal } from '../../simulator/data/equal.ts'
import { type Diagnostic, getDefaultLevel, withExtent } from '../../simulator/kernel/diagnostics.ts'
import { pluralize } from '../../simulator/kernel/number-format.ts'
import { describeUndeclaredLogs } from '../../simulator/node/instance/undeclared-logs.ts'
import { describeUnusedHandlers, listUnusedHandlers } from '../../simulator/node/own-handlers.ts'
import { markMisspeltHandlers } from '../../simulator/node/unhandled-message.ts'
import { planOf } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { listCopyWarnings } from '../../simulator/simulation/scenario/validate-scenario.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'
import { describeDepartureCount } from '../departures/departure-count.ts'
import {
  countRuns,
  kindsBeforeSeeds,
  type SearchKind,
  searchKinds,
  searchTraits,
} from '../runs/run-kinds.ts'
import { hasEffectiveFault } from '../systematic/call-coverage.ts'
import type { Batch } from './batch.ts'
import { evaluateBatch, listIdleCallbacks } from './batch-verdict.ts'
import { describeCoverageGaps } from './coverage-gaps.ts'
import {
  type CoverageScope,
  describeEmptyWorkload,
  describeIdleChecks,
  describeIdleFaults,
  describeNotExercised,
  describeUnexposedStates,
  findExtent,
} from './idle-checks.ts'
import { describeIgnoredMessages } from './ignored-messages.ts'
import { describeUnusedInitialStates } from './unused-initial-states.ts'

export interface BatchScope extends CoverageScope {
  /** Whether the caller has removed the scenario's other properties. */
  readonly isOfOneProperty?: boolean | undefined
}

export function listBatchDiagnostics(
  scenario: Scenario,
  batch: Batch,
  scope: BatchScope = {},
): Diagnostic[] {
  return [...listCheckDiagnostics(batch), ...listCountDiagnostics(scenario, batch, scope)]
}

/** Lists the errors that follow from the merged counts, and that no single run can show. */
export function listGaps(scenario: Scenario, batch: Batch, scope: BatchScope): Diagnostic[] {
  const found = listCountDiagnostics(scenario, batch, scope)
  return found.filter((diagnostic) => getDefaultLevel(diagnostic) === 'error')
}

function listCountDiagnostics(scenario: Scenario, batch: Batch, scope: BatchScope): Diagnostic[] {
  const { coverageGaps } = evaluateBatch(scenario, batch)
  const unusedHandlers = listUnusedHandlers(batch.handlerUses)
  const found = [
    ...(batch.departures && batch.failed === 0 ? [describeDepartureCount(batch.departures)] : []),
    ...markMisspeltHandlers(
      listScenarioWarnings(scenario, batch, scope.isOfOneProperty),
      scenario,
      unusedHandlers,
    ),
    ...describeIdleChecks(scenario, batch, scope),
    ...describeIdleFaults(scenario, batch, scope),
    ...describeEmptyWorkload(batch),
    ...describeUnexposedStates(scenario, batch),
    ...describeIdenticalRuns(scenario, batch),
    // A run ends at its violation.
    ...(batch.failed + batch.shown.length === 0 ? describeUnusedHandlers(unusedHandlers) : []),
    ...(coverageGaps.length > 0 ? describeCoverageGaps(scenario, batch.perils) : []),
  ]
  return withExtent(found, findExtent(scenario, batch, scope))
}

/** Leaves out what never happened, because the seeds that did not run might have shown it. */
export function listPartialBatchDiagnostics(scenario: Scenario, batch: Batch): Diagnostic[] {
  return [...listCheckDiagnostics(batch), ...listScenarioWarnings(scenario, batch)]
}

/** A replay need not inject every kind of fault, but a property that saw nothing passes vacuously. */
export function listReplayDiagnostics(scenario: Scenario, batch: Batch): Diagnostic[] {
  const { notExercised } = evaluateBatch(scenario, batch)
  const properties = notExercised.filter((name) => Object.hasOwn(batch.properties, name))
  return [
    ...listPartialBatchDiagnostics(scenario, batch),
    ...describeNotExercised(batch, [...properties, ...listIdleCallbacks(batch, ['view', 'state'])]),
  ]
}

function listScenarioWarnings(
  scenario: Scenario,
  batch: Batch,
  isOfOneProperty = false,
): Diagnostic[] {
  return [
    ...listCopyWarnings(scenario, isOfOneProperty),
    ...describeUnusedInitialStates(scenario),
    ...describeIgnoredMessages(scenario, batch.ignored),
  ]
}

/** One run cannot show that something is never exercised. */
export function listRunDiagnostics(
  scenario: Scenario,
  run: Pick<Run, 'diagnostics' | 'stats'>,
  isOfOneProperty = false,
): Diagnostic[] {
  return [
    ...withExtent(run.diagnostics ?? [], 'sample'),
    ...listCopyWarnings(scenario, isOfOneProperty),
    ...describeIgnoredMessages(scenario, run.stats.ignored),
    ...listSkippedDistributions(scenario),
  ]
}

/** Lists what the runs emitted, the searches whose checks were incomplete, and slow logs. */
export function listCheckDiagnostics(batch: Batch): readonly Diagnostic[] {
  const { diagnostics = [], logCandidates = [] } = batch
  // An undecided seed already keeps the scenario from passing, and explains the searches after it.
  if (batch.undecided > 0)
    return [
      ...diagnostics,
      ...kindsBeforeSeeds.flatMap((kind) => describeUndecidedRuns(batch, kind)),
    ]
  return [
    ...diagnostics,
    ...searchKinds.flatMap((kind) => describeUndecidedRuns(batch, kind)),
    ...describeIgnoredViolations(batch),
    ...(batch.failed === 0 ? describeUndeclaredLogs(logCandidates, batch.events) : []),
  ]
}

function describeIgnoredViolations({ ignoredViolations = {}, failures }: Batch): Diagnostic[] {
  const hasFailed = (name: string) => failures.some(({ property }) => property === name)
  return Object.entries(ignoredViolations)
    .filter(([property]) => !hasFailed(property))
    .map(([property, count]) => ({
      code: 'ignored-violation',
      subject: property,
      message: `the searches violated '${property}' in ${pluralize(count, 'run')}, but only beside an expected violation, which may be the cause. To see such a run, remove violates, or test that property alone with toUphold(property).`,
    }))
}

/** A run that only ended before a liveness deadline is a warning: its faults may have come late. */
function describeUndecidedRuns(batch: Batch, kind: SearchKind): Diagnostic[] {
  const count = batch[searchTraits[kind].counters.undecided]
  if (!count) return []
  const message = `${count} of ${countRuns(batch, kind)} ${kind} runs reached the limit on events or a checker's budget, or ended before a liveness deadline, and were not fully checked. Raise events, the budget or until; if that does not help, a fault may cause a livelock.`
  // Limits that suit the seeds may be too low for long lists, which deserves only a note.
  if (kind === 'long') return [{ code: 'not-explored', subject: 'long-runs', message }]
  const warning: Diagnostic = { code: 'not-checked', subject: `${kind}-runs`, message }
  return [batch.exhaustedSearches?.[kind] ? { ...warning, case: 'unfinished-run' } : warning]
}

/** Equal hashes show equal events, but a value that a node drew and kept may still differ. */
function describeIdenticalRuns(scenario: Scenario, batch: Batch): Diagnostic[] {
  const { nodes, faults } = scenario
  const { seeds, failed, undecided, shown, commonHash, callCoverage, guidedRuns, roughRuns } = batch
  const hasOtherRuns = hasEffectiveFault(callCoverage) || Boolean(guidedRuns || roughRuns)
  if (commonHash === undefined || seeds < 2 || hasOtherRuns) return []
  if (failed + undecided + shown.length > 0) return []
  // A script is meant to give one schedule.
  if (faults.some((source) => 'script' in source)) return []
  if (drawsInputs(scenario)) return []
  const advice = Object.values(nodes).some(({ definition }) => definition.isDriver)
    ? 'Seeds vary the traffic between nodes, but not the order of promises within one. Make an in-memory fake a node with sim.fake, and give its result to your code (see docs/fakes.md). If one schedule is intended, turn this note off with the option diagnostics.'
    : 'To vary it, add faults, or give the latency or a timer a range.'
  const message = `all ${pluralize(seeds, 'seed')} gave the same run of events, so only one schedule was tested. ${advice}`
  return [{ code: 'identical-runs', subject: 'seeds', message }]
}

/** Enough for inputs with only two values to differ, except once in a million. */
const inputSamples = 20

/** Whether seeds differ in their operations or parameters, which a run's hash does not cover. */
function drawsInputs(scenario: Scenario): boolean {
  if (scenario.drawOperations) return true
  const drawInputs = (seed: number) => {
    const { operations, parameters } = planOf(scenario, seed)
    return [operations, parameters]
  }
  const first = drawInputs(0)
  for (let seed = 1; seed <= inputSamples; seed++) if (!equal(drawInputs(seed), first)) return true
  return false
}

/** One run is one sample, and plans that fast-check chooses are not a fair one. */
export function listSkippedDistributions({ holds }: Scenario): Diagnostic[] {
  return holds
    .filter(({ judge }) => judge)
    .map(({ name }) => ({
      code: 'not-checked',
      subject: name,
      message: `'${name}' is not checked, because it needs many seeds, as in expect(scenario).toUphold() or lightcone run.`,
    }))
}
