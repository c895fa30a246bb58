import { linearizable, ms, registerModel, registerWorkload, scenario, seconds } from 'lightcone'
import { chubby, chubbyFileClient, chubbySafety } from 'lightcone/chubby'

const client = (
  input: { f: 'read'; key: string } | { f: 'write'; key: string; value: string },
  operations: number,
) =>
  chubbyFileClient({
    servers: ['c1'],
    workload: { ...registerWorkload(), next: () => input },
    operations,
    thinkTime: [0, 0],
    retryEvery: ms(400),
    driftBound: 0,
  })

export default scenario({
  title: 'In any message order, a stale cached copy is not read after a write has returned',
  nodes: {
    c1: chubby({ masterLease: ms(100), driftBound: 0 }),
    writer: client({ f: 'write', key: 'k', value: 'new' }, 1),
    reader: client({ f: 'read', key: 'k' }, 2),
  },
  until: seconds(1),
  holds: [...chubbySafety, linearizable(registerModel())],
  verify: { network: 'ordered', clock: { tick: ms(50), until: ms(150) } },
})
