import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import type { Operation } from '../../../../src/simulator/checkers/history.ts'
import { checkLinearizability } from '../../../../src/simulator/checkers/linearizability/check.ts'
import { withDrainOrder } from '../../../../src/simulator/checkers/models/drain-order.ts'
import { queue } from '../../../../src/simulator/checkers/models/queue.ts'
import type {
  QueueInput,
  QueueOutput,
} from '../../../../src/simulator/checkers/models/queue-operations.ts'
import { decideByOrder } from '../../../../src/simulator/checkers/models/queue-order.ts'
import { cases } from '../../../cases.ts'
import { isLinearizableByDefinition, isLinearizationOf } from '../linearizability/by-definition.ts'

type QueueOperation = Operation<QueueInput, QueueOutput>

/**
 * Up to four enqueues of different values and four dequeues of any of them or of nothing, in random
 * intervals.
 */
const histories: fc.Arbitrary<QueueOperation[]> = fc
  .record({
    enqueues: fc.array(fc.boolean(), { maxLength: 4 }),
    dequeues: fc.array(fc.option(fc.integer({ min: 0, max: 3 })), { maxLength: 4 }),
    order: fc.shuffledSubarray([...Array(16).keys()], { minLength: 16 }),
    isNarrow: fc.boolean(),
  })
  .map(({ enqueues, dequeues, order, isNarrow }) => {
    const operations: QueueOperation[] = []
    const interval = () => {
      const [a, b] = [order[2 * operations.length]!, order[2 * operations.length + 1]!]
      // Narrow intervals overlap less, which gives more precedence constraints.
      const invoked = 2 * Math.min(a, b)
      return {
        invoked,
        returned: isNarrow ? Math.min(2 * Math.max(a, b), invoked + 5) : 2 * Math.max(a, b),
      }
    }
    enqueues.forEach((isSure, value) => {
      const { invoked, returned } = interval()
      const outcome = isSure || value % 2 === 0 ? 'ok' : 'indeterminate'
      const input = { f: 'enqueue', value } as const
      operations.push({
        process: `e${value}`,
        input,
        outcome,
        invoked,
        returned: outcome === 'ok' ? returned : null,
      })
    })
    dequeues.forEach((output, i) => {
      operations.push({
        process: `d${i}`,
        input: { f: 'dequeue' },
        outcome: 'ok',
        output,
        ...interval(),
      })
    })
    return operations.sort((a, b) => a.invoked - b.invoked)
  })

test('the queue decision procedure matches the definition for unique values, and gives a witness', async () => {
  const model = queue()
  const seen = { yes: 0, no: 0 }
  await fc.assert(
    fc.property(histories, (history) => {
      const settled = decideByOrder(history)!
      expect(settled.linearizable).toBe(isLinearizableByDefinition(history, model))
      seen[settled.linearizable ? 'yes' : 'no']++
      if (settled.linearizable)
        expect(isLinearizationOf(settled.order(), history, model)).toBe(true)
    }),
    { numRuns: cases(5000) },
  )
  expect(seen.yes).toBeGreaterThan(cases(300))
  expect(seen.no).toBeGreaterThan(cases(300))
})

test('the dequeues of a drain are linearized in order, regardless of interleaving', {
  tags: 'slow',
}, async () => {
  const seen = { yes: 0, no: 0 }
  const drains = fc.tuple(histories, fc.nat({ max: 4 })).map(([history, size]) => {
    const taken = history
      .filter(({ input, output }) => input.f === 'dequeue' && output !== null)
      .slice(0, size)
    const { invoked } = taken[0] ?? { invoked: 0 }
    const last = Math.max(...taken.map(({ returned }) => returned!))
    return history
      .map((operation) => {
        const index = taken.indexOf(operation)
        if (index < 0) return operation
        const input = { f: 'dequeue', drain: ['d', index] } as const
        // They share the drain's interval, at distinct positions.
        return { ...operation, input, invoked: invoked + index / 8, returned: last + index / 8 }
      })
      .sort((a, b) => a.invoked - b.invoked)
  })
  await fc.assert(
    fc.property(drains, (spread) => {
      const positions = spread.flatMap(({ invoked, returned }) =>
        returned === null ? invoked : [invoked, returned],
      )
      const places = new Map(
        positions.sort((a, b) => a - b).map((position, index) => [position, index]),
      )
      const history = spread.map((operation) => ({
        ...operation,
        invoked: places.get(operation.invoked)!,
        returned: operation.returned === null ? null : places.get(operation.returned)!,
      }))
      const model = withDrainOrder(history, queue())
      const expected = isLinearizableByDefinition(history, model)
      const settled = decideByOrder(history)!
      expect(settled.linearizable).toBe(expected)
      if (settled.linearizable)
        expect(isLinearizationOf(settled.order(), history, model)).toBe(true)
      const searched = checkLinearizability(history, { ...queue(), settle: () => undefined })
      expect(searched.verdict).toBe(expected ? 'linearizable' : 'not-linearizable')
      seen[expected ? 'yes' : 'no']++
    }),
    { numRuns: cases(1000) },
  )
  expect(seen.yes).toBeGreaterThan(cases(100))
  expect(seen.no).toBeGreaterThan(cases(100))
})

test('a violation is refused only if an enqueued null may explain it', () => {
  const enqueue = (value: unknown) => ({ input: { f: 'enqueue', value } }) as const
  const dequeue = (output: unknown) => ({ input: { f: 'dequeue' }, output }) as const
  const check = (operations: Pick<QueueOperation, 'input' | 'output'>[], overlap = false) =>
    checkLinearizability(
      operations.map(
        (operation, index): QueueOperation => ({
          ...operation,
          process: `c${index}`,
          outcome: 'ok',
          invoked: 2 * index,
          returned: 2 * index + (overlap ? 3 : 1),
        }),
      ),
      queue(),
    ).verdict
  expect(() => check([enqueue(null), dequeue(null)])).toThrow('to enqueue null')
  expect(check([enqueue(null), dequeue(null)], true)).toBe('linearizable')
  expect(check([dequeue(null), enqueue(null)])).toBe('linearizable')
  expect(check([enqueue(1), enqueue(null), dequeue(null)])).toBe('not-linearizable')
  expect(check([enqueue(null), dequeue(null), dequeue(7)])).toBe('not-linearizable')
})
