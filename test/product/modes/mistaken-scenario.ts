/** Builds scenarios from the catalogue in `mistakes.ts`, for each kind of node. */
import * as fc from 'fast-check'
import {
  alwaysStep,
  cluster,
  defineNode,
  defineProgram,
  eventuallyAlways,
  keyValueModel,
  linearizable,
  ms,
  part,
  percent,
  scenario,
  uniform,
} from 'lightcone'
import { equal } from '../../../src/simulator/data/equal.ts'
import { correct } from './mistakes.ts'

/** The latency stays below the 10 ms between writes, or exceeds it so that messages overtake. */
export const shapes = fc.record({
  nodes: fc.integer({ min: 3, max: 4 }),
  writes: fc.integer({ min: 3, max: 6 }),
  latencyMax: fc.constantFrom(ms(2), ms(25)),
  duplication: fc.constantFrom(0, 20),
  persist: fc.constantFrom(0, 100),
  seed: fc.integer({ min: 1, max: 1_000_000 }),
})

const createHandlers = (getCode, writes) =>
  defineNode('replica', {
    initial: (options, self) => getCode(self).initial(options),
    persistent: ['log'],
    boot(state, ctx) {
      getCode(ctx.self).boot(state, ctx)
      if (ctx.self === 'n1') ctx.after(ms(10), 'write', '1')
    },
    timeout: {
      write(state, ctx, key) {
        getCode(ctx.self).write(state, ctx, Number(key))
        if (key < writes) ctx.after(ms(10), 'write', `${Number(key) + 1}`)
      },
    },
    on: {
      log: (state, message, ctx) => {
        getCode(ctx.self).receive(state, message, ctx)
      },
    },
  })

/** Each returns the kind that properties read, and a node. */
export const nodeKinds = {
  handlers(getCode, writes) {
    const replica = createHandlers(getCode, writes)
    return [replica, replica({ log: [] })]
  },
  generator(getCode, writes) {
    const replica = defineProgram('replica', {
      initial: (options, self) => getCode(self).initial(options),
      *run(state, ctx) {
        const code = getCode(ctx.self)
        code.boot(state, ctx)
        while (ctx.self !== 'n1') code.receive(state, (yield* ctx.receive()).message, ctx)
        for (let value = 1; value <= writes; value++) {
          yield* ctx.sleep(ms(10))
          code.write(state, ctx, value)
        }
      },
    })
    return [replica, replica({ log: [] })]
  },
  part(getCode, writes) {
    const replica = createHandlers(getCode, writes)
    const options = { log: [] }
    const parts = [part('replica', replica, { options: () => options })]
    return [replica, defineNode('host', { initial: () => ({}), parts, on: {} })()]
  },
}

/** The oracle: each node has its own module, and every value that leaves a node is serialized. */
function isolate(createCode) {
  const code = createCode()
  const serialize = (ctx) => ({
    peers: ctx.peers,
    options: structuredClone(ctx.options),
    send: (to, message) => ctx.send(to, structuredClone(message)),
    broadcast(message) {
      for (const peer of ctx.peers) this.send(peer, message)
    },
    invoke: (input) => ctx.invoke(structuredClone(input)),
    complete: (operation, output) => ctx.complete(operation, structuredClone(output)),
  })
  return {
    initial: (options) => structuredClone(code.initial(options)),
    boot: (state, ctx) => code.boot(state, serialize(ctx)),
    write: (state, ctx, value) => code.write(state, serialize(ctx), value),
    receive: (state, message) => code.receive(state, structuredClone(message)),
    contents: code.contents,
    grows: code.grows,
    view: (state) => structuredClone(code.view(state)),
  }
}

export function createScenario(mistake, kind, shape, isOracle = false) {
  const createCode = () => ({ ...correct, ...mistake() })
  const common = isOracle ? isolate(createCode) : createCode()
  const modules = {}
  const getCode = (self) => (isOracle ? (modules[self] ??= isolate(createCode)) : common)
  const [replica, node] = nodeKinds[kind](getCode, shape.writes)
  const expected = Array.from({ length: shape.writes }, (_, index) => index + 1)
  return scenario({
    title: 'A replicated log',
    nodes: cluster(shape.nodes, node),
    network: {
      latency: uniform(ms(1), shape.latencyMax),
      duplication: percent(mistake().needsSingleDelivery ? 0 : shape.duplication),
    },
    storage: { persist: shape.persist },
    until: ms(200),
    verify: { network: 'ordered', timeouts: shape.writes },
    holds: [
      eventuallyAlways('all have every write', replica, (states) =>
        states.every((state) => equal(common.contents(state), expected)),
      ),
      alwaysStep('logs only grow', replica, common.view, common.grows),
      linearizable(keyValueModel()),
    ],
  })
}
