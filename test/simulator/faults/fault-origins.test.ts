import {
  chaos,
  clockSkews,
  clogs,
  crash,
  crashes,
  degradations,
  diskFaults,
  type FaultGenerator,
  lateMessages,
  ms,
  partitions,
  pauses,
  Random,
  seconds,
  slowdowns,
  together,
  upgrades,
} from 'lightcone'
import { expect, test } from 'vitest'
import { FaultOrigins } from '../../../src/simulator/faults/fault-origins.ts'

const groups = [
  ['a1', 'a2', 'a3'],
  ['b1', 'b2', 'b3'],
]
const context = { nodes: groups.flat(), until: seconds(3) }
const every = ms(200)
const lastFor = [ms(10), ms(50)] as const
const timing = { every, lastFor }

const draw = (generator: FaultGenerator) =>
  ['1', '2', '3']
    .flatMap((seed) => generator.generate(new Random(seed), context))
    .map(({ fault }) => fault)

/** Lists the indexes of the generators to which the faults of the last one are attributed. */
function attributeLast(generators: FaultGenerator[], isSelected = (_fault) => true): number[] {
  const origins = new FaultOrigins(generators, context)
  const found = draw(generators.at(-1))
    .filter(isSelected)
    .flatMap((fault) => origins.listGenerators(fault))
  return [...new Set(found)].map((generator) => generators.indexOf(generator))
}

test.for<[string, (nodes: string[]) => FaultGenerator]>([
  ['crashes', (nodes) => crashes({ every, downFor: lastFor, nodes })],
  ['crashes of machines', (nodes) => crashes({ every, downFor: lastFor, nodes, by: 'machine' })],
  ['pauses', (nodes) => pauses({ ...timing, nodes })],
  ['slowdowns', (nodes) => slowdowns({ ...timing, nodes })],
  ['partitions', (nodes) => partitions({ ...timing, nodes })],
  ['clogs', (nodes) => clogs({ ...timing, nodes })],
  ['degradations', (nodes) => degradations({ ...timing, nodes })],
  ['lateMessages', (nodes) => lateMessages({ nodes })],
  ['clockSkews', (nodes) => clockSkews({ ...timing, nodes })],
  ['diskFaults', (nodes) => diskFaults({ ...timing, nodes, kinds: ['full', 'torn-write'] })],
  ['upgrades', (nodes) => upgrades({ every, nodes, to: 'v2' })],
  ['chaos', (nodes) => chaos({ nodes, include: ['wipe', 'clockJump'] })],
  ['together', (nodes) => together([together([chaos({ nodes })]), lateMessages({ nodes })])],
])('a fault of %s belongs to the generator of its group, as a sample confirms', ([, create]) => {
  const generators = groups.map(create)
  expect(draw(generators[1]).every((fault) => generators[1].canDraw(fault, context))).toBe(true)
  expect(attributeLast(generators)).toEqual([1])
  expect(attributeLast(generators.map(({ canDraw: _, ...sampled }) => sampled))).toEqual([1])
})

test('generators for the same nodes are distinguished by what their faults do', () => {
  const degrading = (kind) => degradations({ ...timing, changes: [kind] })
  const kinds = ['loss', 'duplication', 'delay', 'corruption', 'silentCorruption']
  for (const kind of kinds)
    expect(
      attributeLast([...kinds.filter((other) => other !== kind), kind].map(degrading)),
    ).toEqual([4])
  const slowing = (factor) => slowdowns({ ...timing, factor })
  expect(attributeLast([slowing([2, 3]), slowing([50, 90])])).toEqual([1])
  const late = [lateMessages({ duplicates: false }), lateMessages()]
  expect(attributeLast(late, ({ duplicate }) => duplicate)).toEqual([1])
})

test('a generator for some nodes does not degrade all links', () => {
  const generators = [degradations({ ...timing, nodes: groups[0] }), degradations(timing)]
  expect(attributeLast(generators, ({ from }) => from === undefined)).toEqual([1])
})

test('together has the ranges that all possible origins of a fault share', () => {
  const all = together([
    crashes({ every, downFor: [ms(10), ms(50)], nodes: ['a1', 'a2'] }),
    crashes({ every, downFor: [ms(30), ms(90)], nodes: ['a2', 'a3'] }),
  ])
  expect(
    groups[0].map((node) => all.ranges(crash(node, { lasts: ms(40) }), context).lasts),
  ).toEqual([
    [ms(10), ms(50)],
    [ms(30), ms(50)],
    [ms(30), ms(90)],
  ])
})
