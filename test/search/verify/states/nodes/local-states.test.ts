import {
  always,
  alwaysStep,
  cluster,
  defineNode,
  type Scenario,
  scenario,
  seconds,
  sometimes,
  verify,
} from 'lightcone'
import { describe, expect, it } from 'vitest'

const createModel = (parts: Partial<Scenario>) =>
  scenario({ title: 'Steps without effects', until: seconds(1), ...parts })

describe('a label that is noted in a step without other effects', () => {
  const listener = defineNode('listener', {
    initial: () => ({ isSender: false }),
    boot(state, ctx) {
      if (state.isSender) ctx.broadcast({ type: 'ping' })
    },
    on: { ping: (_state, _message, ctx) => ctx.note(`${ctx.self} received`) },
  })
  const ping = (label: string, bounds: object) =>
    createModel({
      nodes: cluster(2, listener()),
      reaches: [sometimes(label)],
      verify: { initial: [{ n1: { isSender: true } }], ...bounds },
    })

  it.each([
    ['unordered', 'breadth'],
    ['unordered', 'depth'],
    ['set', 'breadth'],
    ['set', 'depth'],
  ] as const)('has a witness in the network %s and the order %s', (network, order) => {
    expect(verify(ping('n2 received', { network }), { order })).toMatchObject({
      verdict: 'verified',
      witnesses: [{ replays: true }],
    })
  })

  it('is not reached if only a symmetric node would note it', () => {
    const model = ping('n1 received', { network: 'ordered', symmetry: [['n1', 'n2']] })
    expect(verify(model).verdict).toBe('violated')
  })
})

it.each([true, false])('lets no unhandled message block a queue, with unheard: %s', (unheard) => {
  const node = defineNode('node', {
    initial: () => ({ isDone: false }),
    boot(_state, ctx) {
      for (const type of ['unhandled', 'finish']) ctx.send(ctx.self, { type })
    },
    on: {
      finish(state) {
        state.isDone = true
      },
    },
  })
  const model = createModel({
    nodes: { a: node() },
    holds: [always('running', node, ([{ isDone }]) => !isDone)],
    verify: { receives: { a: (_state, { type }) => type === 'finish' } },
  })
  expect(verify(model, { reductions: { unheard } }).verdict).toBe('violated')
})

it('shows properties no step when a file is written back, as in a run', () => {
  const writer = defineNode('writer', {
    initial: () => ({ steps: 0 }),
    boot(state, ctx) {
      state.steps++
      ctx.disk.append('log', Uint8Array.of(1))
    },
    on: {},
  })
  const counts = alwaysStep(
    'counts',
    writer,
    ({ steps }) => steps,
    (before, after) => after > before,
  )
  const model = createModel({ nodes: { a: writer() }, holds: [counts], verify: {} })
  expect(verify(model).verdict).toBe('verified')
})
