import type { Micros } from '../../../simulator/kernel/time.ts'
import type { AsyncContext } from '../../shared/sockets/socket-host.ts'

/** The node timer names under which tasks appear in the trace. */
export const taskKinds = ['timer', 'immediate', 'disk', 'system'] as const

export interface Task {
  readonly kind: (typeof taskKinds)[number]
  readonly context: AsyncContext
  readonly run: () => void
  /** The due time on the process's monotonic clock. */
  at: Micros
  /** The delay that the program gave a timer; `undefined` for other tasks. */
  duration: Micros | undefined
  /** Breaks ties in scheduling order. */
  sequence: number
  /** Position in the heap, or -1 if the task is not scheduled. */
  heapIndex: number
}

function isBefore(a: Task, b: Task): boolean {
  return a.at < b.at || (a.at === b.at && a.sequence < b.sequence)
}

/**
 * A process's scheduled tasks, as a binary heap ordered by (time, sequence). Times are monotonic,
 * so changes to the node's wall clock do not reorder them.
 */
export class TaskQueue {
  private readonly heap: Task[] = []
  private nextSequence = 0

  get first(): Task | undefined {
    return this.heap[0]
  }

  /** How often a task has been scheduled or rescheduled. */
  get setCount(): number {
    return this.nextSequence
  }

  listDue(now: Micros): Task[] {
    return this.heap.filter(({ at }) => at <= now).sort((a, b) => (isBefore(a, b) ? -1 : 1))
  }

  /** Schedules or reschedules a task. */
  set(task: Task, at: Micros): Task {
    task.at = at
    task.sequence = this.nextSequence++
    this.sift(task, task.heapIndex < 0 ? this.heap.push(task) - 1 : task.heapIndex)
    return task
  }

  cancel(task: Task | null): void {
    if (task === null || task.heapIndex < 0) return
    const last = this.heap.pop()!
    if (last !== task) this.sift(last, task.heapIndex)
    task.heapIndex = -1
  }

  private sift(task: Task, heapIndex: number): void {
    const { heap } = this
    for (
      ;
      heapIndex > 0 && isBefore(task, heap[(heapIndex - 1) >> 1]!);
      heapIndex = (heapIndex - 1) >> 1
    )
      this.put(heap[(heapIndex - 1) >> 1]!, heapIndex)
    for (let child = 2 * heapIndex + 1; child < heap.length; child = 2 * heapIndex + 1) {
      if (child + 1 < heap.length && isBefore(heap[child + 1]!, heap[child]!)) child++
      if (isBefore(task, heap[child]!)) break
      this.put(heap[child]!, heapIndex)
      heapIndex = child
    }
    this.put(task, heapIndex)
  }

  private put(task: Task, heapIndex: number): void {
    this.heap[heapIndex] = task
    task.heapIndex = heapIndex
  }
}
