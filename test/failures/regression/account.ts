import { always, chaos, defineNode, ms, scenario, seconds, uniform } from 'lightcone'

export interface Version {
  readonly isFixed?: boolean
  /** Adds a periodic message with a random period. */
  readonly hasTelemetry?: boolean
}

/** A client resends a deposit until it is acknowledged, and the bank may apply the third twice. */
export function createAccount({ isFixed, hasTelemetry }: Version = {}, overrides = {}) {
  const report = (_state, ctx) => {
    if (!hasTelemetry) return
    ctx.send(ctx.self === 'bank' ? 'payer' : 'bank', { type: 'telemetry' })
    ctx.after([ms(20), ms(40)], 'report')
  }
  const bank = defineNode('bank', {
    initial: () => ({ applied: [] }),
    persistent: ['applied'],
    boot: report,
    on: {
      deposit({ applied }, { id }, ctx) {
        if (!applied.includes(id) || (id === 3 && !isFixed)) applied.push(id)
        ctx.reply({ type: 'ack', id })
      },
      telemetry() {},
    },
    timeout: { report },
  })
  const payer = defineNode('payer', {
    client: true,
    initial: () => ({ id: 1, amounts: [] }),
    boot(state, ctx) {
      report(state, ctx)
      ctx.after([ms(50), ms(150)], 'send')
    },
    on: {
      ack(state, { id }) {
        state.id = Math.max(state.id, id + 1)
      },
      telemetry() {},
    },
    timeout: {
      report,
      send({ id, amounts }, ctx) {
        amounts.push(ctx.random.int(1, 1_000_000))
        ctx.send('bank', { type: 'deposit', id })
        ctx.after([ms(50), ms(150)], 'send')
      },
    },
  })
  return scenario({
    title: 'A deposit is applied once',
    nodes: { bank: bank(), payer: payer() },
    network: { latency: uniform(ms(1), ms(10)) },
    faults: [chaos()],
    healAt: ms(800),
    until: seconds(1),
    seeds: 20,
    holds: [always('once', bank, ([{ applied }]) => new Set(applied).size === applied.length)],
    ...overrides,
  })
}

export const calmPlan = { seed: '1', faults: [], conditions: [], operations: {} }

/** Loses the acknowledgement of the third deposit. */
export const lostAckPlan = {
  ...calmPlan,
  pins: [{ from: 'bank', to: 'payer', nth: 3, arrivals: [] }],
}
