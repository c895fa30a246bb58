// The life cycle of task sets (groups of parallel tasks) and attempts (executions of one task).
// Each user's `used` and `waiting` track the resources of its running and its idle tasks.

import { without } from '../../../protocols/problems/node-lists.ts'
import { partitionPoint } from '../../../simulator/data/collections.ts'
import type { NodeId } from '../../../simulator/node/context.ts'
import { enqueue } from './locality.ts'
import { getSubmitTime, type Submission } from './options.ts'
import { insertIntoRanking, removeFromRanking } from './ranking.ts'
import { addResources, fits, noResources } from './resources.ts'
import type { Attempt, Scheduler, SchedulerContext, Task, TaskSet } from './state.ts'

/** A task set as submitted by a framework. */
export interface NewTaskSet {
  readonly name: string
  readonly job: number
  readonly submission: Submission
  /** For each task, the nodes that hold its data, or `null` if it is already completed. */
  readonly near: readonly (readonly NodeId[] | null)[]
}

export function openSet(
  scheduler: Scheduler,
  { name, job, submission, near }: NewTaskSet,
  ctx: SchedulerContext,
): TaskSet {
  const { user = submission.name, demand = { cpus: 1, memory: 1 } } = submission
  const set: TaskSet = {
    name,
    job,
    // FIFO is implemented as a single user, because one user's jobs run in submission order.
    user: ctx.options.policy === 'fifo' ? 'everybody' : user,
    // The job's submission time.
    since: getSubmitTime(submission),
    demand,
    tasks: near.map((nodes) => ({
      status: 'completed',
      attempts: [],
      near: (nodes ?? []).map((node) => ctx.locate(node)),
    })),
    counts: { idle: 0, inProgress: 0, completed: near.length },
    queues: {},
    stragglers: [],
    durations: [],
    // Delay scheduling: the locality level of the last launch (0 is node-local), and when the set
    // began skipping free workers to wait for a closer one.
    level: 0,
    skippingSince: null,
    isHeld: false,
    // The workers excluded because tasks of this set failed on them.
    shunned: [],
  }
  if (!(set.user in scheduler.users)) addUser(scheduler, set.user, ctx)
  const { sets } = scheduler.users[set.user]!
  const isOlder = (other: TaskSet) => (other.since - set.since || other.job - job) <= 0
  insertSorted(sets, name, (other) => isOlder(scheduler.sets[other]!))
  scheduler.sets[name] = set
  for (let index = near.length - 1; index >= 0; index--)
    if (near[index] !== null) setStatus(scheduler, set, index, 'idle')
  return set
}

function addUser(scheduler: Scheduler, name: string, ctx: SchedulerContext): void {
  const { weight = 1, minShare = 0 } = ctx.options.users[name] ?? {}
  scheduler.users[name] = {
    weight,
    minShare,
    used: noResources,
    waiting: noResources,
    sets: [],
    starvedSince: null,
    rank: 0,
    // Breaks ties in rank: the user with the lower `turn` has waited longer and is served first.
    turn: scheduler.turns++,
  }
  insertIntoRanking(scheduler, name, ctx.options)
}

/** Removes a set, if it exists, and kills its running attempts. */
export function closeSet(scheduler: Scheduler, name: string, ctx: SchedulerContext): void {
  const set = scheduler.sets[name]
  if (set === undefined) return
  setHeld(scheduler, set, true)
  for (const { attempts } of set.tasks)
    for (const id of attempts) killAttempt(scheduler, scheduler.attempts[id]!, ctx)
  const { sets } = scheduler.users[set.user]!
  sets.splice(sets.indexOf(name), 1)
  delete scheduler.sets[name]
  if (sets.length > 0) return
  removeFromRanking(scheduler, set.user)
  delete scheduler.users[set.user]
}

/** Puts the launching of a set's tasks on hold, or resumes it. */
export function setHeld(scheduler: Scheduler, set: TaskSet, isHeld: boolean): void {
  if (set.isHeld === isHeld) return
  set.isHeld = isHeld
  set.skippingSince = null
  addWaiting(scheduler, set, isHeld ? -set.counts.idle : set.counts.idle)
}

