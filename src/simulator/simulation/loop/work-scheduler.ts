// Simulates the time that nodes' CPU work (`ctx.work`) and disk writes take on shared machines.

import type { Bytes } from '../../kernel/bytes.ts'
import type { Micros } from '../../kernel/time.ts'
import type { AnyMessage, NodeId } from '../../node/context.ts'
import type { NodeInstance } from '../../node/instance/node-instance.ts'
import { assignMachines, type Machine } from '../../node/machine.ts'
import type { WorkItem, WorkScheduler } from '../../node/node-environment.ts'
import type { Load, Pool } from '../../node/work.ts'
import type { RunRecorder } from '../recording/run-recorder.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { type EventList, entryKinds, type PendingSync } from './event-list.ts'

/** A submitted work item, until it completes. */
export class Job {
  readonly queue: NodeQueue
  readonly item: WorkItem
  /** The index, in the recorded trace, of the event that submitted it. */
  readonly cause: number
  /** Its position in the run's submission order. */
  readonly sequence: number
  /** Remaining time in µs, before any slowdown. */
  remaining: number
  /** Its scheduled completion time; `null` while it is not running. */
  due: Micros | null = null
  /** The fsync that this disk write belongs to. */
  sync: PendingSync | null = null

  constructor(
    queue: NodeQueue,
    item: WorkItem,
    cause: number,
    sequence: number,
    remaining: number,
  ) {
    this.queue = queue
    this.item = item
    this.cause = cause
    this.sequence = sequence
    this.remaining = remaining
  }
}

/** The CPU jobs or the disk jobs of one node incarnation. */
class NodeQueue {
  readonly instance: NodeInstance
  readonly resource: Resource
  /** The node's limits: concurrent jobs (`slots`) and waiting jobs (`queue`). */
  readonly pool: Pool
  readonly running: Job[] = []
  readonly waiting: Job[] = []
  /** The slowdown with which its running jobs were scheduled. */
  slowdown: number
  /**
   * Waiting and running time in µs since the last sample, summed over jobs. Tracked only if metrics
   * are enabled.
   */
  waitTime = 0
  runTime = 0

  constructor(instance: NodeInstance, resource: Resource) {
    const { definition, options } = instance.spec
    this.instance = instance
    this.resource = resource
    this.pool = resource.isDisk ? unlimitedPool : definition.pool(options)
    this.slowdown = instance.slowdown
  }

  /**
   * The next job that could start; `undefined` if there is none, or the node is paused or has no
   * free slot.
   */
  get next(): Job | undefined {
    return this.instance.paused || this.running.length >= this.slots ? undefined : this.waiting[0]
  }

  /** Maximum number of concurrent jobs. */
  get slots(): number {
    return this.pool.slots ?? this.resource.capacity ?? 1
  }
}

const unlimitedPool: Pool = { slots: Infinity }

/** A machine's CPU or disk, with the queues that share it. */
interface Resource {
  readonly isDisk: boolean
  /** Maximum number of concurrent jobs; `null` if only the nodes' slots limit it. */
  readonly capacity: number | null
  /** µs per unit of work. The unit is a µs of CPU time, or a byte. */
  readonly timePerUnit: number
  readonly queues: NodeQueue[]
  /** The time up to which waiting and running times have been accumulated. */
  accountedUntil: Micros
}

/**
 * Schedules the nodes' work on their machines' cores and disks. Jobs start in submission order,
 * except that a node is skipped while all its slots (the concurrent jobs its pool allows) are
 * taken. A paused node occupies no core or disk, so the other nodes of its machine keep working.
 */
export class MachineScheduler implements WorkScheduler {
  /** Called for each item that a node's queue accepts. */
  onSubmit: ((instance: NodeInstance, item: WorkItem) => void) | null = null
  /** If set, a job runs until `completeNow` is called. */
  isManual = false
  private readonly eventList: EventList
  private readonly recorder: RunRecorder
  /** By node index; created on first use. */
  private readonly cpuQueues: (NodeQueue | null)[] = []
  private readonly diskQueues: (NodeQueue | null)[] = []
  private machines: readonly Machine[] | null = null
  private jobCount = 0
  private readonly nodes: readonly NodeId[]
  private readonly scenario: Scenario
  /** Whether any disk has limited throughput. */
  private readonly hasDiskLimits: boolean
  private areMetricsEnabled = false

  constructor(
    eventList: EventList,
    recorder: RunRecorder,
    nodes: readonly NodeId[],
    scenario: Scenario,
  ) {
    this.eventList = eventList
    this.recorder = recorder
    this.nodes = nodes
    this.scenario = scenario
    const { hardware, machines } = scenario
    this.hasDiskLimits = [hardware, ...Object.values(machines)].some(
      ({ disk }) => disk !== undefined,
    )
  }

