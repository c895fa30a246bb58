import { expect, it } from 'vitest'
import { createEvaluator, createKindReader } from '../../../src/simulator/checkers/predicate.ts'

it('reads the same nodes as a new evaluator after each change of membership', () => {
  const createNode = (kind: string, index: number) => ({
    id: `n${index}`,
    index,
    kind,
    up: true,
    isThere: true,
    state: { index },
  })
  const nodes = ['bank', 'shop', 'bank', 'client'].map(createNode)
  const kinds = { banks: { kind: 'bank' }, shops: { kind: 'shop' } }
  const read = createKindReader(kinds, nodes)
  const evaluate = () => createEvaluator(kinds, (states, views) => ({ states, views }), nodes)()
  const first = read()
  expect(first).toEqual(evaluate())
  nodes[0]!.isThere = false
  nodes.push(createNode('shop', 4))
  expect(read()).toEqual(evaluate())
  expect(first.states).toEqual({ banks: [{ index: 0 }, { index: 2 }], shops: [{ index: 1 }] })
})
