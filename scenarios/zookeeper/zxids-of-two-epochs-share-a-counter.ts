import { at, crash, defineNode, ms, scenario, sometimes } from 'lightcone'
import { everyServerIsSynchronized, zab, zabInvariants } from 'lightcone/zookeeper'
import { scheduleSteps } from '../scripting/expected-results.ts'
import { ensemble } from './expected-epochs.ts'

type Message =
  | { readonly type: 'broadcast'; readonly value: string }
  | { readonly type: 'result' }
  | { readonly type: 'notLeader' }

/** Asks n3 for one broadcast in each of its two epochs. */
const sender = defineNode<object, Message, object, 'send'>('sender', {
  initial: () => ({}),
  boot: (_state, ctx) => scheduleSteps(ctx, 'send', [300, 1_010], (time) => time),
  on: { result() {}, notLeader() {} },
  timeout: { send: (_state, ctx, value) => ctx.send('n3', { type: 'broadcast', value }) },
})

export default scenario({
  title: 'A follower truncates the zxid (2, 1), although the leader ends with the same counter',
  ...ensemble,
  nodes: { ...ensemble.nodes, sender: sender() },
  faults: [
    ...(['n1', 'n2', 'n3'] as const).map((id) => at(ms(400), crash(id, { lasts: ms(10) }))),
    // Only n3 logs the second broadcast, and it misses epoch 3.
    ...(['n1', 'n2'] as const).map((id) => at(ms(1_000), crash(id, { lasts: ms(50) }))),
    at(ms(1_020), crash('n3', { lasts: ms(700) })),
  ],
  healAt: ms(2_000),
  until: ms(2_500),
  holds: [...zabInvariants, everyServerIsSynchronized()],
  reaches: [
    sometimes('a server has logged (1, 1) and (2, 1)', zab, (servers) =>
      servers.some(({ history }) => history.map(({ zxid }) => zxid).join(' ') === '1,1 2,1'),
    ),
    sometimes('a follower truncates its history'),
  ],
})
