import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { checkLinearizability } from '../../../../src/simulator/checkers/linearizability/check.ts'
import { impossible } from '../../../../src/simulator/checkers/linearizability/model.ts'
import { cases } from '../../../cases.ts'
import { isLinearizableByDefinition, isLinearizationOf } from './by-definition.ts'
import { histories, subjects } from './random-histories.ts'

describe.each(subjects)('$name', (subject) => {
  const { model } = subject

  test('the verdict matches the definition on histories with corrupted outputs', {
    tags: 'slow',
  }, async () => {
    const seen = { linearizable: 0, 'not-linearizable': 0, unknown: 0 }
    await fc.assert(
      fc.property(histories(subject, { most: 7, lies: true }), (history) => {
        const { verdict } = checkLinearizability(history, model, { explain: false })
        seen[verdict]++
        expect(verdict === 'linearizable').toBe(isLinearizableByDefinition(history, model))
      }),
      { numRuns: cases(1500) },
    )
    expect(seen.linearizable).toBeGreaterThan(cases(100))
    expect(seen['not-linearizable']).toBeGreaterThan(cases(100))
    expect(seen.unknown).toBe(0)
  })

  test('a history of a real object is linearizable, and the witness is a linearization', async () => {
    await fc.assert(
      fc.property(histories(subject, { most: 25, lies: false }), (history) => {
        const result = checkLinearizability(history, model, { witness: true })
        if (result.verdict !== 'linearizable') throw new Error(result.verdict)
        for (const { operations } of result.linearizations!) {
          const part = history.filter((operation) => operations.includes(operation))
          expect(isLinearizationOf(operations, part, model)).toBe(true)
        }
        const explained = new Set(result.linearizations!.flatMap(({ operations }) => operations))
        const unexplained = history.filter(
          (operation) => operation.outcome === 'ok' && !explained.has(operation),
        )
        expect(unexplained).toEqual([])
      }),
      { numRuns: cases(200) },
    )
  })
})

test('the explanation of a violation says if the model mutates its state', () => {
  const model = {
    name: 'list',
    initial: () => ({ items: [] }),
    step: (state, input, output) => (state.items.push(input) === output ? state : impossible),
  }
  const { violation } = checkLinearizability(
    [
      { process: 'a', input: 'x', outcome: 'ok', output: 2, invoked: 0, returned: 2 },
      { process: 'b', input: 'y', outcome: 'ok', output: 1, invoked: 1, returned: 3 },
      { process: 'a', input: 'z', outcome: 'ok', output: 3, invoked: 4, returned: 5 },
    ],
    model,
  )
  expect(violation.explanation).toContain('mutates its state')
})
