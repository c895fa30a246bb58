import { expect, it } from 'vitest'
import {
  always,
  cluster,
  defineNode,
  ms,
  type NodeSpec,
  part,
  parts,
  scenario,
  simulate,
} from '../../../../src/engine.ts'
import type { Property } from '../../../../src/simulator/properties/property.ts'
import { createSendProperty } from '../../../../src/simulator/properties/send-property.ts'
import type { TraceMonitor } from '../../../../src/simulator/properties/trace-monitor.ts'

type Message = { type: 'hello' | 'report' | 'own' }
const on = { hello() {}, report() {}, own() {} }

const sink = defineNode<object, Message>('sink', { initial: () => ({}), on })

/** Greets its peers, which needs an envelope if it is nested, and the sink, which does not. */
const greeter = defineNode<object, Message>('greeter', {
  initial: () => ({}),
  boot(_state, ctx) {
    if (ctx.peers.length > 0) ctx.broadcast({ type: 'hello' })
    ctx.send('sink', { type: 'report' })
    ctx.output({ type: 'greeted' })
  },
  on,
})

const defineHost = (kind: string, nested: Parameters<typeof defineNode>[1]['parts'] & object) =>
  defineNode<object, Message>(kind, {
    initial: () => ({}),
    parts: nested,
    boot(_state, ctx) {
      ctx.send('sink', { type: 'own' })
      ctx.output({ type: 'own' })
    },
  })
const host = defineHost('host', [part('inner', greeter)])
const keyedHost = defineHost('keyed host', [parts('inner', greeter, { initial: ['a', 'b'] })])
const deepHost = defineHost('deep host', [parts('outer', host, { initial: ['a', 'b'] })])

const createScenario = (nodes: Record<string, NodeSpec>, property: Property) =>
  scenario({
    title: 'greetings',
    nodes: { ...nodes, sink: sink() },
    until: ms(50),
    holds: [property],
  })

/** Returns the messages and outputs that each monitor of a property of `greeter` receives. */
function listEffects(nodes: Record<string, NodeSpec>): string[][] {
  const effectsByMonitor: string[][] = []
  const recorder: Property = {
    name: 'records',
    type: 'always',
    kinds: [greeter.kind],
    readsTrace: true,
    monitor(): TraceMonitor {
      const effects: string[] = []
      effectsByMonitor.push(effects)
      const record = (effect: string) => {
        effects.push(effect)
        return null
      }
      return {
        onSend: ({ from, to, message, bytes }) => record(`${from}>${to} ${message.type} ${bytes}`),
        onDeliver: ({ from, to, message }) =>
          message.type === 'hello' ? record(`${to} got hello from ${from}`) : null,
        onOutput: ({ node, part, value }) => record(`${node} [${part}] ${value.type}`),
        exercised: () => 0,
      }
    },
  }
  simulate(createScenario(nodes, recorder), { seed: 1 })
  return effectsByMonitor.map((effects) => effects.map((text) => text.replace(/ [1-9]\d*$/, '')))
}

const [standaloneEffects] = listEffects(cluster(2, greeter()))

it.each([
  ['a part', host, 1],
  ['named parts', keyedHost, 2],
  ['parts of parts', deepHost, 2],
])('each group of %s has the messages and outputs of standalone nodes', (_, node, groupCount) => {
  expect(standaloneEffects).toHaveLength(8)
  // The groups' messages draw different latencies.
  expect(listEffects(cluster(2, node())).map((effects) => effects.toSorted())).toEqual(
    Array(groupCount).fill(standaloneEffects!.toSorted()),
  )
})

it("standalone nodes and parts of one protocol do not see each other's effects", () => {
  const effects = listEffects({ alice: greeter(), bob: host() })
  expect(effects.map((list) => list.filter((effect) => !effect.endsWith('own')))).toEqual([
    ['alice>sink report', 'alice [] greeted'],
    ['bob>sink report', 'bob [] greeted'],
  ])
})

const isSilent = createSendProperty<Message>('silent', [greeter], () => ({
  onSend: ({ message }, { id }) => message.type !== 'hello' || `${id} greets`,
}))

it.each([
  ['n1 greets', greeter],
  ['inner: n1 greets', host],
  ['outer/inner a: n1 greets', deepHost],
])("a send property fails with '%s'", (message, node) => {
  const { violations } = simulate(createScenario(cluster(2, node()), isSilent), { seed: 1 })
  expect(violations).toMatchObject([{ message }])
})

it('a send property sees a group that is created during the run', () => {
  const added = parts('added', greeter)
  const grower = defineNode<object, Message>('grower', {
    initial: () => ({}),
    parts: [added],
    boot: (state, ctx) => added.add(state, ctx, 'a', undefined),
  })
  const { violations } = simulate(createScenario(cluster(2, grower()), isSilent), { seed: 1 })
  expect(violations).toMatchObject([{ message: 'added a: n1 greets' }])
})

it('a send property receives only the messages of its kinds', () => {
  const seen: string[] = []
  const record = (text: string) => seen.push(text) > 0
  const property = createSendProperty<Message>('records', [sink], () => ({
    onSend: ({ message }) => record(`sent ${message.type}`),
    onMessage: ({ message }) => record(message.type),
  }))
  simulate(createScenario(cluster(2, greeter()), property), { seed: 1 })
  expect(seen).toEqual(['report', 'report'])
})

it('a property of states does not make a run report its messages or outputs', () => {
  const states = always('holds', greeter, () => true)
  const [lifted] = createScenario({ n1: host() }, states).holds
  const monitor: TraceMonitor = lifted!.monitor([])
  expect([monitor.onSend, monitor.onOutput]).toEqual([undefined, undefined])
})
