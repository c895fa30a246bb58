import { expect, test } from 'vitest'
import { restrictFault } from '../../../src/simulator/faults/restriction.ts'

const removed = new Set(['x'])
const partition = (cut) => ({ type: 'partition', cut })
const ring = (nodes) => partition({ shape: 'ring', ring: [...nodes] })
const bridge = (left, node, right) =>
  partition({ shape: 'bridge', bridge: node, sides: [[...left], [...right]] })

test.each(['clog', 'degrade', 'delay'])('a %s keeps the links between remaining nodes', (type) => {
  const fault = { type, from: ['a', 'x'], to: ['x', 'b'], lasts: 5 }
  expect(restrictFault(fault, removed)).toEqual({ ...fault, from: ['a'], to: ['b'] })
  expect(restrictFault({ ...fault, from: ['x'] }, removed)).toBeNull()
  expect(restrictFault({ ...fault, to: ['x'] }, removed)).toBeNull()
})

test('a fault on all links stays on all links', () => {
  expect(restrictFault({ type: 'delay', by: 5 }, removed)).toStrictEqual({ type: 'delay', by: 5 })
})

test('a broken ring closes, unless it then cuts no link', () => {
  expect(restrictFault(ring('abxcd'), removed)).toEqual(ring('abcd'))
  expect(restrictFault(ring('abxc'), removed)).toBeNull()
})

test('a broken ring can be dropped instead', () => {
  expect(restrictFault(ring('abxcd'), removed, 'drop')).toBeNull()
  expect(restrictFault(ring('abcd'), removed, 'drop')).toEqual(ring('abcd'))
})

test('a bridge needs its node and both sides', () => {
  expect(restrictFault(bridge('ax', 'b', 'c'), removed)).toEqual(bridge('a', 'b', 'c'))
  expect(restrictFault(bridge('a', 'x', 'c'), removed)).toBeNull()
  expect(restrictFault(bridge('x', 'b', 'c'), removed)).toBeNull()
})

test('a fault at a call needs both ends and the target of its action', () => {
  const call = { type: 'call', from: 'a', to: 'b', action: { type: 'drop' } }
  expect(restrictFault(call, removed)).toEqual(call)
  expect(restrictFault({ ...call, to: 'x' }, removed)).toBeNull()
  expect(restrictFault({ ...call, action: { type: 'crash', node: 'x' } }, removed)).toBeNull()
})
