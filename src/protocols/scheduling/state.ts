import type { Micros } from '../../kernel/time.ts'
import type { Connection, Context, NodeId } from '../../node/context.ts'
import type { AttemptId, SchedulingMessage } from './messages.ts'
import type { SchedulerSettings } from './options.ts'
import { nothing, type Resources } from './resources.ts'

export interface Place {
  readonly machine: string
  readonly rack: string | null
}

export interface RegisteredWorker extends Place {
  readonly id: NodeId
  readonly connection: Connection
  readonly capacity: Resources
  free: Resources
  unansweredPings: number
}

export interface Task {
  status: 'idle' | 'inProgress' | 'completed'
  /** Those that run. */
  attempts: AttemptId[]
  /** Where its data is. */
  readonly near: readonly Place[]
}

export interface Attempt {
  readonly id: AttemptId
  readonly set: string
  /** The job of its set, by its place among the submissions. */
  readonly job: number
  readonly index: number
  readonly worker: NodeId
  readonly since: Micros
  /** A second attempt has been asked for. */
  isStraggler: boolean
}

/** Tasks that can run side by side: the maps of a job, or a stage. */
export interface TaskSet {
  readonly name: string
  readonly job: number
  readonly user: string
  /** When its job was submitted, µs. */
  readonly since: Micros
  readonly demand: Resources
  readonly tasks: Task[]
  readonly counts: Record<Task['status'], number>
  /** Stacks of idle tasks by where they like to run; those that are no longer idle go when they come to the top. */
  readonly queues: Record<string, number[]>
  stragglers: AttemptId[]
  /** Of attempts that succeeded, in rising order. */
  readonly durations: Micros[]
  /** How far from its data the last task was launched: 0 on its machine, 1 in its rack, 2 anywhere. */
  level: number
  /** Since when it passes over free workers. */
  skippingSince: Micros | null
  /** Nothing of it is to be launched for now. */
  isHeld: boolean
  /** Workers on which its tasks have failed. */
  shunned: NodeId[]
}

export interface User {
  readonly weight: number
  readonly minShare: number
  used: Resources
  /** What its idle tasks need, but for those that are held. */
  waiting: Resources
  /** The oldest job first. */
  readonly sets: string[]
  starvedSince: Micros | null
  /** The lower, the sooner it is served; among equals, who has waited longest. */
  rank: number
  turn: number
}

/** What a master knows of its workers and their tasks. */
export interface Scheduler {
  readonly workers: Record<NodeId, RegisteredWorker>
  /** How many of them each machine has. */
  readonly machines: Record<string, number>
  total: Resources
  /** Those that have tasks. */
  readonly users: Record<string, User>
  readonly ranking: string[]
  turns: number
  readonly sets: Record<string, TaskSet>
  /** Those that run, the oldest first. */
  readonly attempts: Record<AttemptId, Attempt>
  launched: number
  lostWorkers: number
  /** The workers for which there may be something new. */
  toOffer: NodeId[] | 'all'
  /** For how long it has had tasks, µs, by its ticks. */
  busyFor: Micros
  isTicking: boolean
  /** Why an attempt last failed. */
  trouble: string | null
}

export const schedulerTimeouts = ['tick', 'ping'] as const
export type SchedulerTimeout = (typeof schedulerTimeouts)[number]
export type SchedulerContext = Omit<
  Context<SchedulingMessage, SchedulerSettings, SchedulerTimeout>,
  'cancelWork'
>

export const newScheduler = (): Scheduler => ({
  workers: {},
  machines: {},
  total: nothing,
  users: {},
  ranking: [],
  turns: 0,
  sets: {},
  attempts: {},
  launched: 0,
  lostWorkers: 0,
  toOffer: [],
  busyFor: 0,
  isTicking: false,
  trouble: null,
})
