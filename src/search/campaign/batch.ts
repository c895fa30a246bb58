// Aggregates the results of many seeds of one scenario. Merging is order-independent, so the result
// does not depend on how seeds were divided among workers.

import { fromKeys, mapValues, sumBy } from '../../simulator/data/collections.ts'
import { diskEffectLabel } from '../../simulator/faults/label.ts'
import { type Diagnostic, mergeDiagnostics } from '../../simulator/kernel/diagnostics.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import { DigestSum } from '../../simulator/kernel/trace-hash.ts'
import { dropWarmUp } from '../../simulator/metrics/series.ts'
import {
  type LogCandidate,
  mergeLogCandidates,
} from '../../simulator/node/instance/undeclared-logs.ts'
import type { HandlerUses } from '../../simulator/node/own-handlers.ts'
import type { Property } from '../../simulator/properties/property.ts'
import type { FaultCoveragePoint } from '../../simulator/simulation/faults/fault-coverage.ts'
import { identifyFailure } from '../../simulator/simulation/properties/failure-identity.ts'
import { addOperationLatency } from '../../simulator/simulation/recording/operation-latency.ts'
import type { IgnoredMessages } from '../../simulator/simulation/recording/statistics.ts'
import { listProperties } from '../../simulator/simulation/scenario/parameters.ts'
import { hasEmptyWorkload, type Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { isExpectedIn } from '../../simulator/simulation/scenario/swarm.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'
import { addDepartureCounts, type DepartureCount } from '../departures/departure-count.ts'
import { listFaultKinds } from '../fault-model/possible-faults.ts'
import type { GuidedRunResult } from '../guided/confirmed-run.ts'
import {
  type SearchCounts,
  type SearchKind,
  searchCounters,
  searchTraits,
} from '../runs/run-kinds.ts'
import type { CallCoverage } from '../systematic/call-coverage.ts'
import { mergeFaultCoverage } from './coverage-gaps.ts'
import type { IdleStates } from './idle-states.ts'
import { type MetricTally, summarizeMetrics } from './metric-summary.ts'

/** A property violation found by one seed. */
export interface Failure {
  readonly seed: string
  readonly property: string
  readonly node: string | null
  /** Virtual time in µs. */
  readonly at: Micros
  readonly message: string
  /** For a thrown error, its type and source location. Different origins are different failures. */
  readonly origin?: string
  readonly hash: string
  /**
   * The failing plan (the run's faults, operations and other inputs), if it differs from the one
   * the seed generates. Kept only for the first seed of each distinct failure.
   */
  readonly plan?: Plan
}

/** The results of one property across a batch. */
interface PropertyTally {
  readonly type: Property['type']
  /** Number of runs that violated it. */
  readonly violated: number
  /**
   * Number of runs in which it was evaluated and could have failed; for `sometimes`, in which it
   * was reached.
   */
  readonly exercised: number
  /** For statistical properties, the value measured in each run. */
  readonly measured?: Measurements<SeedValue>
}

interface SeedValue {
  readonly seed: string
  readonly value: number
}

/** The counts from which a campaign's budgets and end follow. */
export interface Tally extends SearchCounts {
  readonly seeds: number
  /** Number of failing runs of any kind. */
  readonly failed: number
  /** Total events of the seeds. */
  readonly events: number
  /** Number of guided runs. */
  readonly guidedRuns: number
  /** Total events of the guided runs. */
  readonly eventsOfGuidedRuns: number
  /** @internal Whether any seed had them. */
  readonly hasConcurrentSockets?: true
  /** @internal Whether a full disk refused a write in any seed. */
  readonly hasFullDisk?: true
}

/**
 * The aggregated results of a set of seeds, as plain data. The runs of searches have their own
 * counters, and only those that fail add to the other results.
 */
export interface Batch extends Tally {
  /** Number of runs that satisfied every required property. */
  readonly passed: number
  /** Number of runs that did not fail, but ended early or exhausted a checker's budget. */
  readonly undecided: number
  /** @internal By property: the runs of searches that violated it beside an expected violation. */
  readonly ignoredViolations?: Readonly<Record<string, number>>
  /** @internal By kind of search: the undecided runs that reached a limit, not just their end. */
  readonly exhaustedSearches?: Readonly<Partial<Record<SearchKind, number>>>
  /** @internal The seeds in which a history was checked, but no operation had completed. */
  readonly seedsWithoutOperations?: number
  /** @internal The seeds whose plan has lists of operations, all of them empty. */
  readonly seedsWithEmptyWorkload?: number
  /** @internal The seeds in which no message was delivered. */
  readonly seedsWithoutDeliveries?: number
  /** @internal */
  readonly idleStates?: IdleStates
  /** What the systematic runs covered, if there were any. */
  readonly callCoverage?: CallCoverage
  /** @internal In how many of the first seeds a variant departed from its base. */
  readonly departures?: DepartureCount
  /** Order-independent digest of all trace hashes. */
  readonly hash: string
  /** @internal The trace hash of every seed, if they all have the same. */
  readonly commonHash?: string
  /** @internal */
  readonly logCandidates?: readonly LogCandidate[]
  /** Injection count by fault kind; 0 for a kind that was allowed but never injected. */
  readonly faults: Readonly<Record<string, number>>
  /** @internal */
  readonly callbackUses?: Run['callbackUses']
  /** @internal Covers the runs of all stages. */
  readonly handlerUses?: HandlerUses
  /** @internal What the runs emitted. `listBatchDiagnostics` adds what follows from the counts. */
  readonly diagnostics?: readonly Diagnostic[]
  readonly properties: Readonly<Record<string, PropertyTally>>
  /** Counts of unhandled messages, by node kind and message type. */
  readonly ignored: IgnoredMessages
  /** Fault coverage: how often faults occurred in each risky situation. Includes guided runs. */
  readonly perils: readonly FaultCoveragePoint[]
  /** Metrics recorded after the warm-up period. */
  readonly measures: Readonly<Record<string, MetricTally>>
  /** Unexpected violations, sorted by seed: the first `failuresMax`, and any further distinct one. */
  readonly failures: readonly Failure[]
  /** The first occurrence of each expected violation (`scenario.violates`). */
  readonly shown: readonly Failure[]
}

const failuresMax = 1_000

const counters = ['seeds', 'failed', 'events', ...searchCounters] as const

export function addTallies(...tallies: readonly Partial<Tally>[]): Tally {
  const sums = {} as Record<(typeof counters)[number], number>
  for (const counter of counters) sums[counter] = sumBy(tallies, (tally) => tally[counter] ?? 0)
  const hasConcurrentSockets = tallies.some((tally) => tally.hasConcurrentSockets)
  const hasFullDisk = tallies.some((tally) => tally.hasFullDisk)
  return {
    ...sums,
    ...(hasConcurrentSockets && { hasConcurrentSockets }),
    ...(hasFullDisk && { hasFullDisk }),
  }
}

/** Creates a batch with a zero count for every allowed fault kind and every property. */
export function emptyBatch(scenario: Scenario): Batch {
  const faults = fromKeys(listFaultKinds(scenario), () => 0)
  // Properties that must hold in every run, must fail in some run, and must be true in some run.
  const declaredProperties = listProperties(scenario)
  const properties = Object.fromEntries(
    declaredProperties.map(({ name, type }): [string, PropertyTally] => [
      name,
      { type, violated: 0, exercised: 0 },
    ]),
  )
  return { ...mergeBatches(), faults, properties }
}

/**
 * Converts one run into a batch.
 * @param storesPlan Whether the failures keep the plan, because their seed may not generate it.
 */
export function batchFromRun(scenario: Scenario, { plan, ...run }: Run, storesPlan = false): Batch {
  const { seed } = plan
  // Outside the closure, which would otherwise keep the whole run alive.
  const traceHash = run.hash
  const violations = run.violations.map(
    (violation): Failure => ({
      seed,
      property: violation.property,
      node: violation.node,
      at: violation.at,
      // The first read may repeat the run, and a test reports only one failure of many.
      get message() {
        return violation.message
      },
      ...(violation.origin !== undefined && { origin: violation.origin }),
      hash: traceHash,
      ...(storesPlan && { plan }),
    }),
  )
  const failures = violations.filter(({ property }) => !isExpectedIn(scenario, plan, property))
  const failed = failures.length > 0
  const undecided = !failed && (run.verdict === 'undecided' || run.isUndecided)
  const hash = new DigestSum()
  hash.add(seed, run.hash)
  const lacksOperations =
    run.properties.some(({ type }) => type === 'history') &&
    !run.history.some(({ outcome }) => outcome === 'ok')
  const hasDelivery = Object.values(run.stats.messages).some(({ delivered }) => delivered > 0)
  // The variant that a seed of a swarm draws has its own options.
  const measures = addOperationLatency(run.measures, run.history, scenario.measures)
  return {
    seeds: 1,
    passed: failed || undecided ? 0 : 1,
    failed: failed ? 1 : 0,
    undecided: undecided ? 1 : 0,
    events: run.events,
    guidedRuns: 0,
    eventsOfGuidedRuns: 0,
    hash: hash.digest(),
    commonHash: run.hash,
    ...(lacksOperations && { seedsWithoutOperations: 1 }),
    ...(hasEmptyWorkload(plan) && { seedsWithEmptyWorkload: 1 }),
    ...(!hasDelivery && { seedsWithoutDeliveries: 1 }),
    ...(run.logCandidates && { logCandidates: mergeLogCandidates(run.logCandidates) }),
    faults: run.stats.faults,
    callbackUses: run.callbackUses,
    ...(run.hasConcurrentSockets && { hasConcurrentSockets: true }),
    ...(diskEffectLabel('full') in run.stats.faults && { hasFullDisk: true }),
    properties: Object.fromEntries(
      run.properties.map(({ name, type, exercised, measured }) => [
        name,
        {
          type,
          // A copy of a scenario may have several properties of one name.
          violated: run.properties.some((it) => it.name === name && it.violated) ? 1 : 0,
          exercised: exercised > 0 ? 1 : 0,
          ...(measured && {
            measured: { unit: measured.unit, runs: [{ seed, value: measured.value }] },
          }),
        },
      ]),
    ),
    ignored: run.stats.ignored,
    perils: run.perils ?? [],
    measures: summarizeMetrics(seed, dropWarmUp(measures, scenario.measures.warmUp)),
    failures,
    shown: violations.filter((violation) => !failures.includes(violation)),
  }
}

/** What a batch keeps of one run of a search. */
export type SearchRunResult = Omit<GuidedRunResult, 'paths'>

/**
 * Converts the run of a search into a batch: its counts, its fault coverage and any failure.
 * @param empty The scenario's empty batch, which is too costly to create for each run.
 */
export function batchFromSearchRun(
  scenario: Scenario,
  empty: Batch,
  kind: SearchKind,
  { events, faultCoverage, failingRun, isUndecided, isExhausted }: SearchRunResult,
): Batch {
  const { counters, storesPlan } = searchTraits[kind]
  return {
    // Searches are biased, so they must not contribute to metrics.
    ...(failingRun ? withoutMetrics(batchFromRun(scenario, failingRun, storesPlan)) : empty),
    seeds: 0,
    events: 0,
    [counters.runs]: 1,
    [counters.events]: events,
    [counters.undecided]: Number(isUndecided),
    ...(isUndecided && isExhausted && { exhaustedSearches: { [kind]: 1 } }),
    perils: faultCoverage,
  }
}

export function withoutMetrics(batch: Batch): Batch {
  const properties = mapValues(batch.properties, ({ measured: _, ...tally }) => tally)
  return { ...batch, properties, measures: {} }
}

/** Merges batches of disjoint seeds. */
export function mergeBatches(...batches: readonly Batch[]): Batch {
  const hash = new DigestSum()
  for (const batch of batches) hash.merge(batch.hash)
  const sum = (a: number, b: number) => a + b
  // A systematic search that is continued counts its earlier runs too.
  const callCoverage = batches.findLast((batch) => batch.callCoverage)?.callCoverage
  const ignored = batches.map((batch) => batch.ignoredViolations).filter((it) => it !== undefined)
  const exhausted = batches.flatMap((batch) => batch.exhaustedSearches ?? [])
  const departures = batches.flatMap((batch) => batch.departures ?? [])
  const logCandidates = batches.flatMap((batch) => batch.logCandidates ?? [])
  const commonHash = findCommonHash(batches)
  const seedsWithoutOperations = sumBy(batches, (batch) => batch.seedsWithoutOperations ?? 0)
  const seedsWithEmptyWorkload = sumBy(batches, (batch) => batch.seedsWithEmptyWorkload ?? 0)
  const seedsWithoutDeliveries = sumBy(batches, (batch) => batch.seedsWithoutDeliveries ?? 0)
  const idleStates = batches.map((batch) => batch.idleStates).filter((it) => it !== undefined)
  return {
    ...addTallies(...batches),
    passed: sumBy(batches, ({ passed }) => passed),
    undecided: sumBy(batches, ({ undecided }) => undecided),
    ...(ignored.length > 0 && { ignoredViolations: mergeRecords(ignored, sum) }),
    ...(exhausted.length > 0 && { exhaustedSearches: mergeRecords<number>(exhausted, sum) }),
    ...(seedsWithoutOperations > 0 && { seedsWithoutOperations }),
    ...(seedsWithEmptyWorkload > 0 && { seedsWithEmptyWorkload }),
    ...(seedsWithoutDeliveries > 0 && { seedsWithoutDeliveries }),
    ...(idleStates.length > 0 && { idleStates: mergeRecords<number>(idleStates, sum) }),
    ...(callCoverage && { callCoverage }),
    ...(departures.length > 0 && { departures: addDepartureCounts(departures) }),
    hash: hash.digest(),
    ...(commonHash !== undefined && { commonHash }),
    ...(logCandidates.length > 0 && { logCandidates: mergeLogCandidates(logCandidates) }),
    faults: mergeRecords(
      batches.map(({ faults }) => faults),
      sum,
    ),
    callbackUses: mergeRecords(
      batches.map(({ callbackUses }) => callbackUses ?? {}),
      sum,
    ),
    handlerUses: mergeRecords<number>(
      batches.flatMap(({ handlerUses }) => (handlerUses ? [handlerUses] : [])),
      Math.max,
    ),
    diagnostics: mergeDiagnostics(batches.flatMap(({ diagnostics = [] }) => diagnostics)),
    properties: mergeRecords(
      batches.map(({ properties }) => properties),
      addPropertyTallies,
    ),
    ignored: mergeRecords(
      batches.map(({ ignored }) => ignored),
      (a, b) => mergeRecords([a, b], sum),
    ),
    perils: mergeFaultCoverage(batches.map(({ perils }) => perils)),
    measures: mergeRecords(
      batches.map(({ measures }) => measures),
      mergeMeasurements,
    ),
    failures: trimFailures(sortBySeed(batches.flatMap((batch) => batch.failures))),
    shown: firstPerIdentity(sortBySeed(batches.flatMap((batch) => batch.shown))),
  }
}

function findCommonHash(batches: readonly Batch[]): string | undefined {
  const hashes = batches.filter(({ seeds }) => seeds > 0).map(({ commonHash }) => commonHash)
  return hashes.every((hash) => hash === hashes[0]) ? hashes[0] : undefined
}

function addPropertyTallies(a: PropertyTally, b: PropertyTally): PropertyTally {
  const measured =
    a.measured && b.measured
      ? mergeMeasurements(a.measured, b.measured)
      : (a.measured ?? b.measured)
  return {
    type: a.type,
    violated: a.violated + b.violated,
    exercised: a.exercised + b.exercised,
    ...(measured && { measured }),
  }
}

/**
 * Concatenates per-seed measurements, sorted by seed so that floating-point sums do not depend on
 * merge order.
 */
function mergeMeasurements<Run extends { readonly seed: string }>(
  a: Measurements<Run>,
  b: Measurements<Run>,
): Measurements<Run> {
  return { unit: a.unit, runs: sortBySeed([...a.runs, ...b.runs]) }
}

function mergeRecords<Value>(
  records: readonly Readonly<Record<string, Value>>[],
  combine: (a: Value, b: Value) => Value,
): Record<string, Value> {
  const sums = new Map<string, Value>()
  for (const record of records) {
    for (const key of Object.keys(record)) {
      const sum = sums.get(key)
      const value = record[key]!
      sums.set(key, sum === undefined ? value : combine(sum, value))
    }
  }
  // Sort by key so that the result does not depend on merge order.
  return Object.fromEntries([...sums].sort(([a], [b]) => (a < b ? -1 : 1)))
}

function sortBySeed<Run extends { readonly seed: string }>(runs: readonly Run[]): Run[] {
  return runs.toSorted((a, b) => compareSeeds(a.seed, b.seed))
}

/** Orders numeric seeds first, by value, then other seeds lexicographically. */
function compareSeeds(a: string, b: string): number {
  const x = Number(a)
  const y = Number(b)
  if (Number.isNaN(x) !== Number.isNaN(y)) return Number.isNaN(x) ? 1 : -1
  if (!Number.isNaN(x)) return x - y
  return a < b ? -1 : a > b ? 1 : 0
}

/**
 * Limits the number of failures without losing a distinct one. Only the first of each identity
 * keeps its plan, because plans are large.
 */
function trimFailures(failures: readonly Failure[]): Failure[] {
  const first = new Set(firstPerIdentity(failures))
  return failures
    .filter((failure, index) => index < failuresMax || first.has(failure))
    .map((failure) => {
      if (failure.plan === undefined || first.has(failure)) return failure
      const { plan: _, ...rest } = failure
      return rest
    })
}

/** Returns the first failure of each violated required property, and of each distinct error. */
export function firstFailures({ failures }: Batch): Failure[] {
  return firstPerIdentity(failures)
}

function firstPerIdentity(failures: readonly Failure[]): Failure[] {
  const seen = new Set<string>()
  return failures.filter((failure) => {
    const identity = identifyFailure(failure)
    return !seen.has(identity) && seen.add(identity)
  })
}

interface Measurements<Run> {
  readonly unit: string
  readonly runs: readonly Run[]
}
