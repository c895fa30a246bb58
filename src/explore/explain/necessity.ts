import type { Plan } from '../../simulation/scenario/plan.ts'
import type { Scenario } from '../../simulation/scenario/scenario.ts'
import type { TraceEvent } from '../../trace/journal.ts'
import { applyWhatIf } from '../replay/what-if.ts'
import type { TrialRunner } from '../shrink/trial-runner.ts'
import { ReplayedTimers } from './replayed-timers.ts'
import { listScriptEntries, type ScriptEntries } from './script.ts'

/** Which entries of a plan (its faults, operations and fixed delays) a failure needs. */
export interface Necessity {
  /** Names such as `fault#2`. */
  readonly necessary: ReadonlySet<string>
  /** Whether there was time to test every entry other than operations. */
  readonly isComplete: boolean
}

/**
 * Finds the plan's entries (such as `fault#2`) without which the property holds, by removing each
 * in turn and rerunning. A removal may hide the failure merely by shifting random timers, so a
 * passing run is repeated with the timers firing at their original times where possible.
 */
export function findNecessaryEntries(
  scenario: Scenario,
  plan: Plan,
  events: readonly TraceEvent[],
  trials: TrialRunner,
  stop: () => boolean,
): Necessity {
  const entries = listScriptEntries(plan)
  const names = (Object.keys(entries) as (keyof ScriptEntries)[]).flatMap((kind) =>
    entries[kind].map((_, index) => `${kind}#${index + 1}`),
  )
  const isOperation = (name: string) => Number(name.startsWith('operation'))
  const necessary = new Set<string>()
  let isComplete = true
  // The failing run sets the event limit of the others, any of which may be a livelock.
  if (names.length > 0 && !stop()) trials.fails(plan)
  // Operations come last, because they matter least if time runs out.
  for (const name of names.toSorted((a, b) => isOperation(a) - isOperation(b))) {
    if (stop()) {
      isComplete = name.startsWith('operation')
      break
    }
    const reducedPlan = applyWhatIf(scenario, plan, { without: [name], inject: [] })
    if (trials.fails(reducedPlan)) continue
    if (trials.run(reducedPlan, { timers: new ReplayedTimers(events) }) === null)
      necessary.add(name)
  }
  return { necessary: new Set(names.filter((name) => necessary.has(name))), isComplete }
}
