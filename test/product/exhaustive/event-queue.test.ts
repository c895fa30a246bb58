import { expect, it } from 'vitest'

import { NumberedEntries } from '../../simulator/kernel/numbered-entries.ts'

it('the event queue holds more than two million entries, some of them far in the future', () => {
  const queue = new NumberedEntries()
  const count = 2 ** 21 + 10_000
  const timeOf = (number: number) =>
    (Math.imul(number, 0x9e3779b1) >>> 8) * (number % 1_000 === 0 ? 1_000 : 1)
  for (let number = 0; number < count; number++) queue.push(timeOf(number), number)
  expect(queue.size).toBe(count)
  let disorder = 0
  let last = queue.pop()
  for (let popped = 1; popped < count; popped++) {
    const number = queue.pop()
    const order = timeOf(last) - timeOf(number) || last - number
    if (order >= 0) disorder++
    last = number
  }
  expect(disorder).toBe(0)
  expect(queue.pop()).toBe(-1)
})
