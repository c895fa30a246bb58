import {
  cluster,
  defineNode,
  keyValueModel,
  type LogRequest,
  type LogResponse,
  linearizable,
  ms,
  scenario,
} from 'lightcone'
import {
  oneLogPerView,
  viewstampedReplication,
  viewstampedStateMachineSafety,
} from 'lightcone/viewstamped-replication'

type Message = LogRequest | LogResponse

const read = { f: 'read', key: 'k' }

/** Writes at one server and, once that is acknowledged, reads at another, which may redirect it. */
const client = defineNode<{ operation: number; hasWritten: boolean }, Message>('client', {
  client: true,
  initial: () => ({ operation: -1, hasWritten: false }),
  boot(state, ctx) {
    const command = { f: 'append', key: 'k', value: 1 }
    state.operation = ctx.invoke(command)
    ctx.send('n1', { type: 'command', session: '', sequence: 1, command })
  },
  on: {
    result(state, { output }, ctx) {
      ctx.complete(state.operation, output)
      if (state.hasWritten) return
      state.hasWritten = true
      state.operation = ctx.invoke(read)
      ctx.send('n2', { type: 'query', command: read })
    },
    notLeader(_state, { leader }, ctx) {
      if (ctx.from === 'n2' && leader === 'n1') ctx.send(leader, { type: 'query', command: read })
    },
  },
})

export default scenario({
  title: 'Whenever a view changes, the new primary reads what the old one has acknowledged',
  nodes: { ...cluster(3, viewstampedReplication()), client: client() },
  until: ms(200),
  holds: [oneLogPerView, viewstampedStateMachineSafety, linearizable(keyValueModel())],
  verify: { network: 'ordered', timeouts: { n2: 1 } },
})
