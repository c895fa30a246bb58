import type { Plan } from '../../simulation/scenario/plan.ts'
import type { Scenario } from '../../simulation/scenario/scenario.ts'
import type { SentMessage } from '../../simulation/transport/pinned-network.ts'
import type { TraceEvent } from '../../trace/journal.ts'
import { listScriptEntries } from './script.ts'

/**
 * Returns a function that maps an event to the plan entry that caused it, such as `fault#2` or
 * `pin#1` (a message with a fixed arrival time), or to `null`.
 */
export function createScriptAttributor(
  scenario: Scenario,
  plan: Plan,
  sent: readonly SentMessage[],
): (event: TraceEvent) => string | null {
  const { fault, condition, pin } = listScriptEntries(plan)
  const pinNamesByPosition = new Map(
    pin.map(({ from, to, nth }, index) => [`${from}>${to}#${nth}`, `pin#${index + 1}`]),
  )
  const pinNamesByMessage = new Map<unknown, Map<string, string>>()
  for (const { from, to, nth, message } of pinNamesByPosition.size === 0 ? [] : sent) {
    const name = pinNamesByPosition.get(`${from}>${to}#${nth}`)
    if (name === undefined) continue
    const namesByLink = pinNamesByMessage.get(message) ?? new Map()
    pinNamesByMessage.set(message, namesByLink.set(`${from}>${to}`, name))
  }
  return ({ kind, at, node, peer, detail }) => {
    if (kind === 'fault') {
      const timedIndex = fault.findIndex((entry) => entry.at === at && entry.fault === detail)
      if (timedIndex >= 0) return `fault#${timedIndex + 1}`
      const conditionIndex = condition.findIndex((index) => {
        const source = scenario.faults[index]!
        return 'when' in source && source.fault === detail
      })
      return conditionIndex >= 0 ? `condition#${conditionIndex + 1}` : null
    }
    const message = kind === 'lost' ? (detail as { message: unknown }).message : detail
    return pinNamesByMessage.get(message)?.get(`${peer}>${node}`) ?? null
  }
}
