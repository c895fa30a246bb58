import { crash, heal, isolate, ms, partition, restart, wipe } from 'lightcone'
import type { PaxosNode } from 'lightcone/paxos'
import type { ScriptItem } from '../../src/failures/recording/play-session.ts'

/** The planted bugs that cannot show in the gallery, with the reason. */
export const unreachableBugs: Readonly<Record<string, string>> = {
  'commit-stops-at-older-term': 'liveness is not checked',
  'removes-a-live-voter-first': 'liveness is not checked',
  'deaf-leader-keeps-leading': 'liveness is not checked',
  'lease-ignores-drift': 'the cluster has no leases',
  'votes-during-a-lease': 'the cluster has no leases',
  'changes-membership-before-own-commit': 'the cluster changes members by joint consensus',
}

const fire = (node: string, timer: string): ScriptItem => ({ type: 'fire', node, timer })
const request = (node: string, operation: object): ScriptItem => ({
  type: 'request',
  node,
  operation: { after: 0, ...operation },
})
const write = (node: string, key: string, value: unknown) =>
  request(node, { input: { f: 'write', key, value } })
const read = (node: string, key: string) => request(node, { input: { f: 'read', key } })
const delay = (from: string, to: string, by: number): ScriptItem => ({
  type: 'postpone',
  from,
  to,
  by,
})
const cut = (left: string[], right: string[]) => partition([left, right])
const hasFinished = (client: string, count: number) => (states: Record<string, { over: number }>) =>
  states[client]!.over === count
/** An election in Raft, and the commit of the new leader's first entry. */
const elect = (node: string) => [fire(node, 'election'), ms(45)]
const onlyN1AcceptsRed = [fire('n1', 'propose'), ms(21), isolate('n1')]

/**
 * Starting points for the bugs that a short campaign on five servers misses, or finds only in a run
 * too long to follow. Every message takes 10 ms.
 */
export const scriptsByBug: Readonly<Record<string, readonly ScriptItem[]>> = {
  'counts-votes-of-older-terms': [
    cut(['n1', 'n2'], ['n4', 'n5']),
    fire('n1', 'election'),
    fire('n5', 'election'),
    ms(11),
    delay('n3', 'n1', ms(40)),
    ms(14),
    fire('n5', 'election'),
    ms(5),
    ...elect('n1'),
  ],
  'no-sessions': [
    ...elect('n1'),
    read('bob', 'x'),
    hasFinished('bob', 1),
    write('alice', 'x', [1]),
    ms(75),
    isolate('alice'),
    read('bob', 'x'),
    write('bob', 'x', [2]),
    hasFinished('bob', 3),
    heal(),
    hasFinished('alice', 1),
    read('bob', 'x'),
    ms(100),
  ],
  'forgets-its-vote': [
    cut(['n1', 'n2'], ['n4', 'n5']),
    fire('n1', 'election'),
    ms(12),
    crash('n3'),
    ms(3),
    restart('n3'),
    ...elect('n5'),
  ],
  'compares-length-before-term': [
    ...elect('n1'),
    write('alice', 'x', [1]),
    write('bob', 'x', [2]),
    hasFinished('bob', 1),
    cut(['n1', 'alice', 'bob'], ['n2', 'n3', 'n4', 'n5']),
    write('alice', 'x', [3]),
    write('bob', 'x', [4]),
    ...elect('n5'),
    isolate('n5'),
    crash('n5'),
    heal(),
    ms(80),
    ...elect('n1'),
  ],
  'echoes-rounds-of-older-terms': [
    ...elect('n1'),
    write('alice', 'x', [1]),
    ms(500),
    fire('n1', 'heartbeat'),
    delay('n1', 'n3', ms(90)),
    delay('n1', 'n4', ms(90)),
    ...elect('n2'),
    ...elect('n1'),
    ms(25),
    cut(['n1', 'n2', 'alice'], ['n3', 'n4', 'n5', 'bob']),
    ...elect('n5'),
    write('bob', 'x', [2]),
    hasFinished('bob', 1),
    read('alice', 'x'),
    ms(30),
  ],
  'forgets-its-promise': [
    cut(['n1', 'n4'], ['n2', 'n5']),
    fire('n1', 'propose'),
    ms(5),
    fire('n2', 'propose'),
    ms(12),
    crash('n3'),
    ms(5),
    restart('n3'),
    ms(30),
  ],
  'takes-the-first-accepted-value': [
    ...onlyN1AcceptsRed,
    fire('n2', 'propose'),
    ms(55),
    heal(),
    fire('n1', 'propose'),
    ms(50),
  ],
  'reuses-ballots': [
    ...onlyN1AcceptsRed,
    fire('n2', 'propose'),
    ms(15),
    { type: 'duplicate', from: 'n3', to: 'n2', by: ms(60) },
    ({ n2 }: { n2: PaxosNode }) => n2.attempt?.promises === null,
    crash('n2'),
    ms(45),
    restart('n2'),
    heal(),
    fire('n2', 'propose'),
    ms(50),
  ],
  'leader-learns-from-a-late-catch-up': [
    isolate('n2'),
    fire('n1', 'leader'),
    ms(25),
    write('alice', 'x', [1]),
    hasFinished('alice', 1),
    heal(),
    fire('n1', 'heartbeat'),
    ms(11),
    delay('n2', 'n1', ms(220)),
    fire('n2', 'leader'),
    ms(35),
    write('alice', 'x', [2]),
    hasFinished('alice', 2),
    cut(['n2', 'n4', 'alice'], ['n3', 'n5', 'bob']),
    { type: 'partition', cut: { shape: 'oneWay', from: ['n1'], to: ['n2'] }, lasts: ms(130) },
    write('alice', 'x', [3]),
    fire('n3', 'leader'),
    ms(35),
    write('bob', 'x', [4]),
    ms(300),
  ],
  'ring-depends-on-join-order': [
    ms(50),
    request('admin', { leave: 'n2' }),
    ms(100),
    request('admin', { join: { id: 'n2' } }),
    ms(100),
  ],
  'read-without-write-back': [
    ms(50),
    write('alice', 'banana', '1'),
    ms(45),
    cut(['n1'], ['n2', 'n3']),
    ms(10),
    read('bob', 'banana'),
    hasFinished('bob', 1),
    isolate('n1'),
    read('bob', 'banana'),
    ms(100),
  ],
  'write-during-handoff-is-lost': [
    ms(50),
    write('bob', 'cherry', '1'),
    ms(55),
    { type: 'postpone', from: 'n4', by: ms(35) },
    cut(['n4'], ['members', 'n3', 'n5']),
    request('admin', { join: { id: 'n5' } }),
    ms(55),
    heal(),
    // Anti-entropy would repair the new replicas.
    cut(['n1', 'n2'], ['n3', 'n5']),
    ms(600),
  ],
  'trusts-a-late-hello': [
    ms(50),
    cut(['n2'], ['n1', 'n3', 'n4']),
    wipe('n2'),
    ms(5),
    restart('n2'),
    delay('n2', 'members', ms(100)),
    ms(5),
    wipe('n2'),
    ms(5),
    restart('n2'),
    ms(600),
  ],
}
