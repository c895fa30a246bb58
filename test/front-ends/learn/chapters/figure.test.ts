import { describe, expect, it } from 'vitest'
import {
  always,
  constant,
  defineNode,
  isolate,
  ms,
  scenario,
  seconds,
} from '../../../../src/engine.ts'
import { figure } from '../../../../src/front-ends/learn/chapters/figure.ts'

const counter = defineNode('counter', {
  initial: () => ({ count: 0 }),
  boot: (_state, ctx) => ctx.after(seconds(60), 'send'),
  timeout: { send: (_state, ctx) => ctx.broadcast({ type: 'add' }) },
  on: {
    add(state) {
      state.count++
    },
  },
})
const counting = scenario({
  title: 'Counting',
  nodes: { ann: counter(), bob: counter() },
  network: { latency: constant(ms(10)) },
  until: ms(1),
  holds: [always('once', counter, (states) => states.every(({ count }) => count < 2))],
})
const send = { type: 'fire', node: 'ann', timer: 'send' }
const duplicate = [send, { type: 'duplicate' }, ms(30)]
const create = (steps, options = {}) =>
  figure({
    scenario: counting,
    steps: steps.map((step) => ({ text: 'A step.', ...step })),
    ...options,
  })

describe('the check of a figure', () => {
  it('accepts true claims, also after a violation', () => {
    const steps = [
      { script: duplicate, violates: ['once'] },
      { script: [{ ...send, node: 'bob' }, ms(11)], shows: ({ ann }) => ann.count === 1 },
    ]
    expect(create(steps).check()).toBeNull()
  })

  it.each([
    ['a false claim', { script: [send, ms(5)], shows: ({ bob }) => bob.count === 1 }, '`shows`'],
    ['an unexpected violation', { script: duplicate }, "'once' fails"],
    ['a missing violation', { script: [send, ms(30)], violates: ['once'] }, "'once' does not"],
    ['an impossible action', { script: [{ type: 'drop' }] }, 'No such message'],
    ['a wait for a timer on demand', { script: [({ bob }) => bob.count > 0] }, 'still waits'],
  ])('names the step with %s', (_name, step, message) => {
    expect(create([{ script: [] }, step]).check()).toMatch(new RegExp(`^step 2.*${message}`))
  })

  it.each([
    [{ start: ms(2), end: ms(1) }, 'no earlier'],
    [{ start: 0 }, 'an end that is null'],
    [{ start: 0, end: null, colour: 'pink' }, 'pink'],
  ])('rejects the operation %j', (operation, message) => {
    const operations = () => [{ label: 'add', ...operation }]
    expect(create([{ script: [] }], { operations }).check()).toContain(message)
  })

  it('rejects a colour that the page lacks', () => {
    const describeNode = () => ({ colour: 'pink' })
    expect(create([{ script: [] }], { describeNode }).check()).toContain('pink')
  })
})

it.each([
  ['no steps', [], {}],
  ['a wait as text', [{ script: ['5 ms'] }], {}],
  ['a misspelt claim', [{ script: [], show: () => true }], {}],
  ['a layout that lacks a node', [{ script: [] }], { layout: [['ann']] }],
  ['an unknown hidden node', [{ script: [] }], { hidden: ['nobody'] }],
  ['only hidden nodes', [{ script: [] }], { hidden: ['ann', 'bob'] }],
])('refuses a figure with %s', (_name, steps, options) => {
  expect(() => create(steps, options)).toThrow(expect.objectContaining({ name: 'UsageError' }))
})

it('records a message in flight, and then its arrival with the new caption', () => {
  const { frames } = create([{ script: [send, ms(5)] }, { script: [ms(6)] }], {
    describeNode: ({ count }) => ({ caption: `has ${count}` }),
    columns: { count: ({ count }, id) => (id === 'bob' ? count : undefined) },
  }).record()
  const [flying, arrived] = frames.map(({ diagram }) => diagram)
  const [{ sent, ended }] = arrived.messages
  expect(flying).toMatchObject({ messages: [{ from: 'ann', sent, ended: null }], notes: [] })
  expect(arrived.notes).toMatchObject([{ ...ended, node: 'bob', label: 'has 1' }])
  expect(frames[1].table.rows).toEqual([{ id: 'bob', up: true, cells: ['1'] }])
})

it.each([{ type: 'drop' }, isolate('bob')])(
  'draws a message that a $type ends as lost',
  (action) => {
    const [{ diagram }] = create([{ script: [send, ms(5), action, ms(6)] }]).record().frames
    expect(diagram.messages).toMatchObject([{ from: 'ann', sent: { at: 0 }, isLost: true }])
  },
)
