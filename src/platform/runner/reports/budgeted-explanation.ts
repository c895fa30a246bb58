// Shrinks and explains a failure within a budget. The default budget is an amount of work, counted
// in runs and events, so a busy machine takes longer and gives the same counterexample.

import { performance } from 'node:perf_hooks'
import { explainWithShortLoops } from '../../../failures/explain/endless-loops.ts'
import type { ExplainOptions, Explanation } from '../../../failures/explain/explain.ts'
import { findOtherFailures } from '../../../failures/shrink/other-failures.ts'
import { listPrograms } from '../../../search/fault-model/fault-templates.ts'
import { runOverheads } from '../../../search/runs/run-costs.ts'
import { eventCounters, withEventCounters } from '../../../simulator/kernel/activity.ts'
import { prepareReport } from '../../../simulator/kernel/report-runs.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import { countMadeUpRuns, withMadeUpRuns } from '../../../simulator/simulation/made-up-runs.ts'
import { getEventCost } from '../../../simulator/simulation/scenario/event-cost.ts'
import type { Plan } from '../../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { type CredentialFilter, commandFilter } from '../../credentials/credential-filter.ts'
import { runMuted } from '../debugger/muting.ts'
import { createSourceLocator, type SourceLocator } from '../loader/function-locations.ts'
import { readSourceLine } from '../loader/source-locations.ts'
import { watchdogLayout } from '../threads/watchdog.ts'

export interface BudgetOptions
  extends Pick<
    ExplainOptions,
    'progress' | 'cache' | 'mustNotLengthen' | 'isShrunk' | 'annotatePlan'
  > {
  /** A limit in µs of real time, for shrinking and analysis together, instead of the default. */
  readonly budget?: Micros | undefined
  /**
   * Plans with the same failure, one of which may shrink further. If it is empty, some are searched
   * for. Without it, the given plan itself is explained.
   */
  readonly others?: readonly Plan[] | undefined
  /** Ends shrinking, but not the analysis that follows. */
  readonly isInterrupted?: () => boolean
  /** The made-up runs that have stalled in earlier attempts, in order. */
  readonly endlessRuns?: readonly number[] | undefined
  /** Ends all searches, for a caller that interrupts endless runs itself. */
  readonly hasTooManyLoops?: () => boolean
  /** Called between the runs of all phases. */
  readonly onStep?: (isAnalysing: boolean) => void
  /** Learns the failure's credentials. The default is that of the command line. */
  readonly filter?: CredentialFilter
}

interface Phase {
  /** The fraction of a time limit at which it ends. */
  readonly endsAt: number
  /** Its default budget, in events of plain handlers. */
  readonly work: number
  /** So many runs are allowed even if they are long, up to `overdraft` times the work. */
  readonly runsMin: number
}

const shrinking: Phase = { endsAt: 0.6, work: 4_000_000, runsMin: 300 }
/** Cutting periods out of a run, and shrinking the result. */
const cutting: Phase = { endsAt: 0.4, work: 8_000_000, runsMin: 300 }
/** The minimizer of steps limits its own work. */
const steering: Phase = { endsAt: 0.75, work: Infinity, runsMin: 0 }
const analysis: Phase = { endsAt: 0.85, work: 2_000_000, runsMin: 60 }
/** The slicer limits its own work too. */
const slicing: Phase = { ...steering, endsAt: analysis.endsAt }
/** Each costs the watchdog's timeout, so all searches end at the last of so many. */
export const endlessRunsMax = 3
const overdraft = 10
/** How much more a run costs if its nodes are Node.js programs or async code. */
const programWeight = 5

/** Unaffected by fake timers that a test installs later. */
const readClockMs = performance.now.bind(performance)

export function explainWithinBudget(
  scenario: Scenario,
  plan: Plan,
  property: string,
  options: BudgetOptions,
): Explanation {
  const { budget, others, progress, cache } = options
  const { filter = commandFilter, endlessRuns = [] } = options
  const lastRun = endlessRuns[endlessRunsMax - 1] ?? Infinity
  const startedAt = readClockMs()
  // Each run leaves its number of events there.
  const counters = eventCounters ?? new Int32Array(2)
  const createLimit = (phase: Phase) => {
    if (budget !== undefined)
      return () => 1_000 * (readClockMs() - startedAt) >= phase.endsAt * budget
    const isOver = createDefaultLimit(scenario, phase)
    return () => isOver(Atomics.exchange(counters, watchdogLayout.eventsOffset, 0))
  }
  const createStop = (phase: Phase, isAnalysing: boolean) => {
    const isOver = createLimit(phase)
    return () => {
      options.onStep?.(isAnalysing)
      if (countMadeUpRuns() >= lastRun || options.hasTooManyLoops?.()) return true
      return isOver() || (!isAnalysing && options.isInterrupted?.() === true)
    }
  }
  let locator: SourceLocator | undefined
  try {
    const explain = () =>
      explainWithShortLoops(scenario, plan, property, {
        cache,
        mustNotLengthen: options.mustNotLengthen,
        isShrunk: options.isShrunk,
        sourceOf: (handler, depth) => {
          locator ??= createSourceLocator()
          return locator.locate(handler, depth)
        },
        readLine: readSourceLine,
        stop: createStop(shrinking, false),
        stopCutting: createStop(cutting, false),
        stopSteering: createStop(steering, false),
        stopAnalysis: createStop(analysis, true),
        stopSlicing: createStop(slicing, true),
        ...(progress && { progress }),
        ...(options.annotatePlan && { annotatePlan: options.annotatePlan }),
        ...(others && {
          others: (stop) =>
            others.length > 0 ? others : findOtherFailures(scenario, plan, property, { stop }),
        }),
      })
    const explanation = prepareReport(() =>
      filter.collect(() =>
        runMuted(() => withMadeUpRuns(endlessRuns, () => withEventCounters(counters, explain))),
      ),
    )
    const values = explanation.brief.values.map((word) => filter.hideWord(word))
    return { ...explanation, brief: { ...explanation.brief, values } }
  } finally {
    locator?.close()
  }
}

/** Returns a function that is given the events of each run, and says whether the work is spent. */
export function createDefaultLimit(
  scenario: Scenario,
  { work, runsMin } = shrinking,
): (events: number) => boolean {
  const weight = Math.max(
    getEventCost(scenario),
    listPrograms(scenario).length > 0 ? programWeight : 1,
  )
  let runs = 0
  let spent = 0
  return (events: number): boolean => {
    if (events > 0) {
      runs++
      spent += weight * (runOverheads.trial + events)
    }
    return spent >= (runs < runsMin ? overdraft : 1) * work
  }
}
