import {
  crashes,
  defineProgram,
  ms,
  type NodeSpec,
  type Property,
  scenario,
  uniform,
} from 'lightcone'
import { findTheBug } from 'lightcone/course'
import { log } from '../log-and-warehouse.ts'
import { type Message, worker } from '../where-was-i/solution.ts'
import { warehouse } from './solution.ts'

/** The bug: it commits the offset before it processes the order. */
const hastyWorker = defineProgram<{ offset: number }, Message>('worker', {
  initial: () => ({ offset: 0 }),
  persistent: ['offset'],
  *run(state, ctx) {
    for (;;) {
      const order = yield* ctx.call('log', { type: 'read', offset: state.offset }, ms(20))
      if (order?.type !== 'order') continue
      state.offset++
      yield* ctx.sleep(ms(2))
      yield* ctx.call('warehouse', { type: 'send', parcel: order.parcel }, ms(20))
    }
  },
})

const world = (spec: NodeSpec<{ offset: number }>) => (property: Property) =>
  scenario({
    title: 'A worker reads orders from a log, and crashes at times',
    nodes: { log: log(), worker: spec, warehouse: warehouse() },
    network: { latency: uniform(ms(1), ms(5)) },
    faults: [crashes({ nodes: ['worker'], every: ms(15), downFor: [ms(1), ms(5)] })],
    until: ms(120),
    holds: [property],
  })

export default findTheBug({
  correct: world(worker()),
  bugs: { 'parcels are skipped after a crash': world(hastyWorker()) },
  seeds: 50,
})
