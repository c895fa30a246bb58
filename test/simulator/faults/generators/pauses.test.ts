import { expect, test } from 'vitest'
import { pauses } from '../../../../src/simulator/faults/generators/pauses.ts'
import { UsageError } from '../../../../src/simulator/kernel/errors.ts'
import { Random } from '../../../../src/simulator/kernel/random.ts'
import { ms, seconds } from '../../../../src/simulator/kernel/time.ts'
import { countMaxDown } from './count-down-nodes.ts'

const options = { every: ms(100), lastFor: [ms(10), seconds(1)] } as const
const context = { nodes: ['n1', 'n2', 'n3', 'n4', 'n5'], until: seconds(30) }

test('pauses stay within their budget, by default a minority', () => {
  for (const [atMost, most] of [
    [undefined, 2],
    [1, 1],
    [4, 4],
  ] as const) {
    const generator = pauses({ ...options, ...(atMost && { atMost }) })
    const drawn = Array.from({ length: 20 }, (_, seed) =>
      countMaxDown(generator.generate(new Random(`${seed}`), context)),
    )
    expect(Math.max(...drawn)).toBe(most)
  }
})

test('pauses with invalid timing are rejected', () => {
  expect(() => pauses({ ...options, every: -1 })).toThrow(UsageError)
  expect(() => pauses({ ...options, lastFor: [ms(2), ms(1)] })).toThrow('pauses({ lastFor })')
})
