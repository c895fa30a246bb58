// Reactions act on a run as it proceeds: fault triggers, which inject faults in response to events,
// and scripts, which play the peers of a node under test.

import type { FaultTrigger } from '../../faults/trigger.ts'
import { Random } from '../../kernel/random.ts'
import type { Plan } from '../scenario/plan.ts'
import type { Scenario } from '../scenario/scenario.ts'
import type { RunControls } from './run-controls.ts'
import { ScriptRunner } from './script-runner.ts'
import { TriggerRunner } from './trigger-runner.ts'

/** Whether a scenario has a fault trigger or a script. */
export function hasReactions({ faults }: Scenario): boolean {
  return faults.some((source) => 'trigger' in source || 'script' in source)
}

/** Whether a scenario has a fault trigger or a script that reads sent messages. */
export function reactsToSends({ faults }: Scenario): boolean {
  return faults.some(
    (source) => 'script' in source || (source as FaultTrigger).trigger?.onSend !== undefined,
  )
}

/**
 * Starts a scenario's script, and the fault triggers that the plan (the run's inputs) enables by
 * listing them in `conditions`.
 */
export function startReactions(
  { faults, nodes }: Scenario,
  plan: Plan,
  controls: RunControls,
): void {
  const { readers } = controls.feed
  for (const [index, source] of faults.entries())
    if ('script' in source) {
      // Throws if shrinking has removed a node: with fewer peers, the node under test would rightly
      // behave differently.
      for (const node of Object.keys(nodes)) controls.getInstance(node)
      readers.push(new ScriptRunner(source, controls))
    } else if ('trigger' in source && plan.conditions.includes(index))
      readers.push(new TriggerRunner(source, controls, new Random(`${plan.seed}/faults/${index}`)))
}
