// A test that checks before its system has recovered fails just like one that has found a lost
// update. One more run, in which the test waits longer, tells the two apart.

import type { Explanation } from '../../../failures/explain/explain.ts'
import { type RunState, testNodeName } from '../../../real-code/inline/run/run-state.ts'
import { formatTime, minutes } from '../../../simulator/kernel/time.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { selectVariant } from '../../../simulator/simulation/scenario/swarm.ts'
import { Simulation } from '../../../simulator/simulation/simulation.ts'
import type { InlineScenario } from '../inline-scenario.ts'

/** Long enough for the usual leases and for the detection of stalled jobs. */
const extension = minutes(2)
/** A system that is busy all that time is not followed to the end. */
const eventsMax = 100_000

/**
 * Says whether the test passes if the wait that timed out, or else `sim.endFaults`, is longer.
 * @param failed The state of the explained run.
 */
export function describeLongerWait(
  inline: InlineScenario,
  scenario: Scenario,
  { plan: { until: _end, ...plan }, violation }: Explanation,
  failed: RunState,
): string[] {
  if (failed.failure === null || violation.node !== testNodeName) return []
  const expired = failed.expiredWaits.get(failed.failure.error)
  const wait = expired?.position ?? 'endFaults'
  if (wait === 'endFaults' && !failed.hasEndedFaults) return []
  const change = `${expired ? `this ${expired.name}` : 'sim.endFaults()'} waits ${formatTime(extension)} longer`
  const runLonger = () => {
    const variant = selectVariant(scenario, plan)
    const simulation = new Simulation({ ...variant, until: variant.until + extension }, { plan })
    simulation.steps(eventsMax)
    return simulation.finish().violations.length === 0
  }
  try {
    const settings = { longerWait: { wait, by: extension } } as const
    const [isPassing, { state }] = inline.captureRun(() =>
      inline.withRunSettings(settings, runLonger),
    )
    if (state.isFinished && isPassing)
      return [`The test passes if ${change}, so it may only check too early.`]
    const hasExpired = state.expiredWaits.get(state.failure?.error)?.position === wait
    return hasExpired ? [`It also times out if ${change}.`] : []
  } catch {
    // Code that only this run reaches may be refused, which must not hide the failure.
    return []
  }
}
