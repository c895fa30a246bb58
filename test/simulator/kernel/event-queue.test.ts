import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { listCapacity } from '../../../src/simulator/kernel/sorted-list.ts'
import { cases } from '../../cases.ts'
import { NumberedEntries } from './numbered-entries.ts'

/** The reference model: an array sorted by time and then by insertion. */
class SortedArray {
  entries: { time: number; number: number }[] = []

  push(time: number, number: number): void {
    const after = this.entries.findIndex((entry) => entry.time > time)
    this.entries.splice(after < 0 ? this.entries.length : after, 0, { time, number })
  }
}

type Operation =
  | { readonly push: number }
  | { readonly popWithin: number }
  | { readonly look: 'pop' | 'next time' | 'pending' }

const wait = fc.oneof(
  { weight: 4, arbitrary: fc.integer({ min: 0, max: 3 }) },
  { weight: 4, arbitrary: fc.integer({ min: 0, max: 10_000_000 }) },
  { weight: 2, arbitrary: fc.integer({ min: 0, max: 2 ** 33 }) },
  { weight: 1, arbitrary: fc.integer({ min: 2 ** 32 - 2, max: 2 ** 32 + 2 }) },
  { weight: 1, arbitrary: fc.integer({ min: 0, max: 2 ** 45 }) },
)
const operation: fc.Arbitrary<Operation> = fc.oneof(
  { weight: 5, arbitrary: wait.map((push) => ({ push })) },
  { weight: 4, arbitrary: fc.constant({ look: 'pop' } as const) },
  { weight: 1, arbitrary: wait.map((popWithin) => ({ popWithin })) },
  {
    weight: 2,
    arbitrary: fc.constantFrom({ look: 'next time' } as const, { look: 'pending' }),
  },
)

/**
 * Applies the same operations to a queue and to the model, and compares them. Push times are
 * relative to the last pop.
 */
function compare(queue: NumberedEntries, operations: readonly Operation[]): void {
  const model = new SortedArray()
  let now = 0
  let numbers = 0
  const pop = () => {
    const expected = model.entries.shift()
    expect(queue.pop()).toBe(expected?.number ?? -1)
    now = expected?.time ?? now
    if (expected !== undefined) expect(queue.time).toBe(now)
  }
  const popWithin = (span: number) => {
    if ((model.entries[0]?.time ?? Infinity) <= now + span) pop()
    else expect(queue.pop(now + span)).toBe(-1)
  }
  for (const { push, popWithin: span, look } of operations as {
    push?: number
    popWithin?: number
    look?: string
  }[]) {
    if (push !== undefined) {
      expect(queue.has(now + push)).toBe(model.entries.some(({ time }) => time === now + push))
      queue.push(now + push, numbers)
      model.push(now + push, numbers++)
    } else if (span !== undefined) popWithin(span)
    else if (look === 'pop') pop()
    else if (look === 'next time') expect(queue.nextTime()).toBe(model.entries[0]?.time ?? Infinity)
    else expect(queue.pending()).toEqual(model.entries)
  }
  expect(queue.size).toBe(model.entries.length)
  while (model.entries.length > 0) pop()
  const { time } = queue
  expect(queue.pop()).toBe(-1)
  expect(queue.time).toBe(time)
  expect(queue.nextTime()).toBe(Infinity)
}

/** Creates a queue that has already switched to the timing wheel. */
function createWheelQueue(): NumberedEntries {
  const queue = new NumberedEntries()
  for (let number = 0; number <= listCapacity; number++) queue.push(0, number)
  while (queue.pop() >= 0);
  return queue
}

describe.each([
  ['the event queue', () => new NumberedEntries()],
  ['the event queue after many entries', createWheelQueue],
])('%s', (_, newQueue) => {
  it('pops in order of time and insertion, for any mix of pushes, pops and peeks', async () => {
    const operations = fc.array(operation, { maxLength: 300, size: 'max' })
    await fc.assert(
      fc.property(operations, (ops) => compare(newQueue(), ops)),
      { numRuns: cases(200) },
    )
  })

  it('pops entries of one time in the order of their push', () => {
    const queue = newQueue()
    for (let number = 0; number < 1_000; number++) queue.push(number % 3, number)
    const popped = Array.from({ length: 1_000 }, () => queue.pop())
    expect(popped).toEqual([...popped].sort((a, b) => (a % 3) - (b % 3) || a - b))
  })

  it('keeps the order of ties between an overflow entry and a later direct push', () => {
    const queue = newQueue()
    const far = 2 ** 40
    queue.push(far, 1)
    queue.push(5, 0)
    expect(queue.pop()).toBe(0)
    expect(queue.nextTime()).toBe(far)
    queue.push(far, 2)
    expect([queue.pop(), queue.pop(), queue.pop()]).toEqual([1, 2, -1])
  })

  it('accepts a time earlier than one it has already peeked at, within or beyond the horizon', () => {
    for (const ahead of [1_000, 2 ** 31, 2 ** 32 + 1, 2 ** 40]) {
      const queue = newQueue()
      queue.push(ahead + 2 ** 32, 2)
      expect(queue.nextTime()).toBe(ahead + 2 ** 32)
      queue.push(7, 0)
      queue.push(8, 1)
      expect(queue.pending().map(({ time }) => time)).toEqual([7, 8, ahead + 2 ** 32])
      expect([queue.pop(), queue.pop(), queue.pop()]).toEqual([0, 1, 2])
    }
  })

  it('moves overflow entries into the wheel after its storage has grown', () => {
    const queue = newQueue()
    for (let number = 0; number < 200; number++) queue.push(2 ** 31 + number, number)
    expect(Array.from({ length: 201 }, () => queue.pop())).toEqual([...Array(200).keys(), -1])
  })

  it('lists the pending entries in order after a pop and after a peek', () => {
    const queue = newQueue()
    for (const [number, time] of [30, 10, 20].entries()) queue.push(time, number)
    expect(queue.pop()).toBe(1)
    for (let look = 0; look < 2; look++) {
      expect(queue.size).toBe(2)
      expect(queue.pending()).toEqual([
        { time: 20, number: 2 },
        { time: 30, number: 0 },
      ])
      expect(queue.nextTime()).toBe(20)
    }
    expect(queue.pop()).toBe(2)
  })

  it('keeps the order of ties over two million pushes', { tags: 'slow' }, () => {
    const queue = newQueue()
    let expected = 0
    let wrong = 0
    queue.push(0, 0)
    queue.push(0, 1)
    queue.push(0, 2)
    // Three entries are always pending; every time is shared by several.
    for (let pushes = 3; pushes < 2 ** 21 + 1_000; pushes++) {
      if (queue.pop() !== expected++) wrong++
      queue.push(Math.floor(pushes / 5), pushes)
    }
    expect(wrong).toBe(0)
    expect(queue.pending().map(({ number }) => number)).toEqual([
      expected,
      expected + 1,
      expected + 2,
    ])
  })

  it('keeps the order of ties across wheel levels, in full and sparse buckets', () => {
    const queue = newQueue()
    // Every entry of a round is due at its end, whichever level of the wheel it was put into.
    const end = 40_000_000
    const times = Array.from({ length: 400 }, (_, index) => end - Math.floor(end / (index + 1)))
    for (const [number, time] of times.entries()) queue.push(time, number)
    let number = times.length
    const due: number[] = []
    for (const time of times) {
      expect(queue.nextTime()).toBe(time)
      due.push(number)
      queue.pop()
      queue.push(end, number++)
    }
    expect(Array.from(due, () => queue.pop())).toEqual(due)
  })
})
