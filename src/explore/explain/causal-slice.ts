// Computes the causal slice of a violation: a minimal set of events whose effects suffice to
// reproduce it. Delta debugging reruns the plan with subsets of events suppressed. A suppressed
// handler still runs, so that random draws and timers stay as in the original run, but its state
// changes are rolled back and its messages are discarded on arrival. Events are matched across runs
// by node, type, time and occurrence count.

import { cloneGraph } from '../../data/clone.ts'
import { assert } from '../../kernel/errors.ts'
import type { AnyMessage } from '../../node/context.ts'
import type { NodeInstance } from '../../node/instance/node-instance.ts'
import type { InterceptedEvent, Interceptor } from '../../simulation/interceptor.ts'
import type { Violation } from '../../simulation/properties/violation.ts'
import type { Plan } from '../../simulation/scenario/plan.ts'
import type { Scenario } from '../../simulation/scenario/scenario.ts'
import { Simulation } from '../../simulation/simulation.ts'
import type { TraceEvent } from '../../trace/journal.ts'
import { minimise } from '../shrink/minimise.ts'
import { EffectReplayer } from './effect-replayer.ts'

/** Total events to simulate during the search; a few seconds of CPU time. */
const eventBudget = 300_000

/** The cost of starting a Node.js program, in events. */
const programStartCost = 100

/**
 * Returns the indexes of the events that the violation depends on: it recurs with all other events
 * suppressed, but not with any of these suppressed.
 *
 * If the budget runs out, the result is a superset. Returns `undefined` for liveness properties,
 * which also fail with no events at all, and if the violation does not recur when messages are
 * copied.
 * @param scenario The scenario, restricted to the violated property.
 * @param vitals Progress counters shared with a watchdog thread.
 */
export function computeCausalSlice(
  scenario: Scenario,
  plan: Plan,
  events: readonly TraceEvent[],
  violation: Violation,
  vitals?: Int32Array,
): ReadonlySet<number> | undefined {
  if (scenario.holds.some(({ type }) => type === 'eventually')) return undefined
  const candidates = listSuppressibleEvents(scenario, events)
  assert(
    new Set(candidates.map(({ name }) => name)).size === candidates.length,
    'each event of a run has a unique name',
  )
  const nodeJsProgramCount = Object.values(scenario.nodes).filter(
    ({ definition }) => definition.isReal,
  ).length
  const replayer = new EffectReplayer()
  let eventsSpent = 0
  const failsWith = (subset: readonly SuppressibleEvent[], messages: 'trusted' | 'copied') => {
    const kept = new Set(subset.map(({ name }) => name))
    const isKept = (name: string) => kept.has(name)
    const { violationFound, count } = runWithSuppression(scenario, plan, violation.at, isKept, {
      messages,
      vitals,
      replayer,
    })
    eventsSpent += count + nodeJsProgramCount * programStartCost
    // The original violation's message may end with an extra note naming a node that mutated a
    // shared message.
    return (
      violationFound !== undefined &&
      violationFound.node === violation.node &&
      violationFound.at === violation.at &&
      violation.message.startsWith(violationFound.message)
    )
  }
  if (!failsWith(candidates, 'copied')) return undefined
  const minimiseWith = (messages: 'trusted' | 'copied') =>
    minimise(
      candidates,
      (candidateSubset) => failsWith(candidateSubset, messages),
      () => eventsSpent > eventBudget,
    )
  // Passing messages by reference (`trusted`) is faster, but only copying isolates node states, so
  // verify the result with copies.
  const found = minimiseWith('trusted')
  const needed = failsWith(found, 'copied') ? found : minimiseWith('copied')
  return new Set(needed.map(({ index }) => index))
}

/** An event whose effects can be suppressed. */
export interface SuppressibleEvent {
  readonly index: number
  /** Identifies the event across reruns of the plan. */
  readonly name: string
}

/**
 * Lists a run's deliveries, completions of simulated CPU work (`worked`) and timeouts. Timeouts of
 * generator nodes (those with a `run` coroutine) are excluded, because the generator needs them to
 * resume.
 */
