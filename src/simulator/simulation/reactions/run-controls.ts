import { markEarlyTimers } from '../../faults/early-timers.ts'
import type { Fault, TimedFault } from '../../faults/fault.ts'
import { validateFault } from '../../faults/validate.ts'
import type { Micros } from '../../kernel/time.ts'
import type { AnyMessage, NodeId } from '../../node/context.ts'
import type { NodeInstance } from '../../node/instance/node-instance.ts'
import * as is from '../../options/checks.ts'
import type { SendFault } from '../faults/send-faults.ts'
import { type EventList, entryKinds } from '../loop/event-list.ts'
import type { RunRecorder } from '../recording/run-recorder.ts'
import { getNodeLocations } from '../scenario/plan.ts'
import type { Scenario } from '../scenario/scenario.ts'
import type { OutgoingMessage } from '../transport/outgoing-message.ts'
import type { Transmission } from '../transport/transmission.ts'
import type { EffectFeed } from './effect-feed.ts'

/** The payload of a `reactionTimer` entry of the event list. */
export interface TimerTarget {
  onTimer(): void
}

/**
 * The operations with which fault triggers (callbacks that inject faults in response to events) and
 * scripts (test code that plays the other nodes) act on a run.
 */
export class RunControls {
  /** The stream of the nodes' outputs and sent messages. */
  readonly feed: EffectFeed
  readonly instances: readonly NodeInstance[]
  /** The faults injected through `inject`, in order. */
  readonly injected: TimedFault[] = []
  readonly recorder: RunRecorder
  private readonly scenario: Scenario
  private readonly eventList: EventList
  private readonly transmission: Transmission

  constructor(
    scenario: Scenario,
    eventList: EventList,
    recorder: RunRecorder,
    transmission: Transmission,
    feed: EffectFeed,
    instances: readonly NodeInstance[],
  ) {
    this.scenario = scenario
    this.eventList = eventList
    this.recorder = recorder
    this.transmission = transmission
    this.feed = feed
    this.instances = instances
  }

  get now(): Micros {
    return this.eventList.now
  }

  /** Returns when a periodic timer fires next. */
  getNextFiring(interval: Micros): Micros {
    return this.now + this.eventList.applyBackoff(interval)
  }

  /** Whether faults have stopped by a time in µs. */
  isHealedAt(time: Micros): boolean {
    return this.scenario.healAt !== null && time >= this.scenario.healAt
  }

  /** @throws UsageError for a node that is not in the run. */
  getInstance(node: NodeId): NodeInstance {
    const nodes = this.listNodes()
    is.node(nodes)(node, 'each node that a fault trigger or script uses')
    return this.instances[nodes.indexOf(node)]!
  }

  /**
   * @param follows A message that must have left first, even if that is after `at`.
   * @throws UsageError, which names `source`, if the fault is invalid.
   */
  inject(given: Fault, at: Micros, source: string, follows?: OutgoingMessage): void {
    const fault = markEarlyTimers(given)
    const { scenario } = this
    validateFault(fault, this.listNodes(), Object.keys(scenario.versions), source, () =>
      Object.values(getNodeLocations(scenario)),
    )
    if (follows === undefined) {
      this.injected.push({ at, fault })
      this.eventList.schedule(at, entryKinds.fault, -1, fault)
      return
    }
    const pending: SendFault = { follows, timed: { at: Infinity, fault } }
    this.injected.push(pending.timed)
    this.eventList.schedule(Math.max(at, follows.departsAt), entryKinds.fault, -1, pending)
  }

  setTimer(at: Micros, target: TimerTarget): void {
    this.eventList.schedule(at, entryKinds.reactionTimer, -1, target)
  }

  /**
   * Sends a message in a node's name, without running any of its code. `call` is a request's id,
   * its negation for the reply, or 0.
   */
  send(from: NodeInstance, to: NodeInstance, message: AnyMessage, call: number): void {
    const { types } = this.recorder
    const type = types.find(message.type) ?? types.add(message.type, from.spec.kind)
    type.sent++
    this.transmission.transmit(from.index, to.index, type, message, call)
    this.feed.publishSend(from, to.id, message, call)
  }

  private listNodes(): NodeId[] {
    return this.instances.map(({ id }) => id)
  }
}
