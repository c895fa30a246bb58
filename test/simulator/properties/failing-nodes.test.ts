import { expect, it } from 'vitest'
import { findFailingNodes } from '../../../src/simulator/properties/failing-nodes.ts'

const allDone = (all: number[]) => all.every((value) => value > 0)
const agree = (all: number[]) => new Set(all).size === 1
const throwIfEqual = (all: number[]) => {
  if (agree(all)) throw new Error('Two nodes have one id')
  return false
}

it.each([
  ['each must meet the goal', allDone, [1, 0, 2, 0], ['n2', 'n4']],
  ['one differs from the majority', agree, [1, 2, 2], ['n1']],
  ['the first ones do', agree, [1, 1, 1, 2, 2, 2, 2], ['n1', 'n2', 'n3']],
  ['two halves differ', agree, [1, 1, 1, 2, 2, 2], []],
  ['two differ from each other', agree, [1, 2], []],
  ['none meets the goal', allDone, [0, 0], []],
  ['all meet the goal', allDone, [1, 2], []],
  ['any other would complete a quorum', (all) => all.filter(Boolean).length > 1, [1, 0, 0], []],
  ['the predicate throws on other states', throwIfEqual, [1, 2], []],
])('the failing nodes if %s', (_, predicate, states, expected) => {
  const nodes = states.map((state, index) => ({ id: `n${index + 1}`, kind: 'node', state }))
  const bind = (views) => () => predicate(views.map(({ state }) => state))
  expect(findFailingNodes(nodes, bind)).toEqual(expected)
})