export function listSuppressibleEvents(
  scenario: Scenario,
  events: readonly TraceEvent[],
): SuppressibleEvent[] {
  const names = new EventNames()
  return events.flatMap(({ index, kind, node, peer, at, detail }) => {
    if (kind === 'deliver') {
      const name = formatDeliveryName(node!, peer!, (detail as AnyMessage).type, at)
      return { index, name: names.next(name) }
    }
    if (kind === 'worked' && detail !== null)
      return { index, name: names.next(formatWorkName(node!, detail as AnyMessage, at)) }
    if (kind !== 'timeout' || scenario.nodes[node!]!.definition.run !== null) return []
    return { index, name: names.next(formatTimeoutName(node!, String(detail), at)) }
  })
}

/**
 * Reruns the plan, discarding the state changes and messages of every event that `isKept` rejects.
 * Returns the first violation and the event count.
 */
export function runWithSuppression(
  scenario: Scenario,
  plan: Plan,
  until: number,
  isKept: (name: string) => boolean,
  {
    messages = 'trusted',
    vitals,
    replayer = new EffectReplayer(),
  }: {
    readonly replayer?: EffectReplayer
    readonly messages?: 'trusted' | 'copied'
    readonly vitals?: Int32Array | undefined
  } = {},
): { readonly violationFound: Violation | undefined; readonly count: number } {
  const names = new EventNames()
  const suppressed = new WeakSet<AnyMessage>()
  let isSuppressing = false
  const interceptor: Interceptor = {
    handle(instance, event, proceed) {
      const name = names.nextForEvent(instance, event)
      const isGeneratorNode = instance.generator !== null
      const isDropped =
        event.type === 'deliver'
          ? suppressed.has(event.message) || !isKept(name!)
          : !isGeneratorNode && name !== null && !isKept(name)
      if (isDropped && isGeneratorNode) return
      // A suppressed handler still runs, so that it draws its random numbers and sets its timers.
      const isNodeJsProgram =
        instance.spec.definition.isReal && (event.type === 'deliver' || event.type === 'timeout')
      const before = isDropped ? cloneGraph(instance.state).copy : instance.state
      isSuppressing = isDropped
      try {
        if (isNodeJsProgram) replayer.handle(instance, name!, isDropped, proceed)
        else proceed()
      } finally {
        isSuppressing = false
        if (isDropped && !isNodeJsProgram) instance.state = before
      }
    },
    isSuppressing: () => isSuppressing,
    send(from, to, type, original, call) {
      const message = messages === 'copied' ? cloneGraph(original).copy : original
      if (isSuppressing) suppressed.add(message)
      else suppressed.delete(message)
      replayer.recordSend([from, to, type, message, call])
      return message
    },
  }
  const options = {
    plan,
    until,
    messages: 'trusted',
    interceptor,
    ...(vitals && { vitals }),
  } as const
  const { violations, events } = new Simulation(scenario, options).run()
  replayer.finish()
  return { violationFound: violations[0], count: events }
}

/** Makes event names unique by appending an occurrence count. */
class EventNames {
  private readonly counts = new Map<string, number>()

  next(name: string): string {
    const count = (this.counts.get(name) ?? 0) + 1
    this.counts.set(name, count)
    return `${name} #${count}`
  }

  /** Names an event that is about to be handled; `null` if it cannot be suppressed. */
  nextForEvent({ id, environment: { now } }: NodeInstance, event: InterceptedEvent): string | null {
    switch (event.type) {
      case 'deliver':
        return this.next(formatDeliveryName(id, event.from, event.name, now))
      case 'timeout':
        return this.next(formatTimeoutName(id, event.name, now))
      case 'worked':
        return event.message && this.next(formatWorkName(id, event.message, now))
      case 'synced':
        return null
    }
  }
}

function formatDeliveryName(node: string, peer: string, type: string, at: number): string {
  return `${node} ← ${peer} ${type} ${at}`
}

function formatWorkName(node: string, { type }: AnyMessage, at: number): string {
  return `${node} work ${type} ${at}`
}

function formatTimeoutName(node: string, timer: string, at: number): string {
  return `${node} ${timer} ${at}`
}
