import {
  at,
  crash,
  defineNode,
  delayMessages,
  isolate,
  type LogRequest,
  ms,
  scenario,
  seconds,
} from 'lightcone'
import {
  leaderLearnsOnlyOwnProposals,
  multiPaxos,
  multiPaxosStateMachineSafety,
} from 'lightcone/paxos'

/** Sends two commands to n1, and ignores the responses. */
const writer = defineNode<{ sent: number }, LogRequest, object, 'write'>('writer', {
  client: true,
  initial: () => ({ sent: 0 }),
  boot: (_state, ctx) => ctx.after(ms(150), 'write'),
  timeout: {
    write(state, ctx) {
      const command = { f: 'append', key: 'k', value: ++state.sent }
      ctx.send('n1', { type: 'command', session: '', sequence: 0, command })
      if (state.sent < 2) ctx.after(ms(800), 'write')
    },
  },
})

const replica = (timeout: number) =>
  multiPaxos({
    bug: 'leader-learns-from-a-late-catch-up',
    leaderTimeout: [ms(timeout), ms(timeout)],
  })

export default scenario({
  title: 'P6, small: a replaced leader learns what its successor chose',
  nodes: { n1: replica(100), n2: replica(200), n3: replica(5000), writer: writer() },
  // For seeded runs: n2 misses a command, requests it, becomes leader, and is deposed without
  // noticing.
  faults: [
    at(ms(1), crash('n2', { lasts: ms(200) })),
    at(ms(1), delayMessages({ type: 'catchUp', by: seconds(1) })),
    at(ms(300), isolate('n1', { lasts: ms(300) })),
    at(ms(590), delayMessages({ from: ['n2'], by: seconds(2) })),
    at(
      ms(590),
      delayMessages({ to: ['n2'], where: ({ type }) => type !== 'known', by: seconds(2) }),
    ),
  ],
  until: seconds(1.5),
  holds: [multiPaxosStateMachineSafety],
  violates: [leaderLearnsOnlyOwnProposals],
  verify: {
    crashes: 0,
    network: 'unordered',
    timeouts: { n1: 3, n2: 1, n3: 0, writer: 2 },
    // n3 completes every quorum. Messages that are not named here stay in flight.
    receives: {
      n1: ({ role }, { type }) =>
        role.type === 'leader'
          ? ['command', 'acceptedSlot', 'prepareAll', 'catchUp'].includes(type)
          : type === 'promiseAll',
      n2: ({ role, promised }, { type }) =>
        role.type === 'leader'
          ? type === 'known'
          : type === (promised === null ? 'heartbeat' : 'promiseAll'),
      n3: (_replica, { type }) => ['prepareAll', 'acceptSlot'].includes(type),
    },
    // A command is chosen before n2 campaigns, and the second one is sent to n1's second ballot.
    within: ({ n1, n2, writer }) =>
      (n2.role.type === 'follower' || n1.lastApplied > 0) &&
      (writer.sent < 2 || (n1.promised?.round ?? 0) > 2),
  },
})
