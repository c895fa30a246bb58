import type { Micros } from '../../kernel/time.ts'
import type { AnyMessage } from '../../node/context.ts'
import type { NodeInstance } from '../../node/instance/node-instance.ts'
import { getMessageSize } from '../../node/sizes.ts'
import { type EventList, entryKinds } from '../loop/event-list.ts'
import type { MachineScheduler } from '../loop/work-scheduler.ts'
import type { RunRecorder } from './run-recorder.ts'

/** The built-in metrics and their units, in recording order. */
const builtInMetrics = {
  /** Mean number of queued work items over the interval. */
  queue: '',
  /** Fraction of time that a node's CPU work slots are busy, from 0 to 1. */
  utilisation: '',
  /** Messages received per second. */
  throughput: '/s',
  /** Bytes received per second. */
  bytes: 'B/s',
} as const

/** A node's incoming traffic since the last sample. */
class TrafficTally {
  messages = 0
  bytes = 0
}

/** Samples the built-in metrics at fixed intervals. Sampling does not count as an event. */
export class Gauges {
  /** The time between samples, in µs. */
  private readonly interval: Micros
  private readonly eventList: EventList
  private readonly recorder: RunRecorder
  private readonly instances: readonly NodeInstance[]
  private readonly workScheduler: MachineScheduler
  private readonly tallies: readonly TrafficTally[]

  constructor(
    interval: Micros,
    eventList: EventList,
    recorder: RunRecorder,
    instances: readonly NodeInstance[],
    workScheduler: MachineScheduler,
  ) {
    this.interval = interval
    this.eventList = eventList
    this.recorder = recorder
    this.instances = instances
    this.workScheduler = workScheduler
    this.tallies = instances.map(() => new TrafficTally())
    this.scheduleSample()
  }

  /** Counts a delivered message. `from` and `to` are node indexes. */
  recordArrival(from: number, to: number, message: AnyMessage): void {
    const tally = this.tallies[to]!
    tally.messages++
    tally.bytes += getMessageSize(this.instances[from]!.spec, message)
  }

  /** Records the metrics of the interval that just ended. */
  sample(): void {
    const { interval, recorder, workScheduler, tallies } = this
    const perSecond = 1_000_000 / interval
    for (const instance of this.instances) {
      if (!instance.isMember) continue
      const tally = tallies[instance.index]!
      // Total waiting time, and busy time per slot, in µs.
      const { waiting, busy } = workScheduler.takeSample(instance)
      const readings = {
        queue: waiting / interval,
        utilisation: busy / interval,
        throughput: tally.messages * perSecond,
        bytes: tally.bytes * perSecond,
      }
      for (const name of Object.keys(builtInMetrics) as (keyof typeof builtInMetrics)[])
        recorder.measure(instance.index, name, readings[name], builtInMetrics[name])
      tally.messages = 0
      tally.bytes = 0
    }
    this.scheduleSample()
  }

  private scheduleSample(): void {
    this.eventList.schedule(this.eventList.now + this.interval, entryKinds.sampleGauges, -1, null)
  }
}
