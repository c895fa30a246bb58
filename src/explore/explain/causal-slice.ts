// Computes the causal slice of a violation: a minimal set of events whose effects suffice to
// reproduce it. A run that consists of steps has the slice of `steps/slice.ts`.
//
// For any other run, delta debugging reruns the plan with subsets of events suppressed. A suppressed
// handler still runs, so that random draws and timers stay as in the original run, but its state
// changes are rolled back and its messages are discarded on arrival. Events are matched across runs
// by node, type, time and occurrence count.
//
// A suppressed handler forgets what it has seen, so "forward at first sight" would forward for
// ever. Two rules bound a rerun: a suppressed message that the original run did not have runs no
// handler, and a rerun that exceeds its share of work counts as passing.

import { cloneGraph } from '../../simulator/data/clone.ts'
import { increment } from '../../simulator/data/collections.ts'
import { mayHideState } from '../../simulator/data/hidden-state.ts'
import { assert } from '../../simulator/kernel/errors.ts'
import { pluralize } from '../../simulator/kernel/number-format.ts'
import type { AnyMessage } from '../../simulator/node/context.ts'
import type { NodeInstance } from '../../simulator/node/instance/node-instance.ts'
import type { InterceptedEvent, Interceptor } from '../../simulator/simulation/interceptor.ts'
import type { Violation } from '../../simulator/simulation/properties/violation.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { Simulation } from '../../simulator/simulation/simulation.ts'
import type { TraceEvent } from '../../simulator/trace/journal.ts'
import { listPrograms } from '../guided/allowed-faults.ts'
import { objectsPerEvent } from '../run-costs.ts'
import { minimize } from '../shrink/minimize.ts'
import { SilenceTest } from '../shrink/silence.ts'
import { attemptTrial } from '../shrink/trial-runner.ts'
import { trackSteps } from '../steps/record-steps.ts'
import { omitHistoryPositions, type SliceOptions, sliceSteps } from '../steps/slice.ts'
import { dependsOnEnd, supportsSteps } from '../steps/step.ts'

/** Total work of the search, in simulated events; about two seconds of CPU time. */
const workBudget = 200_000
/** A longer run leaves too few reruns to learn anything. */
const runLengthMax = workBudget / 20
/** Events between two checks of a rerun's work. */
const eventsPerCheck = 256

/** Why a run has no slice of steps, as the end of a sentence. */
export const sliceObstacles = {
  connections: 'the run uses connections',
  files: 'the run syncs files',
  'foreign messages': 'a message is damaged, or comes from no step of a node',
  'outside effects': 'some events of the run belong to no step of a node',
  'real code': 'the state of real code is hidden',
  liveness: 'a liveness property also fails without any step',
  'final check': 'the property is checked at the end, where leaving out steps could violate it',
  length: `the run has more than ${pluralize(runLengthMax, 'event')}`,
  budget: 'the budget ran out',
  'no recurrence': 'the failure does not recur when its steps are run one by one',
}

export type SliceObstacle = keyof typeof sliceObstacles

interface Slice {
  readonly events?: ReadonlySet<number> | undefined
  /** `null` for a slice of steps, which gets the same messages as the run. */
  readonly obstacle: SliceObstacle | null
}

/**
 * Returns the indexes of the events that the violation depends on: it recurs with all other events
 * suppressed, but not with any of these suppressed.
 *
 * If the budget runs out, the result is a superset. It has no events for liveness properties,
 * which also fail with no events at all, for real code without steps, for very long runs, if suppressed messages
 * alone could cause the violation, and if it does not recur when messages are copied.
 * @param scenario The scenario, restricted to the violated property.
 * @param vitals Progress counters shared with a watchdog thread.
 * @param stop Ends the search early.
 * @param readFields See `SliceOptions`.
 */
export function computeCausalSlice(
  scenario: Scenario,
  plan: Plan,
  events: readonly TraceEvent[],
  violation: Violation,
  vitals?: Int32Array,
  stop = () => false,
  readFields: readonly string[] = [],
): Slice {
  if (scenario.holds.some(({ type }) => type === 'eventually')) return { obstacle: 'liveness' }
  const isRealCode = listPrograms(scenario).length > 0
  if (isRealCode && !supportsSteps(scenario, violation)) return { obstacle: 'real code' }
  if (events.length > runLengthMax) return { obstacle: 'length' }
  if (stop()) return { obstacle: 'budget' }
  const result = computeStepSlice(scenario, plan, events, violation, { vitals, stop, readFields })
  if (typeof result !== 'string') return { events: result, obstacle: null }
  // The changes of real code cannot be rolled back.
  if (isRealCode) return { obstacle: result }
  return {
    events: minimizeEvents(scenario, plan, events, violation, { vitals, stop }),
    obstacle: result,
  }
}

