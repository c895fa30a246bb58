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
import { viewstampedReplication } from 'lightcone/viewstamped-replication'

/** Appends its own name without a session, then reads. */
const client = defineNode<{ operation: number; hasWritten: boolean }, LogRequest | LogResponse>(
  'client',
  {
    client: true,
    initial: () => ({ operation: -1, hasWritten: false }),
    boot(state, ctx) {
      const command = { f: 'append', key: 'k', value: ctx.self }
      state.operation = ctx.invoke(command)
      ctx.send('n1', { type: 'command', session: '', sequence: 0, command })
    },
    on: {
      result(state, { output }, ctx) {
        ctx.complete(state.operation, output)
        if (state.hasWritten) return
        const command = { f: 'read', key: 'k' }
        state.hasWritten = true
        state.operation = ctx.invoke(command)
        ctx.reply({ type: 'query', command })
      },
    },
  },
)

export default scenario({
  title:
    'Two clients without sessions write at once: both are acknowledged, and one write is logged',
  nodes: {
    ...cluster(3, viewstampedReplication({ bug: 'merges-commands-without-a-session' })),
    ...cluster(2, client(), 'c'),
  },
  until: ms(100),
  violates: [linearizable(keyValueModel())],
})
