import { EventQueue, headerWords } from '../../../src/simulator/kernel/event-queue.ts'

/**
 * Wraps the queue so that each entry holds a number. Entries are allocated on push and released on
 * pop.
 */
export class NumberedEntries {
  private readonly queue = new EventQueue()

  get size(): number {
    return this.queue.listPending().length
  }

  get time(): number {
    return this.queue.time
  }

  push(time: number, number: number): void {
    const entry = this.queue.allocate()
    this.queue.words[entry + headerWords] = number
    this.queue.push(time, entry)
  }

  has(time: number): boolean {
    return this.queue.has(time)
  }

  nextTime(): number {
    // A pop with nothing due peeks ahead, and may cascade the wheel.
    this.queue.pop(-1)
    return this.queue.listPending()[0]?.time ?? Infinity
  }

  pop(limit?: number): number {
    const entry = this.queue.pop(limit)
    if (entry < 0) return -1
    const number = this.number(entry)
    this.queue.release(entry)
    return number
  }

  pending(): { time: number; number: number }[] {
    return this.queue.listPending().map(({ time, entry }) => ({ time, number: this.number(entry) }))
  }

  private number(entry: number): number {
    return this.queue.words[entry + headerWords]!
  }
}
