import { sortBy, sumBy } from '../../simulator/data/collections.ts'
import { withEventCounters } from '../../simulator/kernel/activity.ts'
import * as is from '../../simulator/options/checks.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { selectVariant } from '../../simulator/simulation/scenario/swarm.ts'
import { recordSteps } from '../steps/record-steps.ts'
import { sliceSteps } from '../steps/slice.ts'
import { supportsSteps } from '../trials/silence.ts'
import { restrictToProperty } from '../trials/trial-runner.ts'
import { selectClearest } from './clearest-plan.ts'
import { shrinkWithShortDeadline } from './short-deadline.ts'
import {
  type SessionOptions,
  type ShrinkOptions,
  ShrinkSession,
  type Shrunk,
} from './shrink-session.ts'

export const shrinkOptionsSchema: is.Shape<ShrinkOptions> = {
  stop: is.callback(),
  stopCutting: is.callback(),
  stopSteering: is.callback(),
  mustNotLengthen: is.anything,
  isShrunk: is.anything,
  vitals: is.anything,
  cache: is.anything,
  progress: is.callback(),
  others: is.callback(),
}

/**
 * Minimizes a failing plan (the inputs of a run, as data). Removes faults, operations, nodes and
 * network randomness until no single removal keeps the property violated, then rounds the remaining
 * times within the ranges that the scenario declares. A thrown error keeps its type and its place
 * in the code. A large run of handler or generator nodes is also shortened, as far as the scenario
 * allows: periods are cut out, and messages that the failure does not need are lost or held back.
 * @throws UsageError if the plan does not violate the property.
 * @example
 * const run = simulate(lock, { seed: 7 })
 * const { plan, after } = shrink(lock, run.plan, run.violations[0].property)
 * console.log(`${after.faults} faults remain`, plan.faults)
 */
export function shrink(
  scenario: Scenario,
  plan: Plan,
  property: string,
  options: ShrinkOptions = {},
): Shrunk {
  is.options<ShrinkOptions>(shrinkOptionsSchema)(options, 'shrink()')
  const { stop = () => false, stopSteering = stop } = options
  // Without a report, the slice stands for the steps that it would print.
  const countSteps = (result: Shrunk) => measureSlice(scenario, result, 0, options)
  return withEventCounters(options.vitals, () => {
    const results = listShrunkPlans(scenario, plan, property, options)
    return selectClearest(scenario, results, countSteps, stopSteering)
  })
}

/** Returns the results of each way of shrinking that was tried, with and without steering. */
export function listShrunkPlans(
  scenario: Scenario,
  plan: Plan,
  property: string,
  options: ShrinkOptions,
): Shrunk[] {
  const draft = shrinkWithShortDeadline(scenario, plan, property, options)
  // The draft has tried the shortcuts, each of which would now wait for the full deadline.
  const sessionOptions = { ...options, skipsShortcuts: draft !== null }
  return shrinkFully(scenario, draft?.plan ?? plan, property, sessionOptions).map((shrunk) =>
    draft?.plan === shrunk.from
      ? { ...shrunk, from: plan, before: draft.before, trials: draft.trials + shrunk.trials }
      : shrunk,
  )
}

function shrinkFully(
  scenario: Scenario,
  plan: Plan,
  property: string,
  options: SessionOptions,
): Shrunk[] {
  const sessions: ShrinkSession[] = []
  const createSession = (candidate: Plan) => {
    const session = new ShrinkSession(scenario, candidate, property, options)
    sessions.push(session)
    return session
  }
  const primary = createSession(plan)
  if (options.isShrunk) return primary.listResults()
  const countTrials = () => sumBy(sessions, ({ trialCount }) => trialCount)
  const fromOriginal = (shrunk: Shrunk) => ({ ...shrunk, from: plan, before: primary.originalSize })
  const withAllTrials = (shrunk: Shrunk) => ({ ...shrunk, trials: countTrials() })
  const calm = findCalmSession(primary)
  if (calm !== null) {
    if (calm !== primary) sessions.push(calm)
    calm.resume(calmRoundBudget)
    if (calm.faultCount <= fewFaultsMax) {
      calm.resume()
      // Cuts and steering would take most of the time, and add faults only to hide the groups' steps.
      return calm.listResults({ steers: false }).map(fromOriginal).map(withAllTrials)
    }
  }
  primary.resume(firstRoundBudget)

  const shrinkUncut = () => {
    const { others = () => [], stop = () => false } = options
    const rivals = primary.scriptLength <= shortPlanLength ? [] : others(stop).map(createSession)
    const same = rivals.filter(({ identity }) => identity === primary.identity)
    return selectBest([primary, ...same]).listResults()
  }
  const cutOnce = (session: ShrinkSession) => {
    const cut = session.cutTime()
    if (cut !== null) sessions.push(cut)
    cut?.resume(firstRoundBudget)
    return cut
  }
  // The first cut of a large run shows whether cutting is promising.
  const { events } = primary
  const unusedCuts = events.current > largeRunEvents ? [cutOnce(primary)] : []
  const afterCut = unusedCuts[0]?.events.current ?? 0
  // A cut plan is no rival of the others: those are ranked by their entries, and it has many pins.
  const shrinkCut = (): Shrunk[] => {
    let session = primary
    // With fewer faults and operations, further periods can go.
    for (let round = 0; round < cutRounds; round++) {
      const cut = unusedCuts.length > 0 ? unusedCuts.pop() : cutOnce(session)
      if (!cut) break
      session = cut
      if (session.events.current <= largeRunEvents) break
    }
    if (session === primary) return []
    session.resume()
    return session.listResults().map(fromOriginal)
  }

  const measure = (result: Shrunk, goal: number) => measureSlice(scenario, result, goal, options)
  const attempt = shrinkFirstWay({ ...events, afterCut }, shrinkUncut, shrinkCut)
  return addFallback(attempt, measure).map(withAllTrials)
}

