import { expect, it } from 'vitest'
import {
  cartesianProduct,
  parseSweepParameter,
} from '../../../../src/front-ends/cli/options/sweep-parameters.ts'

it.each([
  ['servers=1..4', [1, 2, 3, 4]],
  ['load=0.1..0.3:0.1', [0.1, 0.2, 0.3]],
  ['load=0..1:0.4', [0, 0.4, 0.8]],
  ['policy=random,two', ['random', 'two']],
  ['rate=5,5,10', [5, 10]],
  ['retries=true,false', [true, false]],
])('reads %s', (text, values) => {
  expect(parseSweepParameter(text)).toEqual({ name: text.split('=')[0], values })
})

it.each([
  'servers',
  'servers=',
  'servers=4..1',
  '=1..2',
  'servers=1,,2',
  'load=0..1:0',
  'servers=1..1000000',
])('refuses %s', (text) => {
  expect(() => parseSweepParameter(text)).toThrow(
    `Expected --vary with a parameter and values for it, such as servers=1..20, load=0.1..0.9:0.2 or policy=random,two, got '${text}'.`,
  )
})

it('has all combinations, the last parameter changing first', () => {
  expect(cartesianProduct([parseSweepParameter('a=1..2'), parseSweepParameter('b=x,y')])).toEqual([
    { a: 1, b: 'x' },
    { a: 1, b: 'y' },
    { a: 2, b: 'x' },
    { a: 2, b: 'y' },
  ])
})
