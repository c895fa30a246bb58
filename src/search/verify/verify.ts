import { equal } from '../../simulator/data/equal.ts'
import { eventCounters } from '../../simulator/kernel/activity.ts'
import { UsageError } from '../../simulator/kernel/errors.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { describeWidestField } from './advice/widest-field.ts'
import { Audit, type UnsoundReduction } from './audit/audit.ts'
import type { Gap } from './audit/calls.ts'
import { hasReorderedInputs } from './audit/log-orders.ts'
import { linkSearches } from './audit/reachable-layouts.ts'
import { createCounterexample, createWitness, isConfirmed } from './counterexample.ts'
import { findLivenessViolations } from './liveness/liveness-counterexamples.ts'
import type { OrderName } from './order/order-names.ts'
import { createOrder } from './order/orders.ts'
import type { VerifyProgress } from './progress.ts'
import { prepareSearch, selectCheckedVariant } from './requirements.ts'
import { Search } from './search.ts'
import { LevelCoordinator } from './shards/level-coordinator.ts'
import { Shard } from './shards/shard.ts'
import type { SearchReductions, TransitionSystem } from './states/transition-system.ts'
import { createVerification, restsOnAllStates, type Verification } from './verification.ts'
import { checkVerifyOptions, type VerifyOptions } from './verify-options.ts'
import { decodeState } from './visited-state.ts'
import { resetWarnings } from './warnings.ts'

interface SearchOptions extends VerifyOptions {
  readonly reductions?: SearchReductions
}

/** The number of states expanded between calls of `progress` and `stop`. */
const pollInterval = 256

/**
 * A breadth-first search polls after each round. Rounds grow to this fraction of the states found,
 * so that a large search spends little time between them.
 */
const statesPerRoundDivisor = 64
const statesPerRoundMax = 8192
const defaultWalks = 1_000

/** An audit with fewer handler executions is too quick to look for a cheaper way. */
const auditRunsMin = 1_000
/** About this many states cost as much as one handler execution. */
const statesPerHandlerRun = 32

/**
 * Model-checks a scenario: explores every order of deliveries, timeouts, losses, duplications,
 * crashes and restarts within its `verify` bounds. The real handlers run, once for each pair of
 * node state and input. Liveness properties are checked under weak fairness: every step that stays
 * enabled, except a fault, is eventually taken. A timer that is set again and again need not fire.
 *
 * @throws UsageError if the scenario has no bounds or uses a feature that cannot be model-checked.
 * @example
 * const { verdict, violations } = verify(twoPhaseCommit, { bounds: { crashes: 1 } })
 */
export function verify(scenario: Scenario, options: VerifyOptions = {}): Verification {
  checkVerifyOptions(options, scenario)
  return runSearch(scenario, options)
}

/**
 * `verify` without the validation of its options, so that internal reductions can be turned off.
 */
export function runSearch(scenario: Scenario, options: SearchOptions): Verification {
  const { order = 'breadth' } = options
  resetWarnings(scenario)
  return isShardable(order, scenario)
    ? verifyByLevels(scenario, options)
    : verifyInOrder(order, scenario, options)
}

/**
 * Whether the scenario has a liveness property, which needs the whole state graph in one thread.
 */
export function hasLivenessProperty(scenario: Scenario): boolean {
  // The checked variant is the scenario rebuilt with its `verify.parameters`, if any.
  const { holds, violates } = selectCheckedVariant(scenario)
  return [...holds, ...violates].some(({ type }) => type === 'eventually')
}

/** Whether the search can proceed level by level, which allows several workers to share it. */
export function isShardable(order: OrderName, scenario: Scenario): boolean {
  return order === 'breadth' && !hasLivenessProperty(scenario)
}

function verifyByLevels(scenario: Scenario, options: SearchOptions): Verification {
  const search = createShardedSearch(scenario, options)
  runLevels(search, options)
  return search.conclude()
}

/** Runs a breadth-first search on this thread. */
function runLevels({ levels, shard }: ShardedSearch, options: VerifyOptions): void {
  shard.begin()
  const rounds = levels.rounds()
  for (let next = rounds.next(); !next.done;) {
    const reply = shard.execute(next.value[0]!)
    levels.statesPerRound = Math.min(
      statesPerRoundMax,
      Math.max(levels.statesPerRound, Math.floor(reply.states / statesPerRoundDivisor)),
    )
    const reason = poll(options, levels.progress)
    if (reason !== null) levels.stop(reason)
    next = rounds.next([reply])
  }
}

/** One shard (a worker's part) of a breadth-first search, and the coordinator of all shards. */
export interface ShardedSearch {
  readonly shard: Shard
  readonly levels: LevelCoordinator
  /** Builds the result once the search is over. */
  conclude(): Verification
}

