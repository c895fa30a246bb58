import { UsageError } from '../kernel/errors.ts'
import { planOf } from '../simulation/plan.ts'
import type { Scenario } from '../simulation/scenario.ts'
import { Audit, type Unsound } from './audit/audit.ts'
import { assumptions, type Gap } from './audit/gaps.ts'
import { counterexample, isConfirmed } from './counterexample.ts'
import { endlessRuns } from './liveness/endless-runs.ts'
import type { OrderName } from './order/order-names.ts'
import { orderOf } from './order/orders.ts'
import type { VerifyProgress } from './progress.ts'
import { requireBounds, requireSearchable } from './requirements.ts'
import { Search } from './search.ts'
import { Levels } from './shards/levels.ts'
import { Shard } from './shards/shard.ts'
import type { SearchReductions, TransitionSystem } from './states/transition-system.ts'
import { type Verification, verificationOf } from './verification.ts'
import { checkVerifyOptions, type VerifyOptions } from './verify-options.ts'
import { visitedState } from './visited-state.ts'
import { witnessOf } from './witness.ts'

interface SearchOptions extends VerifyOptions {
  readonly reductions?: SearchReductions
}

/** How many states are expanded between two looks at the outside. */
const pace = 256
const usualWalks = 1_000

/** How many states a search may visit to close the gaps of an audit. */
const exactStatesMax = 10_000

/**
 * Looks at everything that can happen in a scenario within its `verify` bounds: every order of deliveries, timeouts,
 * losses, duplications, crashes and restarts. Its handlers run as in simulations, once for each pair of a node's state
 * and an input. What must come to hold (`eventually`) is asked of every run in which all that stays possible, but for
 * failures, happens some time.
 * @throws UsageError for a scenario without bounds, or with what can't be searched, saying what to do instead.
 */
export function verify(scenario: Scenario, options: VerifyOptions = {}): Verification {
  checkVerifyOptions(options, scenario)
  return runSearch(scenario, options)
}

/** `verify` without the validation of its options, so that internal reductions can be turned off. */
export function runSearch(scenario: Scenario, options: SearchOptions): Verification {
  const { order = 'breadth' } = options
  return isByLevels(order, scenario)
    ? verifyByLevels(scenario, options)
    : verifyInOrder(order, scenario, options)
}

/** Whether something must come to hold some time: to see that, a search has to know all states and steps at once. */
export function mustComeToHold({ holds, violates }: Scenario): boolean {
  return [...holds, ...violates].some(({ type }) => type === 'eventually')
}

/** Whether a search in an order goes depth by depth, which many workers can share. */
export function isByLevels(order: OrderName, scenario: Scenario): boolean {
  return order === 'breadth' && !mustComeToHold(scenario)
}

function verifyByLevels(scenario: Scenario, options: SearchOptions): Verification {
  const { levels, shard, conclude } = searchOf(scenario, options)
  shard.begin()
  const course = levels.rounds()
  for (let next = course.next(); !next.done; ) {
    const reply = shard.obey(next.value[0]!)
    const reason = look(options, levels.progress)
    if (reason !== null) levels.stop(reason)
    next = course.next([reply])
  }
  return conclude()
}

/** One shard of a search in breadth, and the course of them all. */
export interface ShardedSearch {
  readonly shard: Shard
  readonly levels: Levels
  /** What the whole comes to, once it is over. */
  conclude(): Verification
}

/**
 * A shard that has neither begun a search nor joined one.
 * @throws UsageError for a scenario without bounds, or with what can't be searched, or not in shards, saying what to do
 * instead.
 */
export function searchOf(given: Scenario, options: SearchOptions): ShardedSearch {
  if (mustComeToHold(given))
    throw new UsageError(
      `Expected a search in one piece where something must come to hold some time, but that of '${given.title}' is to be shared out; let one worker do it.`,
    )
  const { scenario, bounds, seed, operations } = questionOf(given, options)
  const shard = new Shard(scenario, bounds, operations, options.reductions)
  const levels = new Levels(bounds, new Set(scenario.violates.map(({ name }) => name)), shard)
  shard.visit = watch(shard.system, options)
  const conclude = () => {
    if (levels.unsound !== null) return repeatWithout(levels.unsound, scenario, options)
    const violations = levels
      .findings()
      .map((finding) => counterexample(scenario, shard.judged, finding, finding.states, seed, operations))
    const witnesses = levels.reached.map(({ property, states }) =>
      witnessOf(scenario, shard.judged, property, states, seed, operations),
    )
    const verification = verificationOf(scenario, levels, shard.reductions, violations, witnesses, seed)
    return closeGaps(confirm(verification, scenario, options), levels.gaps, scenario, options)
  }
  return { levels, shard, conclude }
}

