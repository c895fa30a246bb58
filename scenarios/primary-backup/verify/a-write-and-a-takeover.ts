import {
  always,
  cluster,
  defineNode,
  type LogRequest,
  type LogResponse,
  ms,
  scenario,
} from 'lightcone'
import { primaryBackup, primaryBackupMaster } from 'lightcone/primary-backup'

const client = defineNode<{ isAnswered: boolean }, LogRequest | LogResponse, object, 'ask'>(
  'client',
  {
    client: true,
    initial: () => ({ isAnswered: false }),
    boot: (_state, ctx) => ctx.after(ms(100), 'ask'),
    timeout: { ask: (_state, ctx) => ctx.send('n1', { type: 'register' }) },
    on: {
      registered(state) {
        state.isAnswered = true
      },
      notLeader() {},
    },
  },
)

export default scenario({
  title: 'Whichever server the master declares dead, its primary has every acknowledged operation',
  nodes: {
    ...cluster(2, primaryBackup({ master: 'master', heartbeat: ms(300), lease: ms(150) })),
    master: primaryBackupMaster({ servers: ['n1', 'n2'], timeout: ms(200), heartbeat: ms(100) }),
    client: client(),
  },
  until: ms(400),
  holds: [
    always(
      'no answered operation is lost',
      { client, server: primaryBackup, master: primaryBackupMaster },
      ({ client, server, master }) =>
        !client[0]!.isAnswered || server[master[0]!.roles.primary === 'n1' ? 0 : 1]!.applied > 0,
    ),
  ],
  verify: { network: 'ordered', clock: { tick: ms(100), until: ms(300) } },
})
