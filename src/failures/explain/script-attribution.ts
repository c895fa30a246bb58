import { appendTo } from '../../simulator/data/collections.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { fsyncTimer } from '../../simulator/simulation/scenario/timer-pins.ts'
import type { SentMessage } from '../../simulator/simulation/transport/pinned-network.ts'
import type { TraceEvent } from '../../simulator/trace/journal.ts'
import { listScriptEntries } from '../plans/script.ts'
import { type EffectRecorder, getMessage } from './effect-recorder.ts'

/**
 * Maps event indexes to the entries of the plan (the run's inputs) that caused or delayed them,
 * such as `fault#2`, `pin#1` (a message with a fixed arrival time) or `timer#1`. A message that is
 * still in flight at the end, or a timer that never fires, is attributed to the event that sent or
 * set it.
 */
export function attributeScriptEntries(
  scenario: Scenario,
  plan: Plan,
  events: readonly TraceEvent[],
  sent: readonly SentMessage[],
  effects: EffectRecorder,
): ReadonlyMap<number, readonly string[]> {
  const { fault, condition, pin, timer } = listScriptEntries(plan)
  const entries = new Map<number, string[]>()
  const attribute = (index: number | undefined, name: string) => {
    if (index !== undefined) appendTo(entries, index, name)
  }

  const unmatched = events.filter(({ kind }) => kind === 'fault')
  const takeFaultEvent = (matches: (event: TraceEvent) => boolean) => {
    const position = unmatched.findIndex(matches)
    return position < 0 ? undefined : unmatched.splice(position, 1)[0]!.index
  }
  for (const [position, entry] of fault.entries())
    attribute(
      takeFaultEvent(
        ({ at, detail }) =>
          (at === entry.at || entry.fault.type === 'call') && detail === entry.fault,
      ),
      `fault#${position + 1}`,
    )
  for (const [position, index] of condition.entries()) {
    const source = scenario.faults[index]!
    attribute(
      takeFaultEvent(({ detail }) => 'when' in source && source.fault === detail),
      `condition#${position + 1}`,
    )
  }

  // A pin selects the `nth` message of a link, or of the connection named by `over`. With `fails`,
  // it fixes when that connection's failure is detected instead.
  for (const [position, { from, to, nth, over, fails }] of pin.entries()) {
    const name = `pin#${position + 1}`
    const isSameLink = (other: SentMessage) =>
      other.from === from && other.to === to && other.over === over
    const pinned = sent.find((other) => isSameLink(other) && other.nth === nth && !fails)
    const send = pinned && effects.findSend(pinned.message, from, to)
    if (send !== undefined) {
      send.pin = name
      send.recipient = to
    }
    const outcomes = events.filter(
      (event) =>
        event.node === to &&
        event.peer === from &&
        event.kind !== 'duplicate' &&
        pinned !== undefined &&
        getMessage(event) === pinned.message,
    )
    for (const { index } of outcomes) attribute(index, name)
    if (outcomes.length > 0) continue
    // A connection's own segments and failures carry no message. They show in what arrives next.
    const since = pinned?.at ?? sent.findLast(isSameLink)?.at ?? 0
    const substitute =
      send?.step ??
      events.find(({ node, peer, at }) => node === to && peer === from && at >= since)?.index ??
      events.findLast(({ node, at }) => node === from && at <= since)?.index
    attribute(substitute, name)
  }

  for (const [position, { node, timer: name, key = '', nth }] of timer.entries()) {
    const setting = effects.listTimerSettings(node, name, key)[nth - 1]
    const completion =
      name === fsyncTimer
        ? events.find(({ kind, cause }) => kind === 'synced' && cause === setting?.step)?.index
        : setting?.firedIn
    attribute(completion ?? setting?.step, `timer#${position + 1}`)
  }
  return entries
}
