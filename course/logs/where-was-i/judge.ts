import { always, crashes, eventually, ms, scenario, uniform } from 'lightcone'
import { repair } from 'lightcone/course'
import { log, warehouse } from '../log-and-warehouse.ts'
import type * as solution from './solution.ts'

export default repair<typeof solution>({
  world: ({ worker }) =>
    scenario({
      title: 'A worker reads a log, and crashes at times',
      nodes: { log: log(), worker: worker(), warehouse: warehouse() },
      network: { latency: uniform(ms(1), ms(5)) },
      faults: [crashes({ nodes: ['worker'], every: ms(20), downFor: [ms(1), ms(10)] })],
      healAt: ms(100),
      until: ms(250),
      holds: [
        always('no order is skipped', warehouse, (warehouses) => {
          for (const { sent } of warehouses) {
            const skipped = sent.findIndex((parcel) => parcel > 1 && !sent.includes(parcel - 1))
            if (skipped >= 0)
              return `parcel ${sent[skipped]} was sent, and parcel ${sent[skipped]! - 1} never`
          }
          return true
        }),
        eventually(
          'all parcels are sent',
          warehouse,
          (warehouses) =>
            warehouses.every(({ sent }) => sent.includes(4)) || 'the last one is missing',
        ),
      ],
    }),
  seeds: 100,
})
