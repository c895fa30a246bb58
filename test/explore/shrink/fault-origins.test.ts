import {
  at,
  chaos,
  clog,
  cluster,
  crash,
  defineNode,
  ms,
  partition,
  pause,
  scenario,
  seconds,
  slow,
} from 'lightcone'
import { expect, it } from 'vitest'
import { ScenarioLimits } from '../../../src/explore/shrink/scenario-limits.ts'

const idle = defineNode('idle', { initial: () => ({}) })

const limits = new ScenarioLimits(
  scenario({
    title: 'Two groups with their own durations',
    nodes: { ...cluster(3, idle(), 'a'), ...cluster(3, idle(), 'b') },
    faults: [
      chaos({ nodes: ['a1', 'a2', 'a3'], lastFor: [ms(5), ms(100)] }),
      chaos({ nodes: ['b1', 'b2', 'b3'], lastFor: [ms(20), ms(100)] }),
    ],
    until: seconds(1),
  }),
)

it.each([
  ['crash', (group, options) => crash(`${group}1`, options)],
  ['pause', (group, options) => pause(`${group}1`, options)],
  ['slowdown', (group, options) => slow(`${group}1`, 2, options)],
  ['partition', (group, options) => partition([[`${group}1`], [`${group}2`]], options)],
  ['clog', (group, options) => clog([`${group}1`], [`${group}2`], options)],
])('a %s shrinks within the range of the generator for its nodes', (_name, createFault) => {
  const allows = (group, lasts) =>
    limits.allowsFault(
      [at(0, createFault(group, { lasts: ms(50) }))],
      0,
      at(0, createFault(group, { lasts })),
    )
  expect(allows('a', ms(5))).toBe(true)
  expect(allows('b', ms(20))).toBe(true)
  expect(allows('b', ms(5))).toBe(false)
})
