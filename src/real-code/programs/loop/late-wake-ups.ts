import type { Micros } from '../../../simulator/kernel/time.ts'
import { orderAfterWakeUp, type WakeUps } from '../../shared/loop/wake-ups.ts'
import type { Jobs } from './jobs.ts'
import type { Task, TaskQueue } from './task-queue.ts'

interface ProcessLoop {
  readonly tasks: TaskQueue
  readonly jobs: Jobs
  readonly steadyNow: Micros
  readonly closingSocketCount: number
  skipsImmediates: boolean
  schedule(kind: Task['kind'], delay: Micros, run: () => void): Task
}

/** Holds back the tasks of a process while a fault delays its wake-up, and then runs them. */
export class LateWakeUps {
  /** While a wake-up is delayed, no task runs before this time. */
  resumesAt: Micros | null = null
  private readonly loop: ProcessLoop
  private readonly wakeUps: WakeUps

  constructor(loop: ProcessLoop, wakeUps: WakeUps) {
    this.loop = loop
    this.wakeUps = wakeUps
  }

  get isLate(): boolean {
    return this.resumesAt !== null
  }

  addTimer(dueAt: Micros): void {
    this.wakeUps.addTimer(dueAt)
  }

  /** Returns whether a fault makes the process wake late for the timer that is due. */
  postponeWakeUp(now: Micros): boolean {
    const { first } = this.loop.tasks
    if (first?.kind === 'immediate') return this.postponeIteration()
    if (first?.duration === undefined || first.at > now) return false
    const delay = this.wakeUps.begin(first.at, first.duration)
    if (delay > 0) this.resumesAt = now + delay
    return delay > 0
  }

  /** Returns whether a fault delays the iteration for which immediates are waiting. */
  postponeIteration(): boolean {
    const { loop } = this
    // Node.js emits `close` in the iteration that has closed a socket.
    if (loop.closingSocketCount > 0) return false
    const delay = this.wakeUps.beginIteration(loop.steadyNow)
    if (delay === 0) return false
    this.resumesAt = loop.schedule('immediate', delay, () => {}).at
    loop.skipsImmediates = true
    return true
  }

  runOverdueTasks(now: Micros): void {
    const { tasks, jobs } = this.loop
    this.resumesAt = null
    for (const task of orderAfterWakeUp(tasks.listDue(now))) {
      // An earlier callback may have cancelled or refreshed it.
      if (task.heapIndex < 0 || task.at > now) continue
      tasks.cancel(task)
      jobs.run(task.run, task.context)
    }
  }
}
