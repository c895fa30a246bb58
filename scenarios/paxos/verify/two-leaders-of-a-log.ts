import { cluster, defineNode, type LogRequest, ms, scenario, seconds } from 'lightcone'
import { type MultiPaxosNode, multiPaxos, multiPaxosInvariants } from 'lightcone/paxos'

/** Sends one command, and ignores the response. */
const writer = defineNode<object, LogRequest, { to: string }, 'write'>('writer', {
  client: true,
  initial: () => ({}),
  boot: (_state, ctx) => ctx.after(ms(400), 'write'),
  timeout: {
    write(_state, ctx) {
      const command = { f: 'append', key: 'k', value: ctx.self }
      ctx.send(ctx.options.to, { type: 'command', session: '', sequence: 0, command })
    },
  },
})

/**
 * The competing leaders do not receive each other's requests, so n3 decides. A command waits until
 * its replica leads.
 */
const mayReceive = ({ role }: MultiPaxosNode, { type }: { type: string }) =>
  type === 'command'
    ? role.type === 'leader'
    : !['prepareAll', 'acceptSlot', 'heartbeat'].includes(type)

export default scenario({
  title: 'Two leaders of Multi-Paxos propose different commands, and no slot gets two values',
  nodes: { ...cluster(3, multiPaxos()), alice: writer({ to: 'n1' }), bob: writer({ to: 'n2' }) },
  until: seconds(1),
  holds: [...multiPaxosInvariants(3)],
  verify: {
    network: 'unordered',
    timeouts: { n1: 2, n2: 1, n3: 0, alice: 1, bob: 1 },
    mayFire: ['leader', 'write'],
    receives: { n1: mayReceive, n2: mayReceive },
  },
})