/**
 * Creates a search. The caller must then call `begin` or `join` on its shard.
 * @throws UsageError if the scenario has no bounds, cannot be model-checked, or cannot be sharded.
 */
export function createShardedSearch(original: Scenario, options: SearchOptions): ShardedSearch {
  if (hasLivenessProperty(original))
    throw new UsageError(
      `Expected a single-threaded search, because '${original.title}' has a liveness property; use one worker.`,
    )
  const setup = prepareSearch(original, options.seed ?? 1, options)
  const { scenario, seed } = setup
  const shard = new Shard(setup, options.reductions)
  const levels = new LevelCoordinator(setup, shard)
  shard.visit = attachObservers(shard.system, options)
  shard.audit.searchExactly = (runs) => searchExactly(scenario, options, levels, shard, runs)
  const conclude = () => {
    if (claimsAnything(levels)) {
      if (levels.unsound !== null) return repeatWithout(levels.unsound, scenario, options)
      if (shard.shardCount > 1 && hasReorderedInputs(shard.system.local))
        return {
          repeated:
            'threads may have given a generator one message or state in two orders of keys, so the search was repeated on one',
          ...runSearch(scenario, options),
        }
    }
    const violations = levels
      .listViolations()
      .map((finding) => createCounterexample(setup, shard.model, finding, finding.states))
    // A witness is a trace to a state that the scenario is meant to reach.
    const witnesses = levels.reached.map(({ property, states }) =>
      createWitness(setup, shard.model, property, states),
    )
    noteWidestField(levels, shard.system, scenario)
    const verification = createVerification(
      scenario,
      levels,
      levels.gaps,
      shard.reductions,
      violations,
      witnesses,
      seed,
    )
    return confirmVerdict(verification, levels.gaps, scenario, options)
  }
  return { levels, shard, conclude }
}

/**
 * Tries a search without merging in place of an audit that would run at least `auditRuns` handlers
 * and cost about as much as the first search. It gives up at twice the size of that search.
 * @returns Whether both searches are complete, violate nothing, reach the same targets and take
 *   the same transitions.
 */
function searchExactly(
  scenario: Scenario,
  { visit: _visit, progress: _progress, ...options }: SearchOptions,
  first: LevelCoordinator,
  { shardCount, model }: Shard,
  auditRuns: number,
): boolean {
  const hasPassed = ({ isComplete, violations }: LevelCoordinator) =>
    isComplete && violations.length === 0
  const measureCost = ({ handlerRuns, states }: LevelCoordinator) =>
    handlerRuns + states / statesPerHandlerRun
  const cost = measureCost(first)
  const isWorthTrying = auditRuns >= Math.max(auditRunsMin, 0.75 * cost)
  if (!isWorthTrying || !hasPassed(first) || shardCount > 1 || model.symmetry !== null) return false
  const reductions = { ...options.reductions, layout: false }
  const exact = createShardedSearch(scenario, { ...options, reductions })
  const { levels, shard } = exact
  const haveSameTransitions = linkSearches(shard.system.local, model.system.local)
  runLevels(exact, { ...options, stop: () => (measureCost(levels) > 2 * cost ? 'stopped' : null) })
  const listReached = ({ reached }: LevelCoordinator) =>
    reached.map(({ property, depth }) => [property, depth])
  const agrees = hasPassed(levels) && equal(listReached(levels), listReached(first))
  return agrees && levels.gaps.size === 0 && haveSameTransitions()
}

function verifyInOrder(order: OrderName, original: Scenario, options: SearchOptions): Verification {
  const { walks = defaultWalks, reductions = {} } = options
  const setup = prepareSearch(original, options.seed ?? 1, options)
  const { scenario, bounds, seed } = setup
  const search = new Search(setup, reductions, (self) =>
    createOrder(order, self, bounds.depth, { seed, count: walks }),
  )
  search.visit = attachObservers(search.system, options)
  const { diagnostics } = search
  diagnostics.collect(() => search.begin())
  while (!search.isOver) {
    diagnostics.collect(() => search.advance(pollInterval))
    const reason = poll(options, search.progress)
    if (reason !== null) search.stop(reason)
  }
  const audit = new Audit(search.model)
  const unsound = audit.run()
  if (unsound !== null && claimsAnything(search)) return repeatWithout(unsound, scenario, options)
  const violations = search.violations.map((finding) =>
    createCounterexample(setup, search.model, finding, search.traceToFinding(finding)),
  )
  const { counterexamples: livenessViolations, ...limits } = diagnostics.collect(() =>
    findLivenessViolations(setup, search, () => signalProgress(options)),
  )
  const witnesses = search.reached.map((finding) =>
    createWitness(setup, search.model, finding.property, search.traceToFinding(finding)),
  )
  const gaps = new Set(audit.gaps)
  noteWidestField(search, search.system, scenario)
  const verification = createVerification(
    scenario,
    search,
    gaps,
    search.model.reductions,
    [...violations, ...livenessViolations],
    witnesses,
    seed,
    limits,
  )
  return confirmVerdict(verification, gaps, scenario, options)
}

