// A loss that was added to shorten a run may do the same harm as a fault, or as another loss. The plan
// then fails without either, but not without both, and a report could name neither as needed. So one
// of them leaves the plan, even if its run gets a little longer.

import { formatPinKey } from '../../simulator/simulation/transport/pinned-network.ts'
import { applyWhatIf } from '../plans/what-if.ts'
import { findNecessaryEntries, type Necessity } from '../trials/necessity.ts'
import { TrialRunner } from '../trials/trial-runner.ts'
import type { RecordedSteps } from './record-steps.ts'
import type { ShortestRun } from './shortest-run.ts'

/** In events. */
const workMax = 600_000
/** The run may grow by this factor, and by this many steps. */
const growthMax = { factor: 1.5, steps: 20 }
/** A run that a report can print whole, even without a slice, stays so. */
const printedStepsMax = 90

/** Removes from the best plan the faults that others replace, and returns what it then needs. */
export function removeReplaceableEntries(
  best: ShortestRun,
  { stop }: { readonly stop: () => boolean },
): Necessity {
  const { scenario } = best.faultModel
  const trials = new TrialRunner(scenario, best.current.run.violations[0]!)
  const isSpent = () => trials.cost > workMax || stop()
  const { length } = best.current.steps
  const lengthMax = Math.min(
    growthMax.factor * length + growthMax.steps,
    length <= printedStepsMax ? printedStepsMax : Infinity,
  )
  const isShort = ({ steps }: RecordedSteps) => steps.length <= lengthMax
  const test = () => {
    removeUnusedPins(best)
    return findNecessaryEntries(scenario, best.current.plan, true, trials, isSpent)
  }
  let necessity = test()
  for (;;) {
    const tested = best.current
    const removed: string[] = []
    const idleFaults = necessity.unnecessary.filter((name) => !name.startsWith('pin'))
    for (const name of [...idleFaults, ...necessity.replaceable]) {
      const plan = applyWhatIf(scenario, tested.plan, { without: [...removed, name], inject: [] })
      if (!isSpent() && best.tryPlan(plan, isShort)) removed.push(name)
    }
    if (removed.length === 0) return necessity
    const next = test()
    if (next.isStopped) {
      best.current = tested
      return necessity
    }
    necessity = next
  }
}

/** After a removal, a link may no longer carry as many messages as its pins count. */
function removeUnusedPins(best: ShortestRun): void {
  const { plan, run } = best.current
  const network = plan.network!
  const sent = new Set(run.sent!.map(formatPinKey))
  const pins = network.pins.filter((pin) => sent.has(formatPinKey(pin)))
  if (pins.length < network.pins.length)
    best.tryPlan({ ...plan, network: { ...network, pins } }, () => true)
}
