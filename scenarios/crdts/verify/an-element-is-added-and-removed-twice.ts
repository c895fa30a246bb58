import { cluster, defineNode, ms, scenario } from 'lightcone'
import { crdtReplica, dataMeansItsUpdates, orSet, type SetUpdate } from 'lightcone/crdts'

type Message = { type: 'update'; id: string; update: SetUpdate } | { type: 'updated' }

const client = defineNode<object, Message>('client', {
  client: true,
  initial: () => ({}),
  boot(_state, ctx) {
    for (const replica of ['n1', 'n2'])
      for (const f of ['add', 'remove'] as const)
        ctx.send(replica, { type: 'update', id: `${f} at ${replica}`, update: { f, value: 'x' } })
  },
  on: { updated() {} },
})

export default scenario({
  title:
    'In every interleaving of two additions, two removals and gossip, a set matches its specification',
  nodes: { ...cluster(2, crdtReplica({ data: orSet, deltas: false })), client: client() },
  until: ms(200),
  holds: [dataMeansItsUpdates(orSet)],
  verify: { clock: { tick: ms(50), until: ms(50) } },
})
