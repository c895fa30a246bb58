import {
  addNode,
  at,
  clog,
  cluster,
  crash,
  defineNode,
  deploy,
  disconnect,
  heal,
  isolate,
  kill,
  later,
  ms,
  partition,
  pause,
  removeNode,
  resume,
  scenario,
  seconds,
  slow,
  type TimedFault,
} from 'lightcone'
import { expect, it } from 'vitest'
import { recordRun } from '../../../../src/failures/recording/recording.ts'
import { layOutLanes } from '../../../../src/front-ends/viewer/diagram/lanes.ts'
import { computeBands } from '../../../../src/front-ends/viewer/model/fault-bands.ts'
import { Timeline } from '../../../../src/front-ends/viewer/model/timeline.ts'
import { planOf } from '../../../../src/simulator/simulation/scenario/plan.ts'

const idleNode = defineNode<{ calm: boolean }, { type: 'nothing' }, Record<never, never>, 'tick'>(
  'still',
  {
    initial: () => ({ calm: true }),
    boot: (_state, ctx) => ctx.after(ms(999), 'tick'),
    timeout: { tick() {} },
  },
)

function bands(...faults: TimedFault<'n1' | 'n2' | 'n3'>[]) {
  const world = scenario({
    title: 'Faults',
    nodes: cluster(3, idleNode()),
    faults,
    until: seconds(1),
  })
  return computeBands(new Timeline(recordRun(world, planOf(world, 1))))
}

it('shows a node as down from its crash to its restart', () => {
  expect(bands(at(ms(100), crash('n2', { lasts: ms(50) })))).toEqual([
    {
      kind: 'down',
      label: 'n2 is down',
      from: ms(100),
      to: ms(150),
      nodes: [1],
      startEntry: 4,
      endEntry: 6,
    },
  ])
})

it.each([
  ['kill', kill],
  ['deploy', deploy],
])('shows a node as down after a %s', (_, stop) => {
  expect(bands(at(ms(100), stop('n2', { lasts: ms(50) })))).toMatchObject([
    { kind: 'down', from: ms(100), to: ms(150), nodes: [1] },
  ])
})

it('shows a silent connection beyond healing, unless it has a duration', () => {
  const shown = bands(
    at(ms(100), disconnect('n1', 'n2', { how: 'silence', lasts: ms(500) })),
    at(ms(110), disconnect('n1', 'n3', { how: 'silence' })),
    at(ms(200), heal()),
  )
  expect(shown).toMatchObject([
    { kind: 'link', nodes: [0, 1], to: ms(200) },
    { kind: 'link', nodes: [0, 2] },
  ])
  expect(shown[1]!.to).toBeGreaterThan(ms(900))
})

it('shows a node as down before it is added and after it is removed', () => {
  const world = scenario({
    title: 'Coming and going',
    nodes: { n1: idleNode(), n2: later(idleNode()), n3: later(idleNode()) },
    faults: [at(ms(100), addNode('n2')), at(ms(300), removeNode('n2'))],
    until: seconds(1),
  })
  const recording = recordRun(world, planOf(world, 1))
  expect(recording.nodes.map(({ comes }) => comes)).toEqual([undefined, 'later', 'never'])
  expect(layOutLanes(recording.nodes, 100, { first: [], hidden: new Set() }).order).toEqual([0, 1])
  expect(
    computeBands(new Timeline(recording)).filter(({ nodes: [node] }) => node === 1),
  ).toMatchObject([
    { kind: 'down', label: 'n2 has not been added yet', from: 0, to: ms(100), nodes: [1] },
    { kind: 'down', label: 'n2 was removed', from: ms(300), nodes: [1] },
  ])
})

it('extends an unending fault to the end of the run', () => {
  expect(bands(at(ms(100), crash('n2')))).toMatchObject([{ from: ms(100), to: seconds(1) }])
})

it('ends a pause on resume or crash', () => {
  expect(bands(at(ms(100), pause('n1')), at(ms(300), resume('n1')))).toMatchObject([
    { kind: 'paused', from: ms(100), to: ms(300), nodes: [0] },
  ])
  expect(bands(at(ms(100), pause('n1')), at(ms(200), crash('n1')))).toMatchObject([
    { kind: 'paused', to: ms(200) },
    { kind: 'down', from: ms(200) },
  ])
})

it('records the sides of a partition', () => {
  const [cut] = bands(at(ms(10), partition([['n1'], ['n2', 'n3']], { lasts: ms(90) })))
  expect(cut).toMatchObject({ kind: 'cut', from: ms(10), to: ms(100), nodes: [0, 1, 2] })
  expect([...cut!.sides!]).toEqual([
    [0, 0],
    [1, 1],
    [2, 1],
  ])
})

it('ends all link faults on heal', () => {
  const all = bands(at(ms(10), isolate('n3')), at(ms(20), clog(['n1'], ['n2'])), at(ms(30), heal()))
  expect(all).toMatchObject([
    { kind: 'cut', to: ms(30) },
    { kind: 'link', to: ms(30), nodes: [0, 1] },
  ])
})

it('puts a slowdown on the affected node', () => {
  expect(bands(at(ms(10), slow('n3', 4, { lasts: ms(5) })))).toMatchObject([
    { kind: 'slow', nodes: [2], to: ms(15) },
  ])
})
