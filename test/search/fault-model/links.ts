// A sender emits notes of about 1 kB, and a receiver records how they arrive. Each option of links has a
// row with what it guarantees.

import {
  always,
  at,
  constant,
  defineNode,
  degradations,
  degrade,
  lateMessages,
  ms,
  percent,
  scenario,
  uniform,
} from '../../../src/lightcone.ts'

const sender = defineNode('sender', {
  initial: () => ({ count: 0, address: 'receiver' }),
  boot(_state, ctx) {
    ctx.after(ms(10), 'send')
  },
  timeout: {
    send(state, ctx) {
      if (ctx.options.connects && state.count === 0) state.address = ctx.connect('receiver')
      const note = { type: 'note', number: ++state.count, sentAt: ctx.now, text: 'x'.repeat(1000) }
      ctx.send(state.address, note)
      ctx.send('witness', { type: 'note', number: state.count, sentAt: ctx.now })
      if (state.count < 12) ctx.after(ms(10), 'send')
    },
  },
  on: { disconnected() {} },
})

const receiver = defineNode('receiver', {
  initial: () => ({ notes: [] }),
  on: {
    note(state, { number, sentAt }, ctx) {
      state.notes.push({ number, sentAt, at: ctx.now })
    },
    disconnected() {},
  },
})

const late = lateMessages({ every: ms(100), by: [ms(20), ms(300)] })
const slowed = degradations({ every: ms(100), lastFor: [ms(10), ms(50)], changes: ['delay'] })
const isEmpty = (notes) => notes.length === 0
const countDistinct = (notes) => new Set(notes.map(({ number }) => number)).size
export const isOrdered = (notes) =>
  notes.every(({ number }, index) => index === 0 || number >= notes[index - 1].number)

/**
 * `value` replaces the option in `base`, and guarantees `holds` under `faults`. A connection gives some
 * guarantees by itself.
 */
export const rows = {
  latency: {
    value: constant(ms(200)),
    holds: (notes) => notes.every(({ sentAt, at }) => at - sentAt >= ms(200)),
  },
  bandwidth: {
    value: 10_000,
    // Each note waits for those before it.
    holds: (notes) =>
      notes.every(({ at }, index) => at >= ms(100) * countDistinct(notes.slice(0, index + 1))),
  },
  loss: { value: percent(100), holds: isEmpty },
  corruption: { value: percent(100), holds: isEmpty },
  corruptionIs: {
    base: { corruption: percent(100), corruptionIs: 'silent' },
    value: 'detected',
    holds: isEmpty,
    isImpliedOnConnections: true,
  },
  duplication: {
    base: { duplication: percent(50) },
    value: 0,
    faults: [slowed],
    holds: (notes) => countDistinct(notes) === notes.length,
    isImpliedOnConnections: true,
  },
  order: {
    base: { latency: uniform(ms(1), ms(50)) },
    value: 'fifo',
    faults: [slowed],
    holds: isOrdered,
    isImpliedOnConnections: true,
  },
}

const route = { from: ['sender'], to: ['receiver'] }

/** The ways to set options. */
export const ways = {
  network: (change) => ({ network: change }),
  links: (change) => ({ network: { links: { 'sender>receiver': change } } }),
  'a timed degrade': (change) => ({ faults: [at(0, degrade(change, route))] }),
  'a conditional degrade': (change) => ({
    faults: [{ when: () => true, fault: degrade(change, route) }],
  }),
}

export const property = 'the link keeps its rule'

/** @param holds Gets the notes of the receiver, and those of a witness on another link. */
export function createScenario(name, way, options = {}) {
  const row = rows[name]
  const { connects = false, faults = row.faults ?? [late], holds = row.holds } = options
  const set = way === null ? {} : ways[way]({ [name]: row.value })
  return scenario({
    title: 'A link keeps its rule',
    nodes: { sender: sender({ connects }), receiver: receiver(), witness: receiver() },
    network: { ...row.base, ...set.network },
    faults: [...(set.faults ?? []), ...faults],
    until: ms(2_000),
    holds: [always(property, receiver, (all) => holds(all[0].notes, all[1]?.notes ?? []))],
  })
}