  enableMetrics(): void {
    this.areMetricsEnabled = true
  }

  /** Returns and resets a node's total waiting time and its busy time per slot, in µs. */
  takeSample({ index }: NodeInstance): { waiting: Micros; busy: number } {
    const queue = this.cpuQueues[index]
    if (queue == null) return { waiting: 0, busy: 0 }
    this.accountTime(queue.resource)
    const { waitTime, runTime, slots, resource } = queue
    queue.waitTime = 0
    queue.runTime = 0
    return { waiting: waitTime, busy: runTime / Math.min(slots, resource.capacity ?? slots) }
  }

  /** Queues a work item. Returns false, and drops it, if the node's queue is full. */
  submit(instance: NodeInstance, item: WorkItem): boolean {
    const { waiting, pool } = this.add(instance, item).queue
    const isAccepted = waiting.length <= (pool.queue ?? Infinity)
    if (isAccepted) this.onSubmit?.(instance, item)
    else waiting.pop()
    return isAccepted
  }

  /** Lists a node's running and waiting jobs. */
  listJobs(instance: NodeInstance): Job[] {
    return this.getQueues(instance).flatMap(({ running, waiting }) => [...running, ...waiting])
  }

  /** Returns when a job completes or, if it waits, when the next one ahead of it does. */
  findNextCompletion({ due, queue }: Job): Micros | null {
    const times = queue.resource.queues.flatMap(({ running }) =>
      running.flatMap((job) => job.due ?? []),
    )
    return due ?? (times.length > 0 ? Math.min(...times) : null)
  }

  /** Makes a job due now, unless it waits for other jobs of its own node. */
  completeNow(job: Job): void {
    const { next, running, waiting, instance } = job.queue
    if (job === next) running.push(waiting.shift()!)
    if (!running.includes(job)) return
    job.due = this.eventList.now
    this.eventList.schedule(job.due, entryKinds.workDone, instance.index, job, 0, job.cause)
  }

  /** Queues the disk write of an fsync. Returns false if disk throughput is not modelled. */
  write(instance: NodeInstance, bytes: Bytes, sync: PendingSync): boolean {
    if (!this.hasDiskLimits) return false
    this.add(instance, {
      cost: { disk: bytes },
      message: null,
      from: instance.index,
      call: 0,
      connection: '',
    }).sync = sync
    return true
  }

  /** Returns the number of a node's running and waiting CPU jobs. */
  load({ index }: NodeInstance): Load {
    const queue = this.cpuQueues[index]
    return { running: queue?.running.length ?? 0, waiting: queue?.waiting.length ?? 0 }
  }

  cancel(instance: NodeInstance, isUnwanted: (message: AnyMessage) => boolean): number {
    const shouldRemove = ({ item }: Job) => item.message !== null && isUnwanted(item.message)
    let count = 0
    for (const { running, waiting, resource } of this.getQueues(instance)) {
      this.accountTime(resource)
      count += removeJobs(waiting, shouldRemove) + removeJobs(running, shouldRemove)
      this.dispatch(resource)
    }
    return count
  }

  /**
   * Completes a job if it is still due now, and starts the next. Returns true if the node must
   * handle the completion.
   */
  tryComplete(job: Job): boolean {
    const { queue, sync, cause } = job
    const { now } = this.eventList
    if (job.due !== now) return false
    this.accountTime(queue.resource)
    removeJobs(queue.running, (other) => other === job)
    this.dispatch(queue.resource)
    if (sync === null) return true
    const { index, incarnation } = queue.instance
    this.eventList.schedule(
      now + this.scenario.storage.fsync,
      entryKinds.synced,
      index,
      sync,
      incarnation,
      cause,
    )
    return false
  }

  /** Reschedules a node's jobs after a change of its slowdown or paused status. */
  updateSpeed(instance: NodeInstance): void {
    for (const queue of this.getQueues(instance)) {
      const { running, resource } = queue
      this.accountTime(resource)
      for (const job of running) this.suspend(job)
      queue.slowdown = instance.slowdown
      for (const job of running) this.scheduleCompletion(job)
      this.preemptExcess(resource)
      this.dispatch(resource)
    }
  }

  /** Discards the jobs of a node that has crashed. */
  abortAll(instance: NodeInstance): void {
    for (const queue of this.getQueues(instance)) {
      const { running, resource } = queue
      this.accountTime(resource)
      removeJobs(running, () => true)
      resource.queues.splice(resource.queues.indexOf(queue), 1)
      this.dispatch(resource)
    }
    for (const queues of [this.cpuQueues, this.diskQueues])
      if (instance.index < queues.length) queues[instance.index] = null
  }

