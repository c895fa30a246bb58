import {
  always,
  bimodal,
  cluster,
  crashes,
  eventually,
  ms,
  percent,
  scenario,
  uniform,
} from 'lightcone'
import { repair } from 'lightcone/course'
import type * as solution from './solution.ts'

export default repair<typeof solution>({
  world: ({ client, copy }) =>
    scenario({
      title: 'A client writes to three copies, and reads from them',
      nodes: { client: client(), ...cluster(3, copy(), 'copy') },
      network: {
        latency: bimodal({
          usual: uniform(ms(1), ms(3)),
          tail: uniform(ms(10), ms(30)),
          rarely: percent(30),
        }),
      },
      faults: [
        crashes({
          nodes: ['copy1', 'copy2', 'copy3'],
          atMost: 1,
          every: ms(30),
          downFor: [ms(600), ms(600)],
        }),
      ],
      until: ms(600),
      holds: [
        always('a read sees what was written before it', client, (clients) => {
          const wrong = clients
            .flatMap(({ reads }) => reads)
            .find(({ written, read }) => read !== written)
          return wrong === undefined || `it wrote ${wrong.written}, and then read ${wrong.read}`
        }),
        eventually(
          'the client gets done though a copy is dead',
          client,
          (clients) => clients.every(({ reads }) => reads.length === 4) || 'too few copies answer',
        ),
      ],
    }),
  seeds: 100,
})
