// Every rerun of a lab's test executes the student's whole protocol while the student waits, so a
// lab spends reruns only where they can shorten its feedback.

import { findHistoryEvidence } from '../../../failures/explain/history-evidence.ts'
import { shrink } from '../../../failures/shrink/shrink.ts'
import type { ShrinkOptions, Shrunk } from '../../../failures/shrink/shrink-session.ts'
import { ControlCheck } from '../../../failures/trials/control-check.ts'
import {
  createRecurrenceError,
  restrictToProperty,
  TrialRunner,
} from '../../../failures/trials/trial-runner.ts'
import { FaultModel } from '../../../search/fault-model/fault-model.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import type { Plan } from '../../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { selectVariant } from '../../../simulator/simulation/scenario/swarm.ts'
import type { Run } from '../../../simulator/simulation/simulation.ts'

const recording = { record: true, recordSent: true }

/**
 * Ends a run at its failure, and shrinks it only if its plan has faults or operations to remove.
 * Those of a scripted test are not in the plan.
 * @throws UsageError if the plan does not violate the property.
 */
export function shrinkLabRun(
  scenario: Scenario,
  original: Plan,
  property: string,
  options: ShrinkOptions,
): Pick<Shrunk, 'plan' | 'run'> {
  const variant = restrictToProperty(selectVariant(scenario, original), property)
  const trials = new TrialRunner(variant, property)
  const whole = trials.run(original, recording)
  if (whole === null) throw createRecurrenceError(property)
  const cut = (run: Run) => {
    const until = findConflictEnd(variant, run)
    if (until === null || until >= run.endedAt) return run
    return trials.run({ ...run.plan, until }, recording) ?? run
  }
  const run = cut(whole)
  const { plan } = run
  const entries = [plan.faults, plan.conditions, ...Object.values(plan.operations)].flat()
  if (entries.length > 0) return shrink(scenario, plan, property, options)
  const simplest = cut(tryFixedLatency(variant, run) ?? run)
  return { plan: simplest.plan, run: simplest }
}

/**
 * Returns a run that fails in the same way with a constant latency, if there is one. Its summary
 * needs one line for a broadcast, and no times of sending.
 */
function tryFixedLatency(
  scenario: Scenario,
  { plan, events, violations, sent = [] }: Run,
): Run | null {
  const violation = violations[0]!
  const faultModel = new FaultModel(scenario)
  // With another latency, a run may never settle.
  const eventLimit = 4 * events + 1_000
  const trials = new TrialRunner(scenario, violation, eventLimit)
  for (const latency of faultModel.links.listFixedLatencies(sent)) {
    const network = faultModel.links.createNetwork(latency)
    const control = new ControlCheck(scenario, plan, violation, { network, eventLimit })
    const run = trials.run({ ...plan, network }, { record: true })
    if (run !== null && control.hasSameWording(run.violations[0]!)) return run
  }
  return null
}

/**
 * Linearizability is checked at the end of a run. Returns a time just after the operations that
 * violate it, which shrinking would need many reruns to find; `null` for other failures.
 */
function findConflictEnd({ holds }: Scenario, { history }: Run): Micros | null {
  const { conflict, operations } = findHistoryEvidence(holds[0], history, '')
  if (conflict === undefined) return null
  return 1 + Math.max(...[...operations.keys()].map((index) => history[index]!.returnedAt ?? 0))
}