  private add(instance: NodeInstance, item: WorkItem): Job {
    const { cost } = item
    // A cost is either CPU time in µs, or `{ disk }` in bytes.
    const isDisk = typeof cost !== 'number'
    const queue =
      (isDisk ? this.diskQueues : this.cpuQueues)[instance.index] ??
      this.createQueue(instance, isDisk)
    const { waiting, resource } = queue
    this.accountTime(resource)
    const amount = isDisk ? cost.disk : cost
    const job = new Job(
      queue,
      item,
      this.recorder.currentEntry,
      this.jobCount++,
      amount * resource.timePerUnit,
    )
    waiting.push(job)
    this.dispatch(resource)
    return job
  }

  private getQueues({ index }: NodeInstance): NodeQueue[] {
    return [this.cpuQueues[index], this.diskQueues[index]].filter((queue) => queue != null)
  }

  private createQueue(instance: NodeInstance, isDisk: boolean): NodeQueue {
    this.machines ??= assignMachines(this.nodes, this.scenario.machines)
    const machine = this.machines[instance.index]!
    const queues = isDisk ? this.diskQueues : this.cpuQueues
    const colocated = machine.nodes.map((index) => queues[index]).find((queue) => queue)
    const queue = new NodeQueue(
      instance,
      colocated?.resource ?? this.createResource(machine, isDisk),
    )
    queue.resource.queues.push(queue)
    while (queues.length < instance.index) queues.push(null)
    queues[instance.index] = queue
    return queue
  }

  private createResource({ options }: Machine, isDisk: boolean): Resource {
    const { cores = null, disk: bytesPerSecond = Infinity } = {
      ...this.scenario.hardware,
      ...options,
    }
    return {
      isDisk,
      capacity: isDisk ? 1 : cores,
      timePerUnit: isDisk ? 1_000_000 / bytesPerSecond : 1,
      queues: [],
      accountedUntil: this.eventList.now,
    }
  }

  /** Accumulates waiting and running time. Must be called before any change to the queues. */
  private accountTime(resource: Resource): void {
    if (!this.areMetricsEnabled) return
    const { now } = this.eventList
    const time = now - resource.accountedUntil
    resource.accountedUntil = now
    for (const queue of resource.queues) {
      queue.waitTime += time * queue.waiting.length
      queue.runTime += time * queue.running.length
    }
  }

  /** Starts waiting jobs while there is free capacity. */
  private dispatch(resource: Resource): void {
    for (let free = countFreeCapacity(resource); free > 0; free--) {
      const queue = findOldestReady(resource.queues)
      if (queue === null) return
      const job = queue.waiting.shift()!
      queue.running.push(job)
      this.scheduleCompletion(job)
    }
  }

  /**
   * Other jobs may have taken a resumed node's cores or disk. The newest jobs then wait again, and
   * keep their progress.
   */
  private preemptExcess(resource: Resource): void {
    const excess = -countFreeCapacity(resource)
    if (excess <= 0) return
    const newestFirst = resource.queues
      .flatMap(({ instance, running }) => (instance.paused ? [] : running))
      .sort((a, b) => b.sequence - a.sequence)
    for (const job of newestFirst.slice(0, excess)) {
      this.suspend(job)
      removeJobs(job.queue.running, (other) => other === job)
      job.queue.waiting.unshift(job)
    }
  }

  /** Unschedules a job's completion and records its remaining time. */
  private suspend(job: Job): void {
    if (job.due !== null) job.remaining = (job.due - this.eventList.now) / job.queue.slowdown
    job.due = null
  }

  private scheduleCompletion(job: Job): void {
    const { paused, slowdown, index } = job.queue.instance
    job.due =
      paused || this.isManual ? null : this.eventList.now + Math.round(job.remaining * slowdown)
    if (job.due !== null)
      this.eventList.schedule(job.due, entryKinds.workDone, index, job, 0, job.cause)
  }
}

/** Returns how many more jobs can run; negative if a node has resumed on a busy machine. */
function countFreeCapacity({ capacity, queues }: Resource): number {
  let free = capacity ?? Infinity
  for (const { instance, running } of queues) if (!instance.paused) free -= running.length
  return free
}

/** Returns the queue whose next startable job was submitted first. */
function findOldestReady(queues: readonly NodeQueue[]): NodeQueue | null {
  let first: NodeQueue | null = null
  let sequenceMin = Infinity
  for (const queue of queues) {
    const sequence = queue.next?.sequence ?? sequenceMin
    if (sequence >= sequenceMin) continue
    first = queue
    sequenceMin = sequence
  }
  return first
}

/** Removes and unschedules the matching jobs. Returns their number. */
function removeJobs(jobs: Job[], shouldRemove: (job: Job) => boolean): number {
  const before = jobs.length
  for (let index = before - 1; index >= 0; index--)
    if (shouldRemove(jobs[index]!)) jobs.splice(index, 1)[0]!.due = null
  return before - jobs.length
}
