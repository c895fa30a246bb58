import { getOrCreate, increment } from '../../simulator/data/collections.ts'
import { stateFingerprint } from '../../simulator/data/fingerprint.ts'
import { crash, pause, restart, type TimedFault, writeBack } from '../../simulator/faults/fault.ts'
import { type Micros, ms } from '../../simulator/kernel/time.ts'
import { type Disconnected, getPeer } from '../../simulator/node/connection.ts'
import type { Connection, NodeId } from '../../simulator/node/context.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { fsyncTimer, type TimerPin } from '../../simulator/simulation/scenario/timer-pins.ts'
import type { Pin } from '../../simulator/simulation/transport/pinned-network.ts'
import { describeLayout } from './audit/layouts.ts'
import { pinDraws } from './path-draws.ts'
import { parseTimerLabel } from './states/nodes/timer-labels.ts'
import type { Step } from './step.ts'

/** What a plan needs besides the steps of a path. */
export interface PathSetup extends Pick<Plan, 'seed' | 'operations'> {
  readonly scenario: Scenario
}

/**
 * Builds a plan (the inputs of a simulator run) that reproduces a model checker's steps, and tests
 * whether its run has the same outcome. With a clock, ticks come out a few microseconds too long;
 * if that changes the outcome, slightly short ticks are tried.
 */
export function createReplay(
  setup: PathSetup,
  steps: readonly Step[],
  isReproduced: (plan: Plan) => boolean,
): { readonly plan: Plan; readonly replays: boolean } {
  const plan = createPlanForPath(setup, steps)
  if (isReproduced(plan)) return { plan, replays: true }
  if (!steps.some(({ type }) => type === 'tick')) return { plan, replays: false }
  const shorter = createPlanForPath(setup, steps, { hasShortTicks: true })
  return isReproduced(shorter) ? { plan: shorter, replays: true } : { plan, replays: false }
}

/**
 * Builds a plan whose run performs the steps in order. Every message and timer is pinned (given a
 * scripted delay), crashes and restarts are scheduled, and draws are given. Steps are 1 ms apart, or less if the
 * scenario is too short; with a clock, they are 1 µs apart within a tick. With `isEndless`, the run
 * idles from its last step to the end of the scenario.
 */
export function createPlanForPath(
  { scenario, seed, operations }: PathSetup,
  steps: readonly Step[],
  { isEndless = false, hasShortTicks = false } = {},
): Plan {
  const clock = scenario.verify?.clock ?? null
  const stepCount = steps.filter(({ type }) => type !== 'begin').length
  const timePerStep = (scenario.healAt ?? scenario.until) / (stepCount + 2)
  const stepInterval = clock === null ? Math.max(1, Math.min(ms(1), Math.floor(timePerStep))) : 1
  const script = createPinScript()
  let now = 0
  for (const step of steps) {
    if (step.type === 'tick') now += clock!.tick - (hasShortTicks ? stepCount : 0)
    // A break needs a free microsecond before it, in which a backlog can arrive.
    else if (step.type !== 'begin') now += Math.max(stepInterval, step.type === 'break' ? 2 : 1)
    if (step.type !== 'tick') script.add(step, now)
  }
  const initial = steps.flatMap(({ node, initial: fields }) =>
    fields === undefined ? [] : [[node, fields]],
  )
  const parameters = listCheckedParameters(scenario)
  return {
    ...pinDraws(seed, steps),
    ...(parameters && { parameters }),
    ...(initial.length > 0 && {
      initial: Object.fromEntries(initial),
    }),
    faults: script.faults.sort((a, b) => a.at - b.at),
    conditions: [],
    operations,
    // Liveness is checked only at the end of the full scenario.
    ...(!isEndless && { until: now }),
    network: {
      latency: ms(1),
      pins: [
        ...script.listMessagePins(isEndless ? null : now + stepInterval),
        ...script.connections.pins,
      ],
    },
    timers: script.listTimerPins(isEndless ? scenario.until + 1 : now + stepInterval),
  }
}