function verifyInOrder(order: OrderName, given: Scenario, options: SearchOptions): Verification {
  const { walks = usualWalks, reductions = {} } = options
  const { scenario, bounds, seed, operations } = questionOf(given, options)
  const search = new Search(scenario, bounds, operations, reductions, (self) =>
    orderOf(order, self, bounds.depth, { seed, count: walks }),
  )
  search.visit = watch(search.system, options)
  search.begin()
  while (!search.over) {
    search.advance(pace)
    const reason = look(options, search.progress)
    if (reason !== null) search.stop(reason)
  }
  const audit = new Audit(search.judged)
  const unsound = audit.run()
  if (unsound !== null) return repeatWithout(unsound, scenario, options)
  const violations = search.violations.map((finding) =>
    counterexample(scenario, search.judged, finding, search.statesTo(finding), seed, operations),
  )
  const { endless, unsettled } = endlessRuns(scenario, search, seed, operations, () => beat(options))
  const witnesses = search.reached.map((finding) =>
    witnessOf(scenario, search.judged, finding.property, search.statesTo(finding), seed, operations),
  )
  const verification = verificationOf(
    scenario,
    search,
    search.judged.reductions,
    [...violations, ...endless],
    witnesses,
    seed,
    unsettled,
  )
  return closeGaps(confirm(verification, scenario, options), new Set(audit.gaps), scenario, options)
}

/**
 * Lets `verified` stand unqualified only if nothing was left out. Where the audit was incomplete, a
 * search that merges no layouts decides, if it is small; otherwise the result lists its assumptions.
 */
function closeGaps(
  verification: Verification,
  gaps: ReadonlySet<Gap>,
  scenario: Scenario,
  { visit: _visit, progress: _progress, ...options }: SearchOptions,
): Verification {
  if (verification.verdict !== 'verified') return verification
  let open = [...gaps].sort()
  if ((gaps.has('layouts') || gaps.has('resumed')) && verification.states < exactStatesMax) {
    const reason = 'not every order of keys could be audited'
    const bounds = { ...options.bounds, states: exactStatesMax }
    const exact = repeatWithout({ reduction: 'layout', reason }, scenario, { ...options, bounds })
    if (exact.verdict === 'violated' || exact.verdict === 'shown') return exact
    if (exact.verdict === 'verified') open = open.filter((gap) => gap === 'loopback')
  }
  return open.length === 0
    ? verification
    : { ...verification, assumptions: open.map((gap) => assumptions[gap]) }
}

/** Searches again, in one thread, without a reduction that is not valid for the scenario. */
function repeatWithout(
  { reduction, reason }: Unsound,
  scenario: Scenario,
  options: SearchOptions,
): Verification {
  const reductions = { ...options.reductions, [reduction]: false }
  const how = reduction === 'layout' ? 'keeping apart states that differ only in that' : 'without symmetry'
  const verification = runSearch(scenario, { ...options, reductions })
  return { repeated: `${reason}, so the search was repeated ${how}`, ...verification }
}

/**
 * Lets a verdict stand only if the simulator confirms its counterexamples.
 * @throws UsageError if it does not, even without the reductions that could be the cause.
 */
function confirm(verification: Verification, scenario: Scenario, options: SearchOptions): Verification {
  const doubtful = verification.violations.find((violation) => !isConfirmed(scenario, violation))
  if (doubtful === undefined) return verification
  const { property, message, depth } = doubtful
  if (options.reductions?.layout !== false) {
    const reason = `the counterexample to '${property}' depended on the order of keys or on shared objects`
    return repeatWithout({ reduction: 'layout', reason }, scenario, options)
  }
  throw new UsageError(
    `Expected the counterexample to '${property}' of '${scenario.title}' (${message}, after ${depth} steps) to replay in the simulator, but the same steps have another result there; handlers and properties must depend only on their arguments, and not on module variables or on the identity of objects in messages.`,
  )
}

/** What is asked; the scenario has the bounds that are searched. */
function questionOf(scenario: Scenario, options: VerifyOptions) {
  const bounds = { ...requireBounds(scenario), ...options.bounds }
  requireSearchable(scenario, bounds)
  const { seed, operations } = planOf({ ...scenario, swarm: {} }, options.seed ?? 1)
  return { scenario: { ...scenario, verify: bounds }, bounds, seed, operations }
}

/** Lets others see every state, and which node runs. */
function watch(system: TransitionSystem, { visit, vitals }: VerifyOptions): Shard['visit'] {
  system.local.runner.vitals = vitals ?? null
  return visit === undefined ? null : (vector) => visit(visitedState(system, vector))
}

/** Lets the outside see that the search goes on. */
function beat({ vitals }: { readonly vitals?: Int32Array | undefined }): void {
  if (vitals === undefined) return
  vitals[0]!++
  vitals[1] = -1
}

/** Tells the outside how far the search is, and asks whether to stop. */
function look({ vitals, progress, stop }: VerifyOptions, now: VerifyProgress): 'time' | 'stopped' | null {
  beat({ vitals })
  progress?.(now)
  return stop?.() ?? null
}
