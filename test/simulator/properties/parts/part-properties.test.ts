import { expect, test } from 'vitest'
import {
  type AnyMessage,
  always,
  at,
  cluster,
  defineNode,
  evenly,
  isolate,
  ms,
  type NodeSpec,
  type Property,
  part,
  percent,
  type Scenario,
  scenario,
  simulate,
  summed,
  wipe,
} from '../../../../src/engine.ts'
import { cachingCluster, webServer } from '../../../../src/entries/caching.ts'
import {
  additions,
  crdtClient,
  crdtCluster,
  crdtReplica,
  pnCounter,
} from '../../../../src/entries/crdts.ts'
import { onlySentIsAccepted } from '../../../../src/protocols/problems/authenticated-messages.ts'
import { createMemoryProperty } from '../../../../src/simulator/properties/property.ts'

/** Takes a token at a set time; only a `durable` holder has to wait for its disk. */
const holder = defineNode<{ tokens: number }, AnyMessage, HolderOptions, 'take' | 'drop'>(
  'holder',
  {
    initial: () => ({ tokens: 0 }),
    persistent: ({ durable }) => (durable ? ['tokens'] : []),
    boot(_state, ctx) {
      ctx.after(ctx.options.at, 'take')
      ctx.after(ctx.options.at + ms(1), 'drop')
    },
    timeout: {
      take: (state) => state.tokens++,
      drop(state, ctx) {
        if (!ctx.options.durable) state.tokens--
      },
    },
  },
)
interface HolderOptions {
  at: number
  durable: boolean
}

const host = defineNode<object, AnyMessage, HolderOptions>('host', {
  initial: () => ({}),
  parts: [part('lock', holder, { options: (options: HolderOptions) => options })],
})

function findViolations(node: typeof host | typeof holder, property: Property) {
  const nodes = {
    n1: node({ at: ms(10), durable: true }),
    n2: node({ at: ms(12), durable: false }),
  }
  const storage = { persist: ms(5) }
  const world = scenario({ title: 'tokens', nodes, storage, until: ms(50), holds: [property] })
  return simulate(world, { seed: 1 }).violations
}

test("an incremental predicate sees a part's change while it is being written, as a node's", () => {
  const oneToken = always(
    'one token',
    holder,
    summed(
      ({ tokens }: { tokens: number }) => ({ tokens }),
      ({ tokens }) => tokens <= 1,
    ),
  )
  expect(findViolations(holder, oneToken)).toMatchObject([{ at: ms(12) }])
  expect(findViolations(host, oneToken)).toMatchObject([{ at: ms(12) }])
})

test('the final check of a property with a memory also applies to parts', () => {
  const failsAtEnd = createMemoryProperty('fails at the end', [holder.kind], {
    memory: () => ({}),
    observer: () => () => true,
    ending: () => () => 'it failed',
  })
  expect(findViolations(host, failsAtEnd)).toMatchObject([{ message: 'lock: it failed' }])
})

function listViolated(
  nodes: Record<string, NodeSpec>,
  holds: readonly Property[],
  faults: Scenario['faults'] = [],
) {
  const subject = scenario({ title: 'nested', nodes, holds, faults, until: ms(400) })
  return simulate(subject, { seed: 1 }).violations.map(({ property }) => property)
}

test("a nested web server's requests are checked, and its host's own are not", () => {
  const { nodes, client, safety } = cachingCluster({ servers: 1 })
  const options = () => ({ ...client, arrivals: evenly(100), keys: 2, writes: percent(20) })
  const app = defineNode<object, { type: 'log'; id: number }>('app', {
    initial: () => ({}),
    parts: [part('web', webServer, { options })],
    boot(_state, ctx) {
      ctx.send('logger', { type: 'log', id: 1000 })
    },
  })
  const logger = defineNode<object, { type: 'log' }>('logger', {
    initial: () => ({}),
    on: { log() {} },
  })
  const all = { ...nodes, app: app(), logger: logger() }
  expect(listViolated(all, safety)).toEqual([])
  expect(listViolated(all, safety, [at(ms(200), wipe('app', { lasts: 1 }))])).toEqual([
    'web servers mark, write and delete in order',
  ])
})

test("a system's check at the end of a run sees nested servers", () => {
  const parent = defineNode('host', {
    initial: () => ({}),
    parts: [part('counter', crdtReplica, { options: () => ({ data: pnCounter }) })],
  })
  const adder = crdtClient({ replica: 'n1', updates: additions, thinkTime: [0, ms(10)] })
  const name = 'every update reaches every replica'
  const holds = crdtCluster({ data: pnCounter }).liveness.filter((each) => each.name === name)
  expect(listViolated({ ...cluster(2, parent()), adder }, holds, [at(0, isolate('n2'))])).toEqual([
    name,
  ])
})

test('a forgery that a nested receiver accepts is reported at once', () => {
  const sender = defineNode('sender', { initial: () => ({}) })
  const receiver = defineNode<{ accepted: string[] }, never, object, 'accept'>('receiver', {
    initial: () => ({ accepted: [] }),
    boot: (_state, ctx) => ctx.after(ms(1), 'accept'),
    timeout: { accept: (state) => state.accepted.push('forged') },
  })
  const parent = defineNode('host', { initial: () => ({}), parts: [part('inbox', receiver)] })
  const subject = scenario({
    title: 'A forgery',
    nodes: { alice: sender(), bob: parent() },
    until: ms(10),
    holds: [
      onlySentIsAccepted(
        sender,
        () => [],
        receiver,
        ({ accepted }) => accepted,
      ),
    ],
  })
  expect(simulate(subject, { seed: 1 }).violations).toMatchObject([{ node: 'bob', at: ms(1) }])
})