/** The parameters with which a replay must rebuild the scenario: those of `verify`, and pinned ones. */
function listCheckedParameters({ verify, variable, swarm }: Scenario): Plan['parameters'] {
  const pinned = Object.entries(variable?.fixed ?? {}).filter(
    ([name]) => swarm?.[name] !== undefined,
  )
  if (pinned.length === 0) return verify?.parameters
  return { ...verify?.parameters, ...Object.fromEntries(pinned) }
}

interface SentMessage {
  readonly messageKey: string
  readonly at: Micros
  /** The message's scripted delivery: `arrivals` has the delay of each copy, in µs. */
  readonly pin: Pin & { readonly arrivals: Micros[] }
  isConsumed: boolean
}

/** One occasion on which a timer was set. */
interface TimerSetting {
  readonly node: NodeId
  /** The timer's name, then a newline and its key if it has one. */
  readonly label: string
  /** How many times the node has set this timer, including this time. */
  readonly nth: number
  readonly at: Micros
  firesAt: Micros | null
}

/** Matches each step to the message or timer that it refers to, and collects the pins. */
function createPinScript() {
  const faults: TimedFault[] = []
  const messages: SentMessage[] = []
  const connections = createConnectionPins(faults)
  const timerSettings: TimerSetting[] = []
  const occurrenceCounts = new Map<string, number>()

  function add(step: Step, now: Micros): void {
    const { type, node } = step
    if (step.over !== undefined) connections.add(step, now)
    else if (type === 'crash') faults.push({ at: now, fault: crash(node) })
    else if (type === 'restart') faults.push({ at: now, fault: restart(node) })
    else if (type === 'writeBack') faults.push({ at: now, fault: writeBack(node, step.file!) })
    else if (type === 'timeout') {
      const setting = timerSettings.findLast(
        (candidate) => candidate.node === node && candidate.label === step.timer,
      )
      if (setting) setting.firesAt = now
    } else if (type === 'synced') {
      // Setting a timer again replaces it, but the fsyncs of a file queue up and complete in order.
      const label = `${fsyncTimer}\n${step.file}`
      const setting = timerSettings.find(
        (candidate) =>
          candidate.node === node && candidate.label === label && candidate.firesAt === null,
      )
      if (setting) setting.firesAt = now
    } else if (type !== 'begin') {
      const sent = findSentMessage(step)
      if (sent && type !== 'drop') sent.pin.arrivals.push(now - sent.at)
      // If the network redelivers messages, `findSentMessage` can still match a consumed one.
      if (sent && type !== 'duplicate') sent.isConsumed = true
    }
    for (const { to, message, call, over } of step.sent) {
      if (over !== undefined) {
        connections.send(node, to, over, now)
        continue
      }
      const nth = increment(occurrenceCounts, `${node}>${to}`)
      const messageKey = toMessageKey(node, to, message, call)
      messages.push({
        messageKey,
        at: now,
        pin: { from: node, to, nth, arrivals: [] },
        isConsumed: false,
      })
    }
    for (const label of step.settings) {
      const nth = increment(occurrenceCounts, `${node}\n${label}`)
      timerSettings.push({ node, label, nth, at: now, firesAt: null })
    }
  }

  /** Returns a pin for each message. Those that are still in flight arrive at `end`, or never. */
  function listMessagePins(end: Micros | null): Pin[] {
    return messages.map(({ pin, at, isConsumed }) =>
      end === null || isConsumed || pin.arrivals.length > 0
        ? pin
        : { ...pin, arrivals: [end - at] },
    )
  }

  /** Returns a pin for each time a timer was set. Those that never fire are due at `end`. */
  function listTimerPins(end: Micros): TimerPin[] {
    return timerSettings.map(({ node, label, nth, at, firesAt }) => {
      const [timer, key] = parseTimerLabel(label)
      return { node, timer, ...(key !== '' && { key }), nth, after: (firesAt ?? end) - at }
    })
  }

  /** Finds the sent message for a step: preferably an undelivered copy, or else any copy. */
  function findSentMessage({ from, node, message, call }: Step): SentMessage | undefined {
    const messageKey = toMessageKey(from!, node, message, call)
    return (
      messages.find((sent) => !sent.isConsumed && sent.messageKey === messageKey) ??
      messages.find((sent) => sent.messageKey === messageKey)
    )
  }

  return { faults, connections, add, listMessagePins, listTimerPins }
}

