import type { Plan } from '../../simulation/scenario/plan.ts'
import type { Scenario } from '../../simulation/scenario/scenario.ts'
import { type Pin, type SentMessage, toPin } from '../../simulation/transport/pinned-network.ts'
import type { TraceEvent } from '../../trace/journal.ts'
import { applyWhatIf } from '../replay/what-if.ts'
import type { TrialRunner } from '../shrink/trial-runner.ts'
import { ReplayedTimers } from './replayed-timers.ts'
import { listScriptEntries, type ScriptEntries } from './script.ts'

/**
 * Finds the messages without which the property holds, by dropping each delivered message in turn
 * and rerunning. Returns `undefined` if stopped early, or if the network is random, where one drop
 * would shift the draws for other messages.
 */
export function findNecessaryMessages(
  plan: Plan,
  sent: readonly SentMessage[],
  trials: TrialRunner,
  stop: () => boolean,
): ReadonlySet<SentMessage> | undefined {
  const { network } = plan
  if (!network) return undefined
  const necessary = new Set<SentMessage>()
  for (const message of sent) {
    if (message.arrivals.length === 0) continue
    if (stop()) return undefined
    const dropped: Pin = { ...toPin(message), arrivals: [] }
    const pins = [...network.pins.filter((pin) => !isSameMessage(pin, dropped)), dropped]
    if (!trials.fails({ ...plan, network: { ...network, pins } })) necessary.add(message)
  }
  return necessary
}

/**
 * Finds the script entries (such as `fault#2`) without which the property holds, by removing each
 * in turn and rerunning. A removal may hide the failure merely by shifting random timers, so a
 * passing run is repeated with the timers firing at their original times where possible.
 */
export function findNecessaryEntries(
  scenario: Scenario,
  plan: Plan,
  events: readonly TraceEvent[],
  trials: TrialRunner,
  stop: () => boolean,
): ReadonlySet<string> {
  const entries = listScriptEntries(plan)
  const names = (Object.keys(entries) as (keyof ScriptEntries)[]).flatMap((kind) =>
    entries[kind].map((_, index) => `${kind}#${index + 1}`),
  )
  const necessary = new Set<string>()
  for (const name of names) {
    if (stop()) break
    const reducedPlan = applyWhatIf(scenario, plan, { without: [name], inject: [] })
    if (trials.fails(reducedPlan)) continue
    if (trials.run(reducedPlan, { timers: new ReplayedTimers(events) }) === null)
      necessary.add(name)
  }
  return necessary
}

/**
 * Whether two pins (fixed arrival times) refer to the same message. `over` names its connection.
 */
function isSameMessage(a: Pin, b: Pin): boolean {
  return a.from === b.from && a.to === b.to && a.nth === b.nth && a.over === b.over
}
