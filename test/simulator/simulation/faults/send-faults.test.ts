import {
  at,
  constant,
  crash,
  defineNode,
  type FaultTriggerOptions,
  faultTrigger,
  isolate,
  ms,
  type Scenario,
  Simulation,
  scenario,
  simulate,
  traceProperty,
} from 'lightcone'
import { expect, test } from 'vitest'
import { readFailure } from '../../../../src/platform/corpus/corpus.ts'
import { replaySaved } from '../../../platform/corpus/replay-one.ts'
import store from '../../../released/send-trigger/store.mjs'

interface SenderOptions {
  readonly connects?: boolean
  readonly writes?: boolean
  readonly readsAfterwards?: boolean
}

/** At 10 ms, sends `data`, which takes 5 ms on `card`, and then the much longer `bulk`. */
const sender = defineNode('sender', {
  initial: (_options: SenderOptions) => ({ hasSent: false }),
  persistent: ['hasSent'],
  sizes: { data: 5_000, bulk: 50_000 },
  boot: (_state, ctx) => ctx.after(ms(10), 'send'),
  timeout: {
    send(state, ctx) {
      const { connects, writes = false, readsAfterwards } = ctx.options
      const to = connects ? ctx.connect('b') : 'b'
      state.hasSent = writes
      ctx.send(to, { type: 'data' })
      ctx.send(to, { type: 'bulk' })
      if (readsAfterwards) ctx.disk.read('file')
    },
  },
})

const receiver = defineNode('receiver', {
  initial: () => ({ hasData: false }),
  on: {
    data(state) {
      state.hasData = true
    },
  },
})

const card = { hardware: { card: 1_000_000 } }
const handling = { handling: ms(2) }
const slowDisk = { storage: { persist: ms(3), read: ms(4) } }

function createScenario(
  { faults = [], ...options }: { faults?: Scenario['faults']; [option: string]: unknown },
  node: SenderOptions = {},
  trigger: FaultTriggerOptions = {},
) {
  const onSend: FaultTriggerOptions['onSend'] = ({ message }) =>
    message.type === 'data' && crash('a')
  return scenario({
    title: 'A sender crashes after its message',
    nodes: { a: sender(node), b: receiver() },
    network: { latency: constant(ms(1)) },
    faults: [faultTrigger('after the data', { onSend, ...trigger }), ...faults],
    until: ms(100),
    ...options,
  })
}

const listFaultTimes = (tested: Scenario) =>
  simulate(tested, { seed: 1 }).triggered!.map((it) => it.at / ms(1))

test.each([
  ['no cost', 10, {}, {}],
  ['processing time', 12, handling, {}],
  ['a network card', 15, card, {}],
  ['a slow write', 13, slowDisk, { writes: true }],
  ['a slow write and a card', 18, { ...slowDisk, ...card }, { writes: true }],
  ['a later read', 10, { storage: { read: ms(4) } }, { readsAfterwards: true }],
  ['a later read that holds the outbox', 14, slowDisk, { readsAfterwards: true }],
  ['a handshake', 12, {}, { connects: true }],
  ['a handshake and a card', 17, card, { connects: true }],
  ['processing time and a card', 17, { ...handling, ...card }, {}],
])('with %s, the crash follows the message, at %i ms', (_name, time, options, node) => {
  const tested = createScenario(options, node)
  expect(listFaultTimes(tested)).toEqual([time])
  const run = simulate(tested, { seed: 1 })
  expect(run.states.b).toEqual({ hasData: true })
  expect(simulate(tested, { seed: 1, messages: 'checked', record: true }).hash).toBe(run.hash)
})

test('a delay counts from the firing, and is extended only until the message has left', () => {
  expect(listFaultTimes(createScenario(card, {}, { delay: ms(1) }))).toEqual([15])
  expect(listFaultTimes(createScenario(card, {}, { delay: ms(8) }))).toEqual([18])
})

test.each([false, true])('a lost message ends the wait (on a connection: %s)', (connects) => {
  const faults = [at(ms(13), isolate('b'))]
  expect(listFaultTimes(createScenario({ ...card, faults }, { connects }))).toEqual([13])
})

test('a fault that waits until after healAt is left out', () => {
  const run = simulate(createScenario({ ...card, healAt: ms(12) }), { seed: 1 })
  expect(run.triggered).toEqual([])
  expect(run.stats.faults.crash).toBeUndefined()
})

test('a property sees the message when it is sent', () => {
  const isPrompt = traceProperty('prompt', {
    memory: () => ({}),
    onSend: (_memory, send) => send.at === ms(10),
  })
  expect(
    simulate(createScenario({ ...handling, ...card, holds: [isPrompt] }), { seed: 1 }).verdict,
  ).toBe('passed')
})

test('a copy of a run has its own waiting fault', () => {
  const original = new Simulation(createScenario(card), { seed: 1, rewindable: true })
  original.runUntil(ms(12))
  const { copy } = original.copy()
  expect(copy.run().triggered).toEqual([at(ms(15), crash('a'))])
  expect(original.run().triggered).toEqual([at(ms(15), crash('a'))])
})

test.each([
  ['shrunk', 'reproduced'],
  ['unshrunk', 'drifted'],
])('the %s failure of a release whose fault came early still fails', (name, outcome) => {
  const path = `test/released/send-trigger/${name}.json`
  expect(replaySaved(store, { path, failure: readFailure(path) })).toMatchObject({ outcome })
})