function minimizeEvents(
  scenario: Scenario,
  plan: Plan,
  events: readonly TraceEvent[],
  violation: Violation,
  { vitals, stop = () => false }: Pick<SliceOptions, 'vitals' | 'stop'>,
): ReadonlySet<number> | undefined {
  if (!new SilenceTest(scenario, plan, violation, { stop, vitals }).allowsSlicing())
    return undefined
  const candidates = listSuppressibleEvents(scenario, events)
  assert(
    new Set(candidates.map(({ name }) => name)).size === candidates.length,
    'each event of a run has a unique name',
  )
  const knownNames = new Set(candidates.map(({ name }) => name))
  const expectedMessage = omitHistoryPositions(violation.message)
  let workSpent = 0
  const failsWith = (subset: readonly SuppressibleEvent[], messages: 'trusted' | 'copied') => {
    const kept = new Set(subset.map(({ name }) => name))
    const isKept = (name: string) => kept.has(name)
    const { violationFound, work } = runWithSuppression(scenario, plan, violation.at, isKept, {
      messages,
      vitals,
      knownNames,
      eventsMax: 2 * events.length + eventsPerCheck,
    })
    workSpent += work
    // The original violation's message may end with an extra note naming a node that mutated a
    // shared message.
    return (
      violationFound !== undefined &&
      violationFound.node === violation.node &&
      violationFound.at === violation.at &&
      expectedMessage.startsWith(omitHistoryPositions(violationFound.message))
    )
  }
  if (!failsWith(candidates, 'copied')) return undefined
  const minimizeWith = (messages: 'trusted' | 'copied') =>
    minimize(
      candidates,
      (candidateSubset) => failsWith(candidateSubset, messages),
      () => workSpent > workBudget || stop(),
    )
  // Passing messages by reference (`trusted`) is faster, but only copying isolates node states, so
  // verify the result with copies.
  const found = minimizeWith('trusted')
  const needed = failsWith(found, 'copied') ? found : minimizeWith('copied')
  return new Set(needed.map(({ index }) => index))
}

/** Returns the indexes of the events of `sliceSteps`, if the run consists of steps. */
function computeStepSlice(
  scenario: Scenario,
  plan: Plan,
  events: readonly TraceEvent[],
  violation: Violation,
  options: Omit<SliceOptions, 'budget'>,
): ReadonlySet<number> | SliceObstacle {
  if (dependsOnEnd(scenario, violation)) return 'final check'
  if (!supportsSteps(scenario, violation)) return 'real code'
  const recorded = trackSteps(scenario, plan, options.vitals)
  if (typeof recorded === 'string') return recorded
  const steps = recorded.steps.filter(({ kind }) => kind !== 'boot')
  const handled = events.filter(({ kind }) => ['deliver', 'timeout', 'worked'].includes(kind))
  if (steps.length !== handled.length) return 'outside effects'
  const slice = sliceSteps(scenario, recorded, {
    ...options,
    budget: workBudget,
    isPrinted: true,
  })
  if (slice === null) return 'no recurrence'
  const kept = new Set(slice)
  return new Set(handled.filter((_, nth) => kept.has(steps[nth]!)).map(({ index }) => index))
}

/** An event whose effects can be suppressed. */
interface SuppressibleEvent {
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
 * Returns the first violation and the work done, in events.
 */
export function runWithSuppression(
  scenario: Scenario,
  plan: Plan,
  until: number,
  isKept: (name: string) => boolean,
  {
    messages = 'trusted',
    vitals,
    knownNames,
    eventsMax = Infinity,
  }: {
    /** The names of the original run's events. */
    readonly knownNames?: ReadonlySet<string>
    /** The rerun is abandoned after this many events. */
    readonly eventsMax?: number
    /** `trusted` passes messages by reference. */
    readonly messages?: 'trusted' | 'copied'
    /** Progress counters shared with a watchdog thread. */
    readonly vitals?: Int32Array | undefined
  } = {},
): { violationFound: Violation | undefined; work: number } {
  const names = new EventNames()
  const suppressed = new WeakSet<AnyMessage>()
  let isSuppressing = false
  let objectsCopied = 0
  const interceptor: Interceptor = {
    handle(instance, event, proceed) {
      const name = names.nextForEvent(instance, event)
      const isGeneratorNode = instance.generator !== null
      const isDropped =
        event.type === 'deliver'
          ? suppressed.has(event.message) || !isKept(name!)
          : !isGeneratorNode && name !== null && !isKept(name)
      // Neither a generator's variables nor hidden state can be restored after the step.
      if (isDropped && (isGeneratorNode || mayHideState(instance.state))) return
      // A suppressed handler still runs, so that it draws its random numbers and sets its timers.
      const isExtra = event.type === 'deliver' && knownNames?.has(name!) === false
      if (isDropped && isExtra) return
      const before = isDropped ? cloneGraph(instance.state) : null
      objectsCopied += before?.objects ?? 0
      isSuppressing = isDropped
      try {
        proceed()
      } finally {
        isSuppressing = false
        if (before !== null) instance.state = before.copy
      }
    },
    isSuppressing: () => isSuppressing,
    send(_from, _to, _type, original) {
      const message = messages === 'copied' ? cloneGraph(original).copy : original
      if (isSuppressing) suppressed.add(message)
      else suppressed.delete(message)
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
  const simulation = new Simulation(scenario, options)
  const getWork = () => simulation.events + objectsCopied / objectsPerEvent
  const run = attemptTrial(() => {
    while (simulation.steps(eventsPerCheck) === eventsPerCheck)
      if (simulation.events > eventsMax || getWork() > workBudget / 2) return null
    return simulation.run()
  })
  return { violationFound: run?.violations[0], work: getWork() }
}

/** Makes event names unique by appending an occurrence count. */
class EventNames {
  private readonly counts = new Map<string, number>()

  next(name: string): string {
    return `${name} #${increment(this.counts, name)}`
  }

  /** Names an event that is about to be handled; `null` if it cannot be suppressed. */
  nextForEvent({ id, environment: { now } }: NodeInstance, event: InterceptedEvent): string | null {
    switch (event.type) {
      case 'deliver':
        return this.next(formatDeliveryName(id, event.from, event.name, now))
      case 'timeout':
        return this.next(formatTimeoutName(id, event.name, now))
      case 'worked':
        return event.item.message && this.next(formatWorkName(id, event.item.message, now))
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
