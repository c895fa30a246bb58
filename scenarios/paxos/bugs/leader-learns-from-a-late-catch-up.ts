import {
  at,
  constant,
  crash,
  degrade,
  logClient,
  ms,
  partition,
  percent,
  scenario,
  seconds,
} from 'lightcone'
import { multiPaxos, multiPaxosStateMachineSafety } from 'lightcone/paxos'

// The timeouts only settle who leads: n1, then n2, then n3.
const replica = (timeout: number) =>
  multiPaxos({
    bug: 'leader-learns-from-a-late-catch-up',
    leaderTimeout: [ms(timeout), ms(timeout + 10)],
  })
const client = (servers: string[]) =>
  logClient({
    servers,
    operations: 60,
    reads: 'command',
    thinkTime: [ms(20), ms(40)],
    timeout: ms(50),
  })

export default scenario({
  title:
    'A leader adopts the response to a catch-up that it sent as a follower, and one slot gets two values',
  nodes: {
    n1: replica(400),
    n2: replica(250),
    n3: replica(150),
    n4: replica(2000),
    n5: replica(2000),
    alice: client(['n1', 'n2']),
    bob: client(['n1', 'n3']),
  },
  faults: [
    at(ms(1), crash('n2', { lasts: ms(600) })),
    at(ms(1), crash('n3', { lasts: ms(1200) })),
    // n2 restarts and asks n1 for what it has missed. The request takes 1.4 s.
    at(
      ms(600),
      degrade({ latency: constant(ms(1400)) }, { from: ['n2'], to: ['n1'], lasts: ms(100) }),
    ),
    at(ms(700), crash('n1', { lasts: ms(400) })),
    // n2 leads and is left with n4. n3 takes over with n1 and n5.
    at(
      ms(1500),
      partition([
        ['n2', 'n4', 'alice'],
        ['n3', 'n5', 'bob'],
      ]),
    ),
    at(ms(1500), degrade({ loss: percent(100) }, { from: ['n2', 'n4', 'alice'], to: ['n1'] })),
  ],
  until: seconds(2.5),
  violates: [multiPaxosStateMachineSafety],
})