export function setStatus(
  scheduler: Scheduler,
  set: TaskSet,
  index: number,
  status: Task['status'],
): void {
  const task = set.tasks[index]!
  const { idle } = set.counts
  set.counts[task.status]--
  set.counts[status]++
  task.status = status
  if (status === 'idle') enqueue(set, index)
  if (!set.isHeld) addWaiting(scheduler, set, set.counts.idle - idle)
}

function addWaiting(scheduler: Scheduler, set: TaskSet, taskCount: number): void {
  const user = scheduler.users[set.user]!
  user.waiting = addResources(user.waiting, set.demand, taskCount)
  // New tasks may fit any worker.
  if (taskCount > 0) scheduler.toOffer = 'all'
}

/**
 * Records a successful attempt and kills the task's other attempts. Returns whether the whole set
 * is now complete.
 */
export function completeAttempt(
  scheduler: Scheduler,
  attempt: Attempt,
  ctx: SchedulerContext,
): boolean {
  const set = scheduler.sets[attempt.set]!
  const task = set.tasks[attempt.index]!
  if (task.attempts[0] !== attempt.id) ctx.note('a backup attempt wins')
  const duration = ctx.steadyNow - attempt.since
  insertSorted(set.durations, duration, (other) => other <= duration)
  setStatus(scheduler, set, attempt.index, 'completed')
  releaseAttempt(scheduler, attempt, ctx)
  for (const id of task.attempts) killAttempt(scheduler, scheduler.attempts[id]!, ctx)
  return set.counts.completed === set.tasks.length
}

/** Frees the resources immediately: the connection delivers `kill` before the next `launch`. */
export function killAttempt(scheduler: Scheduler, attempt: Attempt, ctx: SchedulerContext): void {
  ctx.send(scheduler.workers[attempt.worker]!.connection, { type: 'kill', attempt: attempt.id })
  releaseAttempt(scheduler, attempt, ctx)
}

/** Frees an attempt's resources. An unfinished task with no attempts left becomes idle again. */
export function releaseAttempt(
  scheduler: Scheduler,
  attempt: Attempt,
  ctx: SchedulerContext,
): void {
  const set = scheduler.sets[attempt.set]!
  const task = set.tasks[attempt.index]!
  delete scheduler.attempts[attempt.id]
  task.attempts = without(task.attempts, attempt.id)
  chargeResources(scheduler, attempt, -1, ctx)
  if (scheduler.toOffer !== 'all') scheduler.toOffer.push(attempt.worker)
  if (task.status === 'inProgress' && task.attempts.length === 0)
    setStatus(scheduler, set, attempt.index, 'idle')
}

/** Allocates (`sign` 1) or frees (`sign` -1) an attempt's resources, and re-ranks its user. */
export function chargeResources(
  scheduler: Scheduler,
  attempt: Attempt,
  sign: 1 | -1,
  ctx: SchedulerContext,
): void {
  const { sets, users, workers } = scheduler
  const set = sets[attempt.set]!
  const [user, worker] = [users[set.user]!, workers[attempt.worker]!]
  user.used = addResources(user.used, set.demand, sign)
  worker.free = addResources(worker.free, set.demand, -sign)
  removeFromRanking(scheduler, set.user)
  if (sign > 0) user.turn = scheduler.turns++
  insertIntoRanking(scheduler, set.user, ctx.options)
}

/**
 * Stops scheduling a set's tasks on a worker where one has failed: adds it to the set's excluded
 * workers (`shunned`), and records the failure message in `trouble`.
 */
export function excludeWorker(
  scheduler: Scheduler,
  set: TaskSet,
  worker: NodeId,
  reason: string,
): void {
  scheduler.trouble = `${set.name} on ${worker}: ${reason}`
  set.shunned = [worker, ...without(set.shunned, worker)]
  limitExcludedWorkers(scheduler, set)
}

/** Excludes at most a third of the workers: beyond that, the tasks are more likely at fault. */
export function limitExcludedWorkers({ workers }: Scheduler, set: TaskSet): void {
  if (set.shunned.length === 0) return
  const eligible = Object.values(workers).filter(({ capacity }) => fits(set.demand, capacity))
  set.shunned = set.shunned.slice(0, Math.round(eligible.length / 3))
}

function insertSorted<Item>(sorted: Item[], item: Item, isBefore: (other: Item) => boolean): void {
  sorted.splice(partitionPoint(sorted, isBefore), 0, item)
}
