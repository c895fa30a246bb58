// Estimates when a failure became inevitable. At a branch point, the run is continued with several
// other seeds ("futures") and the failures are counted. The search samples evenly spaced points,
// then bisects twice: for the point after which 90% of futures fail, and for the steepest rise.

import { formatAnnotatedEvent, truncateLine } from '../../../../failures/explain/event-text.ts'
import type { LiveScenario } from '../../../../failures/recording/live-scenario.ts'
import { sortBy } from '../../../../simulator/data/collections.ts'
import { formatTime, type Micros } from '../../../../simulator/kernel/time.ts'
import type { Plan } from '../../../../simulator/simulation/scenario/plan.ts'
import { listStateChanges } from '../../../../simulator/trace/state-changes.ts'
import { ConeRelation, computeCone } from '../cone.ts'
import type { ShownRun } from '../shown-run.ts'
import { createFuturePlan } from './future.ts'

/** The number of failing futures that branch off at one point of a run. */
export interface FailureSample {
  /** The last entry (index in the run's event log) before the futures branch off. */
  readonly entry: number
  /** In µs. */
  readonly at: Micros
  readonly failed: number
  /**
   * The seed of a future that passes. Set only on the last sample before the failure is inevitable.
   */
  readonly passingSeed?: string
}

export const futuresPerSample = 20
/** A failure counts as inevitable when this many futures fail (90%). */
const inevitableThreshold = 18
/**
 * A smaller difference between two samples is treated as noise. At a constant failure rate, a rise
 * of this size has a probability below 1%.
 */
const significantRise = 8
/** Evenly spaced samples taken before bisecting. */
const initialSamples = 16
/** Extra samples used to locate the steepest rise. */
const maxRefinements = 12

/**
 * Returns, for each plan (the inputs of a run), whether it violates the same property as the run.
 */
type PlanChecker = (plans: readonly Plan[]) => Promise<readonly boolean[]>

/** The entry of the first violation; −1 if there is none. */
export function findViolationEntry({ timeline }: ShownRun): number {
  return timeline.entryKinds.indexOf(timeline.kinds.indexOf('violation'))
}

/** Yields all samples so far, in time order, after each new sample. */
export async function* sampleFailureProbability(
  run: ShownRun,
  live: Pick<LiveScenario, 'plan' | 'scenario'>,
  checkPlans: PlanChecker,
): AsyncGenerator<readonly FailureSample[]> {
  const { times } = run.timeline
  const failedAt = times[findViolationEntry(run)] ?? 0
  // The last entry of each instant before the violation.
  const branchPoints = [...times.keys()].filter(
    (entry) => times[entry]! < failedAt && times[entry] !== times[entry + 1],
  )
  if (branchPoints.length === 0) return
  // A much later failure probably has a different cause.
  const until = 2 * failedAt
  const horizon = until < live.scenario.until ? { until } : {}
  const alternatives = Array.from({ length: futuresPerSample }, (_, index) =>
    live.plan(`future ${index + 1}`),
  )
  let samples: readonly FailureSample[] = []
  const sampleAt = async (entry: number) => {
    const at = times[entry]!
    const plans = alternatives.map((plan) => ({
      ...createFuturePlan(run.recording, at, plan),
      ...horizon,
    }))
    const failed = (await checkPlans(plans)).filter(Boolean).length
    samples = sortBy([...samples, { entry, at, failed }], (sample) => sample.entry)
    return samples
  }
  for (let index = 0; index < initialSamples; index++) {
    const entry =
      branchPoints[Math.round((index * (branchPoints.length - 1)) / (initialSamples - 1))]!
    if (entry !== samples.at(-1)?.entry) yield await sampleAt(entry)
  }
  yield* bisect(findTurningPoint, Infinity)
  yield* bisect(findSteepestRise, maxRefinements)
  const { before } = findTurningPoint(samples)
  if (before === null) return
  const failures = await checkPlans(
    alternatives.map((plan) => createFuturePlan(run.recording, before.at, plan)),
  )
  const passingSeed = alternatives[failures.indexOf(false)]?.seed
  if (passingSeed !== undefined)
    yield samples.map((candidate) =>
      candidate === before ? { ...candidate, passingSeed } : candidate,
    )

  /** Samples the middle of a transition until its ends are adjacent, at most `stepsMax` times. */
  async function* bisect(findTransition: typeof findTurningPoint, stepsMax: number) {
    for (let step = 0; step < stepsMax; step++) {
      const { before } = findTransition(samples)
      if (before === null) return
      const after = samples[samples.indexOf(before) + 1]
      const below = branchPoints.indexOf(before.entry)
      const above = after === undefined ? branchPoints.length : branchPoints.indexOf(after.entry)
      if (above - below < 2) return
      yield await sampleAt(branchPoints[(below + above) >> 1]!)
    }
  }
}