/** Returns a session for an aimed run with this failure, if the run is large and removals stall. */
function findCalmSession(primary: ShrinkSession): ShrinkSession | null {
  const isLarge = () => primary.events.current > largeRunEvents
  // Its crashes fit only its own random delays, so it starts again with a constant latency.
  if (primary.isAimed && isLarge()) return primary.restartCalmly() ?? primary
  primary.resume(firstRoundBudget)
  return isLarge() && primary.faultCount > fewFaultsMax ? primary.restartCalmly() : null
}

/** Shrinking has stalled if a large run keeps more faults than this after the first round. */
const fewFaultsMax = 4
/** Periods are cut only out of a run with more events than this. */
const largeRunEvents = 250
/** How often cutting alternates with the other passes. */
const cutRounds = 3
/** A cut achieves little if it leaves a large run, with more than this fraction of the events. */
const remainingFractionMax = 0.5
/** The uncut plan is given up if its run is this many times longer than the result of cutting. */
const hopelessRatio = 15
/** A report has room for a slice of about this many steps: it omits most boots, and adds faults. */
const printableSteps = 90
/** A cut that achieved little is taken up again for a slice of up to this many steps. */
const nearlyPrintableSteps = 3 * printableSteps
/** A slice of this many steps is read at a glance, so a shorter one is not worth a second search. */
const shortSliceSteps = 30
/** The work for a slice that is only measured, in events. */
const sliceBudget = 100_000

/** The results of one way to shrink a failure, and the other way, if that is worth trying. */
interface Attempt {
  readonly first: Shrunk[]
  readonly fallback?: () => Shrunk[]
  /** The longest slice of `first` for which the fallback is skipped. */
  readonly lengthGoal?: number
  /** The longest one for which it is tried. */
  readonly lengthMax?: number
}

/** Shrinks in the more promising way. A run that was cut may still shrink less far than the original. */
export function shrinkFirstWay(
  events: ShrinkSession['events'] & { readonly afterCut: number },
  shrinkUncut: () => Shrunk[],
  shrinkCut: () => Shrunk[],
): Attempt {
  if (events.current <= largeRunEvents)
    return {
      first: shrinkUncut(),
      ...(events.original > largeRunEvents && { fallback: shrinkCut }),
    }
  if (events.afterCut > Math.max(largeRunEvents, remainingFractionMax * events.current))
    return { first: shrinkUncut(), fallback: shrinkCut, lengthMax: nearlyPrintableSteps }
  const cut = shrinkCut()
  if (cut.length === 0) return { first: shrinkUncut() }
  const isHopeless = events.current >= hopelessRatio * cut[0]!.run.events
  if (isHopeless) return { first: cut, fallback: shrinkCut }
  return { first: cut, fallback: shrinkUncut, lengthGoal: shortSliceSteps }
}

/** Also shrinks in the other way if the shortest run of the first is too long. */
export function addFallback(
  { first, fallback, lengthGoal = printableSteps, lengthMax = Infinity }: Attempt,
  measure: (result: Shrunk, lengthGoal: number) => number,
): Shrunk[] {
  const length = fallback ? measure(first[0]!, lengthGoal) : 0
  return length > lengthGoal && length <= lengthMax ? [...first, ...fallback!()] : first
}

/** Counts the steps that a report needs. Up to `lengthGoal`, the result is an upper bound. */
function measureSlice(
  declared: Scenario,
  { plan, property, run }: Shrunk,
  lengthGoal: number,
  { stop = () => false, stopSteering = stop }: ShrinkOptions,
): number {
  const scenario = restrictToProperty(selectVariant(declared, plan), property)
  if (run.events <= lengthGoal || !supportsSteps(scenario)) return run.events
  const recorded = recordSteps(scenario, plan)
  const limits = { budget: sliceBudget, lengthGoal, stop: stopSteering }
  const slice = recorded && sliceSteps(scenario, recorded, { ...limits, isPrinted: true })
  return slice?.length ?? run.events
}

/** If the plan shrinks to this many faults, operations and fixed delays, no other plans are tried. */
const shortPlanLength = 3

/** Each plan's shrinking budget in the first round, in events. */
const firstRoundBudget = 200_000
/** A calm plan that has many faults after this much work leaves the rest to the original. */
const calmRoundBudget = 4 * firstRoundBudget

/** Successive halving: each round doubles the budget and drops the worse half of the sessions. */
function selectBest(sessions: readonly ShrinkSession[]): ShrinkSession {
  let remaining = sessions
  for (let budget = firstRoundBudget; remaining.length > 1; budget *= 2) {
    for (const candidate of remaining) candidate.resume(budget)
    remaining = sortBy(remaining, ({ scriptLength }) => scriptLength).slice(
      0,
      remaining.length >> 1,
    )
  }
  const [best] = remaining as [ShrinkSession]
  best.resume()
  return best
}
