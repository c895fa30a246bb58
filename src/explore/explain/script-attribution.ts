import type { Plan } from '../../simulation/scenario/plan.ts'
import type { Scenario } from '../../simulation/scenario/scenario.ts'
import type { SentMessage } from '../../simulation/transport/pinned-network.ts'
import type { TraceEvent } from '../../trace/journal.ts'
import { listScriptEntries } from './script.ts'

/**
 * Returns a function that maps an event to the script entry that caused it, such as `fault#2` or
 * `pin#1`, or to `null`.
 */
export function createScriptAttributor(
  scenario: Scenario,
  plan: Plan,
  sent: readonly SentMessage[],
): (event: TraceEvent) => string | null {
  const { fault, condition, pin } = listScriptEntries(plan)
  const links = new Map(
    pin.map(({ from, to, nth }, index) => [`${from}>${to}#${nth}`, `pin#${index + 1}`]),
  )
  const pinned = new Map<unknown, Map<string, string>>()
  for (const { from, to, nth, message } of links.size === 0 ? [] : sent) {
    const name = links.get(`${from}>${to}#${nth}`)
    if (name === undefined) continue
    const namesByLink = pinned.get(message) ?? new Map()
    pinned.set(message, namesByLink.set(`${from}>${to}`, name))
  }
  return ({ kind, at, node, peer, detail }) => {
    if (kind === 'fault') {
      const timed = fault.findIndex((entry) => entry.at === at && entry.fault === detail)
      if (timed >= 0) return `fault#${timed + 1}`
      const armed = condition.findIndex((index) => {
        const source = scenario.faults[index]!
        return 'when' in source && source.fault === detail
      })
      return armed >= 0 ? `condition#${armed + 1}` : null
    }
    const message = kind === 'lost' ? (detail as { message: unknown }).message : detail
    return pinned.get(message)?.get(`${peer}>${node}`) ?? null
  }
}