/** A change in the failure count between two consecutive samples. */
export interface Transition {
  /** `null` for the beginning of the run. */
  readonly before: FailureSample | null
  /** Failing futures after the transition; all of them once the violation has occurred. */
  readonly failed: number
}

/** The transition after which at least 90% of futures fail. */
export function findTurningPoint(samples: readonly FailureSample[]): Transition {
  const last = samples.findLastIndex(({ failed }) => failed < inevitableThreshold)
  return { before: samples[last] ?? null, failed: samples[last + 1]?.failed ?? futuresPerSample }
}

export function findSteepestRise(samples: readonly FailureSample[]): Transition {
  let steepest: Transition = { before: null, failed: samples[0]?.failed ?? futuresPerSample }
  let rise = 0
  for (const [index, before] of samples.entries()) {
    const failed = samples[index + 1]?.failed ?? futuresPerSample
    if (failed - before.failed <= rise) continue
    rise = failed - before.failed
    steepest = { before, failed }
  }
  return steepest
}

/** The first entry after `before`. */
export function getTransitionEntry({ before }: Transition): number {
  return before === null ? 0 : before.entry + 1
}

/** The steepest rise, if it is significant and lies within one instant; otherwise `null`. */
export function findDecisiveTransition(
  run: ShownRun,
  samples: readonly FailureSample[],
): Transition | null {
  const { times } = run.timeline
  const steepest = findSteepestRise(samples)
  const { before, failed } = steepest
  if (before === null || failed - before.failed < significantRise) return null
  const end = samples[samples.indexOf(before) + 1]?.at ?? times[findViolationEntry(run)]
  return times[before.entry + 1] === end ? steepest : null
}

/** Describes when the failure became inevitable and through which event, as far as samples show. */
export function describeTurningPoint(run: ShownRun, samples: readonly FailureSample[]): string {
  const { times } = run.timeline
  const turningPoint = findTurningPoint(samples)
  if (turningPoint.before === null)
    return `It was inevitable from the beginning: ${turningPoint.failed} of ${futuresPerSample} futures fail, whatever the seed.`
  const least = Math.min(...samples.map(({ failed }) => failed))
  if (turningPoint.failed - least < significantRise)
    return `No turning point stands out: at least ${least} of ${futuresPerSample} futures fail from every point sampled.`
  const from = times[getTransitionEntry(turningPoint)]!
  const isLast = from >= times[findViolationEntry(run)]!
  const when = isLast
    ? 'It was avoidable until the last event.'
    : `From ${formatTime(from)} on, ${turningPoint.failed} of ${futuresPerSample} futures fail.`
  const decisive = findDecisiveTransition(run, samples)
  if (decisive === null) return `${when} No single event stands out.`
  return `${when} Most decisive event: ${describeDecisiveEvent(run, getTransitionEntry(decisive))} (${decisive.before!.failed} of ${futuresPerSample} fail before it, ${decisive.failed} after it).`
}

/**
 * Describes the last event of an instant that is in the violation's causal past, with its state
 * changes.
 */
function describeDecisiveEvent(run: ShownRun, first: number): string {
  const { timeline, rewinder } = run
  const violation = findViolationEntry(run)
  const cone = computeCone(timeline, violation)
  let chosen = first
  for (
    let entry = first;
    timeline.times[entry] === timeline.times[first] && entry < violation;
    entry++
  )
    if (cone[entry] === ConeRelation.past && timeline.entryNodes[entry]! >= 0) chosen = entry
  const event = timeline.event(chosen)
  const node = timeline.entryNodes[chosen]!
  const step = timeline.entrySteps[chosen]!
  // The rewinder re-executes the run to recover node states.
  const stateAfter = (steps: number) => rewinder?.getSnapshots(steps)[node]?.state
  const changes =
    node < 0 || step === 0 ? [] : listStateChanges(stateAfter(step - 1), stateAfter(step))
  return truncateLine(
    formatAnnotatedEvent(
      { event, changes: changes.slice(0, 2), source: null, scriptEntry: null },
      40,
    ),
  )
}
