import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import type { Operation } from '../../../../src/simulator/checkers/history.ts'
import { checkLinearizability } from '../../../../src/simulator/checkers/linearizability/check.ts'
import { weaken } from '../../../../src/simulator/checkers/linearizability/minimal-history.ts'
import { impossible } from '../../../../src/simulator/checkers/linearizability/model.ts'
import {
  type CasRegisterInput,
  casRegister,
} from '../../../../src/simulator/checkers/models/cas-register.ts'
import { cases } from '../../../cases.ts'
import { apply, isLinearizableByDefinition, precedes } from './by-definition.ts'
import { histories, subjects } from './random-histories.ts'

describe.each(subjects)('$name', (subject) => {
  const { model } = subject
  const isLinearizable = (history: Parameters<typeof isLinearizableByDefinition>[0]) =>
    isLinearizableByDefinition(history, model)

  test('a violation has a correct minimal history, stuck operation and partial linearizations', {
    tags: 'slow',
  }, async () => {
    let violations = 0
    await fc.assert(
      fc.property(histories(subject, { most: 7, lies: true }), (history) => {
        const result = checkLinearizability(history, model)
        if (result.verdict !== 'not-linearizable') return
        violations++
        const { minimal, isMinimal, stuck, partials, lastState, explanation } = result.violation!

        // The minimal history fails, and passes once any completed operation in it is weakened.
        expect(isMinimal).toBe(true)
        expect(isLinearizable(minimal)).toBe(false)
        for (const operation of minimal.filter(({ outcome }) => outcome !== 'indeterminate')) {
          const rest = minimal.flatMap((other) =>
            other === operation ? (weaken(other, model) ?? []) : other,
          )
          expect(isLinearizable(rest)).toBe(true)
        }

        // The history is linearizable up to the stuck operation's return, and not including it.
        const until = (position: number) =>
          history
            .filter(({ invoked }) => invoked < position)
            .flatMap((operation) =>
              operation.returned !== null && operation.returned >= position
                ? (weaken(operation, model) ?? [])
                : operation,
            )
        const key = model.key?.(stuck.input)
        const onKey = (part: typeof history) =>
          typeof key === 'string' ? part.filter(({ input }) => model.key!(input) === key) : part
        if (model.name !== 'multi-register' && typeof key === 'string') {
          expect(isLinearizable(onKey(until(stuck.returned!)))).toBe(true)
          expect(isLinearizable(onKey(until(stuck.returned! + 1)))).toBe(false)
        }

        // Every partial linearization explains all earlier returns, leads to its state, and cannot
        // be extended.
        const states = partials.map(({ state }) => JSON.stringify(state))
        expect(new Set(states).size).toBe(states.length)
        expect(lastState).toEqual(partials[0]!.state)
        for (const { operations, state } of partials) {
          const inOrder = (operation: Operation, i: number) =>
            !operations.slice(0, i).some((earlier) => precedes(operation, earlier))
          expect(operations.every(inOrder)).toBe(true)
          let reached: unknown = model.initial()
          for (const operation of operations) reached = apply(model, reached, operation)
          expect(reached).not.toBe(impossible)
          expect(reached).toEqual(state)
          expect(operations).not.toContain(stuck)
          const didAsForgotten = operations.some(({ invoked }) => invoked === stuck.invoked)
          if (!didAsForgotten) expect(apply(model, state, stuck)).toBe(impossible)
        }
        expect(explanation).toContain(stuck.process)
      }),
      { numRuns: cases(500) },
    )
    expect(violations).toBeGreaterThan(cases(50))
  })
})

test('a check that is stopped right after its verdict does not blame the wrong operation', () => {
  const events = [
    [
      '7 i cas 1,1',
      '6 i write 2',
      '6 o',
      '4 i cas 0,3',
      '8 i write 1',
      '8 o',
      '10 i write 3',
      '10 o',
    ],
    [
      '11 i write 4',
      '3 i write 0',
      '0 i write 1',
      '5 i read',
      '14 i cas 3,0',
      '13 i write 4',
      '3 o',
      '14 o',
    ],
    [
      '0 o',
      '13 o',
      '1 i write 2',
      '15 i write 0',
      '16 i write 3',
      '15 o',
      '5 o 1',
      '1 o',
      '16 o',
      '2 i read',
    ],
    ['20 i cas 3,4', '12 i write 1', '20 o', '2 o 8', '12 o'],
  ].flat()
  const history: Operation<CasRegisterInput>[] = []
  for (const [position, event] of events.entries()) {
    const [process, what, f, argument] = event.split(' ') as [
      string,
      string,
      CasRegisterInput['f'],
      string?,
    ]
    const value = argument?.includes(',') ? argument.split(',').map(Number) : Number(argument)
    const at = history.findIndex((operation) => operation.process === process)
    if (what === 'i')
      history.push({
        process,
        input: { f, value } as CasRegisterInput,
        outcome: 'indeterminate',
        invoked: position,
        returned: null,
      })
    else
      history[at] = {
        ...history[at]!,
        outcome: 'ok',
        output: f ? Number(f) : null,
        returned: position,
      }
  }
  let calls = 0
  const result = checkLinearizability(history, casRegister(), { stop: () => calls++ > 0 })
  expect(calls).toBeGreaterThan(0)
  expect(result).toMatchObject({ verdict: 'not-linearizable', violation: { stuck: { output: 8 } } })
})
