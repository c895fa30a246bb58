import { always, summed } from 'lightcone'
import { expect, it } from 'vitest'
import { create, kind, run, yes } from '../simulation/ticking-scenario.ts'

it.for([
  ['a map', new Map([['x', 1]])],
  ['a set', new Set(['x'])],
  ['a boolean', true],
])('a contribution that is no record is refused: %s', ([, collection]) => {
  const sum = always(
    'sum',
    kind,
    summed(() => collection, yes),
  )
  expect(() => run(create({ holds: [sum] }))).toThrow('Object.fromEntries')
})