/** A search that was stopped, and has found nothing, claims nothing. Another would end at once. */
function claimsAnything({ exhausted, violations, reached }: LevelCoordinator | Search): boolean {
  const isStopped = exhausted === 'time' || exhausted === 'stopped'
  return !isStopped || violations.length + reached.length > 0
}

function noteWidestField(
  { exhausted, diagnostics }: LevelCoordinator | Search,
  system: TransitionSystem,
  scenario: Scenario,
): void {
  if (exhausted === 'states' || exhausted === 'memory' || exhausted === 'time')
    for (const note of describeWidestField(system, scenario)) diagnostics.add(note)
}

/**
 * Makes a verdict exact. Counterexamples must replay. A verdict that rests on having seen every
 * state needs a complete audit; otherwise the search is repeated in a way that closes the gap, and
 * is undecided if that exhausts a bound. If both searches agree, the first one's counts stand.
 */
function confirmVerdict(
  first: Verification,
  gaps: ReadonlySet<Gap>,
  scenario: Scenario,
  options: SearchOptions,
): Verification {
  const confirmed = confirmCounterexamples(first, scenario, options)
  if (confirmed !== first || !restsOnAllStates(first, scenario)) return confirmed
  const { visit: _visit, ...unobserved } = options
  let exact = first
  if (gaps.has('resumed'))
    exact = {
      repeated: 'the steps before the checkpoint could not be audited, so the search was repeated',
      ...runSearch(scenario, unobserved),
    }
  else if (gaps.has('layouts')) {
    const reason = 'not every order of keys could be audited'
    exact = repeatWithout({ reduction: 'layout', reason }, scenario, unobserved)
  }
  return exact.verdict === first.verdict && equal(exact.verdicts, first.verdicts) ? first : exact
}

/** Searches again, in one thread, without a reduction that is not valid for the scenario. */
function repeatWithout(
  { reduction, reason }: UnsoundReduction,
  scenario: Scenario,
  options: SearchOptions,
): Verification {
  const reductions = { ...options.reductions, [reduction]: false }
  const method =
    reduction === 'layout'
      ? 'without merging states that differ only in that respect'
      : 'without symmetry'
  const verification = runSearch(scenario, { ...options, reductions })
  return { repeated: `${reason}, so the search was repeated ${method}`, ...verification }
}

/**
 * Replays the counterexamples in the simulator before the verdict is accepted.
 * @throws UsageError if one does not replay, even without the reductions that could be the cause.
 */
function confirmCounterexamples(
  verification: Verification,
  scenario: Scenario,
  options: SearchOptions,
): Verification {
  const unconfirmed = verification.violations.find((violation) => !isConfirmed(scenario, violation))
  if (unconfirmed === undefined) return verification
  const { property, message, depth } = unconfirmed
  if (options.reductions?.layout !== false) {
    const reason = `the counterexample to '${property}' depended on the order of keys or on shared objects`
    return repeatWithout({ reduction: 'layout', reason }, scenario, options)
  }
  throw new UsageError(
    `Expected the counterexample to '${property}' of '${scenario.title}' (${message}, after ${depth} steps) to replay in the simulator, but the same steps have another result there; handlers and properties must depend only on their arguments, and not on module variables, the identity of objects in messages, or the numbers from ctx.invoke, which verify counts per node.`,
  )
}

/**
 * Attaches the watchdog's progress counters (`vitals`), and returns an adapter for the `visit`
 * callback.
 */
function attachObservers(
  system: TransitionSystem,
  { visit, vitals }: VerifyOptions,
): Shard['visit'] {
  system.local.runner.progressCounters = vitals ?? eventCounters
  return visit === undefined ? null : (vector) => visit(decodeState(system, vector))
}

/** Signals progress to the watchdog thread. `vitals` holds `[work done, running node or -1]`. */
function signalProgress({ vitals }: VerifyOptions): void {
  const counters = vitals ?? eventCounters
  if (counters === null) return
  counters[0]!++
  counters[1] = -1
}

/** Reports progress and polls `stop`. */
function poll(options: VerifyOptions, current: VerifyProgress): 'time' | 'stopped' | null {
  const { progress, stop } = options
  signalProgress(options)
  progress?.(current)
  return stop?.() ?? null
}