function toMessageKey(from: NodeId, to: NodeId, message: unknown, call = 0): string {
  return `${from}>${to} ${call} ${stateFingerprint(message, () => 'a message')} ${describeLayout(message)}`
}

/** The traffic towards one end of a connection. */
interface Stream {
  readonly from: NodeId
  readonly to: NodeId
  /** The connection that carries the stream. */
  readonly over: Connection
  readonly openedAt: Micros
  /** The send time of each segment, and the arrival times of those delivered so far. */
  readonly sendTimes: Micros[]
  readonly arrivalTimes: Micros[]
  failure: { readonly at: Micros; readonly reason: NonNullable<Pin['fails']> } | null
}

/**
 * Builds the pins (scripted deliveries and failures) that make a simulation's connections follow a
 * path found by the model checker.
 */
function createConnectionPins(faults: TimedFault[]) {
  const streams = new Map<string, Stream>()

  /** Records a segment sent on the connection `over`. */
  function send(from: NodeId, to: NodeId, over: Connection, now: Micros): void {
    // Both directions are created together.
    getStream(from, over, now)
    getStream(to, over, now).sendTimes.push(now)
  }

  /** Records a step at one end of a connection. `isLost` means that the receiver was down. */
  function add({ type, node, over, message, isLost }: Step, now: Micros): void {
    if (isLost) return
    const stream = getStream(node, over!, now)
    const { sendTimes, arrivalTimes } = stream
    if (type === 'accept' || type === 'deliver') {
      // A message that outlives its sender's end arrived just before, while this node was paused.
      const { failure } = getStream(stream.from, over!, now)
      const at = failure ? failure.at - 1 : now
      if (failure) faults.push({ at, fault: pause(node, { lasts: now - at }) })
      arrivalTimes.push(at)
      return
    }
    const reason = (message as Disconnected | undefined)?.reason ?? 'timed out'
    if (reason !== 'closed') stream.failure = { at: now, reason }
    // Segments superseded by a newer connection arrive before the close, and are discarded.
    else while (arrivalTimes.length < sendTimes.length) arrivalTimes.push(now)
  }

  function getStream(to: NodeId, over: Connection, now: Micros): Stream {
    const key = `${over} ${to}`
    return getOrCreate(streams, key, () => ({
      from: getPeer(over, to),
      to,
      over,
      openedAt: now,
      sendTimes: [],
      arrivalTimes: [],
      failure: null,
    }))
  }

  return {
    /**
     * One pin per segment, and one per stream for its failure. A pin without `arrivals` never takes
     * effect at the receiver.
     */
    get pins(): Pin[] {
      return [...streams.values()].flatMap(
        ({ openedAt, sendTimes, arrivalTimes, failure, ...endpoints }) => [
          ...sendTimes.map((at, index) => ({
            ...endpoints,
            // The segment's position in the stream, and its delay in µs.
            nth: index + 1,
            arrivals: index < arrivalTimes.length ? [arrivalTimes[index]! - at] : [],
          })),
          {
            ...endpoints,
            nth: 1,
            fails: failure?.reason ?? 'timed out',
            arrivals: failure ? [failure.at - openedAt] : [],
          },
        ],
      )
    },
    send,
    add,
  }
}
