import { cloneGraph } from '../../data/clone.ts'
import type { AnyMessage } from '../../node/context.ts'
import type { Host } from '../../node/host.ts'
import type { InterceptedEvent, Interceptor } from '../../simulation/interceptor.ts'
import type { Plan } from '../../simulation/plan.ts'
import type { Scenario } from '../../simulation/scenario.ts'
import { Simulation } from '../../simulation/simulation.ts'
import type { Violation } from '../../simulation/violation.ts'
import type { TraceEvent } from '../../trace/journal.ts'
import { minimise } from '../shrink/minimise.ts'
import { Understudy } from './understudy.ts'

/** How many events may be handled to find those that are needed: some seconds' worth. */
const mostHandled = 300_000

/** As how many of them the start of a real program counts. */
const startOfProgram = 100

/**
 * The events from which a violation really follows, by their indexes: without what all others changed and sent, it comes
 * the same; without any of these, it does not. Random draws and timers stay as they were, so that no event is needed for
 * merely moving one.
 *
 * Where there was too much to try, more than are needed; `undefined` for what had to come to hold some time, as that fails
 * without any event, and for what does not come again when states are kept apart.
 * @param scenario judged by the violated property alone
 * @param vitals where another thread can see how far it is
 */
export function neededEvents(
  scenario: Scenario,
  plan: Plan,
  events: readonly TraceEvent[],
  violation: Violation,
  vitals?: Int32Array,
): ReadonlySet<number> | undefined {
  if (scenario.holds.some(({ type }) => type === 'eventually')) return undefined
  const candidates = voidable(scenario, events)
  const programs = Object.values(scenario.nodes).filter(({ definition }) => definition.isReal).length
  const understudy = new Understudy()
  let handled = 0
  const failsWith = (needed: readonly Voidable[], messages: 'trusted' | 'copied') => {
    const kept = new Set(needed.map(({ name }) => name))
    const isKept = (name: string) => kept.has(name)
    const { again, count } = violationWith(scenario, plan, violation.at, isKept, {
      messages,
      vitals,
      understudy,
    })
    handled += count + programs * startOfProgram
    // What a violation says may go on with who changed a message.
    return (
      again !== undefined &&
      again.node === violation.node &&
      again.at === violation.at &&
      violation.message.startsWith(again.message)
    )
  }
  if (!failsWith(candidates, 'copied')) return undefined
  const leastWith = (messages: 'trusted' | 'copied') =>
    minimise(
      candidates,
      (part) => failsWith(part, messages),
      () => handled > mostHandled,
    )
  // Sharing messages is faster, but only copies keep the nodes' states apart, so they decide.
  const found = leastWith('trusted')
  const needed = failsWith(found, 'copied') ? found : leastWith('copied')
  return new Set(needed.map(({ index }) => index))
}

/** An event that can be had without what comes of it. */
export interface Voidable {
  readonly index: number
  /** By which it is known when the plan is run again. */
  readonly name: string
}

/** The timeouts, the deliveries and the work of a run; not what makes a program go on, but what is sent to it, as that can get lost. */
export function voidable(scenario: Scenario, events: readonly TraceEvent[]): Voidable[] {
  const names = new EventNames()
  return events.flatMap(({ index, kind, node, peer, at, detail }) => {
    if (kind === 'deliver') {
      const name = deliveryName(node!, peer!, (detail as AnyMessage).type, at)
      return { index, name: names.next(name) }
    }
    if (kind === 'worked' && detail !== null)
      return { index, name: names.next(workName(node!, detail as AnyMessage, at)) }
    if (kind !== 'timeout' || scenario.nodes[node!]!.definition.run !== null) return []
    return { index, name: names.next(timeoutName(node!, String(detail), at)) }
  })
}

/** What is violated when nothing stays of events but those that are kept: neither what they change nor what they send. */
export function violationWith(
  scenario: Scenario,
  plan: Plan,
  until: number,
  isKept: (name: string) => boolean,
  {
    messages = 'trusted',
    vitals,
    understudy = new Understudy(),
  }: {
    readonly understudy?: Understudy
    readonly messages?: 'trusted' | 'copied'
    readonly vitals?: Int32Array | undefined
  } = {},
): { readonly again: Violation | undefined; readonly count: number } {
  const names = new EventNames()
  const voided = new WeakSet<AnyMessage>()
  let isVoid = false
  const interceptor: Interceptor = {
    handle(host, event, proceed) {
      const name = names.nextOf(host, event)
      const isProgram = host.program !== null
      const isDropped =
        event.type === 'deliver'
          ? voided.has(event.message) || !isKept(name!)
          : !isProgram && name !== null && !isKept(name)
      if (isDropped && isProgram) return
      // A voided handler runs all the same, so that it draws its random numbers and sets its timers.
      const isReal = host.spec.definition.isReal && (event.type === 'deliver' || event.type === 'timeout')
      const before = isDropped ? cloneGraph(host.state).copy : host.state
      isVoid = isDropped
      try {
        if (isReal) understudy.handle(host, name!, isDropped, proceed)
        else proceed()
      } finally {
        isVoid = false
        if (isDropped && !isReal) host.state = before
      }
    },
    send(from, to, type, original, call) {
      const message = messages === 'copied' ? cloneGraph(original).copy : original
      if (isVoid) voided.add(message)
      else voided.delete(message)
      understudy.hear([from, to, type, message, call])
      return message
    },
  }
  const options = { plan, until, messages: 'trusted', interceptor, ...(vitals && { vitals }) } as const
  const { violations, events } = new Simulation(scenario, options).run()
  understudy.finish()
  return { again: violations[0], count: events }
}

/** Tells events apart that have the same name, by counting them. */
class EventNames {
  private readonly counts = new Map<string, number>()

  next(name: string): string {
    const count = (this.counts.get(name) ?? 0) + 1
    this.counts.set(name, count)
    return `${name} #${count}`
  }

  /** The name of an event as it happens; `null` if it cannot be voided. */
  nextOf({ id, world: { now } }: Host, event: InterceptedEvent): string | null {
    switch (event.type) {
      case 'deliver':
        return this.next(deliveryName(id, event.from, event.name, now))
      case 'timeout':
        return this.next(timeoutName(id, event.name, now))
      case 'worked':
        return event.message && this.next(workName(id, event.message, now))
      case 'synced':
        return null
    }
  }
}

function deliveryName(node: string, peer: string, type: string, at: number): string {
  return `${node} ← ${peer} ${type} ${at}`
}

function workName(node: string, { type }: AnyMessage, at: number): string {
  return `${node} work ${type} ${at}`
}

function timeoutName(node: string, timer: string, at: number): string {
  return `${node} ${timer} ${at}`
}
