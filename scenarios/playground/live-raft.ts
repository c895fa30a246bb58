import {
  cluster,
  crash,
  defineVariant,
  heal,
  isolate,
  keyValueModel,
  linearizable,
  logClient,
  ms,
  partition,
  restart,
  scenario,
  seconds,
  uniform,
} from 'lightcone'
import {
  type RaftAdministrator,
  type RaftServer,
  raft,
  raftAdministrator,
  raftBugs,
  raftSafety,
} from 'lightcone/raft'
import failures from './failures/raft.json' with { type: 'json' }

const servers = ['n1', 'n2', 'n3', 'n4', 'n5'] as const

/**
 * A removed server gets no more heartbeats, so it starts one election after another. As in §6, the
 * others ignore it while they have a leader. Unlike `checkQuorum`, this leaves the elections of
 * members as in Figure 2.
 */
const raftWithRemovals = defineVariant(raft, {
  on: {
    requestVote(server, _message, ctx, next) {
      const { role } = server
      const hasLeader = role.type === 'leader' || (role.type === 'follower' && role.leader !== null)
      if (!hasLeader || listVoters(server).includes(ctx.from)) next()
    },
  },
})

export default scenario({ bug: 'none', ignoresRemoved: false }, ({ bug, ignoresRemoved }) => ({
  title: 'Raft: five servers keep one log',
  nodes: {
    // Raft as in the paper's Figure 2, with one entry in each message.
    ...cluster(
      5,
      (ignoresRemoved ? raftWithRemovals : raft)({
        preVote: false,
        checkQuorum: false,
        batch: 1,
        electionTimeout: [ms(180), ms(360)],
        ...(bug !== 'none' && { bug }),
      }),
    ),
    alice: logClient({ servers }),
    bob: logClient({ servers: servers.toReversed() }),
    admin: raftAdministrator({ servers, timeout: ms(300) }),
  },
  network: { latency: uniform(ms(10), ms(14)) },
  until: seconds(5),
  holds: [...raftSafety, linearizable(keyValueModel())],
}))

type States = Record<(typeof servers)[number], RaftServer> &
  Record<'alice' | 'bob', { over: number }> & { admin: RaftAdministrator }

const request = (node: string, input: object) =>
  ({ type: 'request', node, operation: { after: 0, input } }) as const
const write = (node: string, value: number) =>
  request(node, { f: 'write', key: 'x', value: [value] })
const read = (node: string) => request(node, { f: 'read', key: 'x' })
const timeOut = (node: string) => ({ type: 'fire', node, timer: 'election' }) as const
const leads = (node: (typeof servers)[number]) => (states: States) =>
  states[node].role.type === 'leader'
/** Cutting a server off first also drops what it has just sent. */
const fail = (node: string) => [isolate(node), crash(node), heal()]

/** The voters of a server's latest configuration. */
function listVoters({ log, snapshot }: RaftServer): readonly string[] {
  const entry = log.findLast((entry) => entry.type === 'configuration')
  return (entry ?? snapshot).configuration.voters
}

/** The voters according to the server with the longest committed log. */
function getVoters(states: States): readonly string[] {
  return listVoters(
    servers.map((id) => states[id]).sort((a, b) => b.commitIndex - a.commitIndex)[0]!,
  )
}

const isChanging = ({ admin }: States) => admin.fulfilled + admin.refused < admin.planned

export const lecture = {
  name: 'Raft',
  introduction:
    'The servers elect a leader for a numbered term. The leader appends each request to its log and copies it to the others; an entry is committed once a majority has it. A follower that hears nothing until its timer (the arc) runs out starts an election. Colours are terms. Crash the leader, or cut it off, and see what survives.',
  bugs: raftBugs,
  failures,
  parameters: { ignoresRemoved: true },
  offers(states: States, count: number) {
    const voters = getVoters(states)
    const changeMembers = (verb: string, id: string, members: readonly string[]) => ({
      label: `${verb} ${id}`,
      action: {
        type: 'request',
        node: 'admin',
        operation: { at: 0, request: { type: 'changeMembership', members } },
        label: `admin asks to ${verb.toLowerCase()} ${id}`,
      } as const,
      ...(isChanging(states) && {
        refusal: 'admin still waits for an answer to its last request.',
      }),
    })
    return [
      ...['alice', 'bob'].flatMap((client) => [
        { label: `${client} writes`, action: write(client, count) },
        { label: `${client} reads`, action: read(client) },
      ]),
      ...servers
        .filter((id) => !voters.includes(id))
        .slice(0, 1)
        .map((id) => changeMembers('Add', id, [...voters, id])),
      ...voters
        .toSorted()
        .slice(1)
        .slice(-1)
        .map((id) =>
          changeMembers(
            'Remove',
            id,
            voters.filter((other) => other !== id),
          ),
        ),
    ]
  },
  remarks(states: States) {
    const { refused } = states.admin
    const voters = getVoters(states)
    return [
      ...(isChanging(states) ? ['admin → no answer yet'] : []),
      ...(refused > 0
        ? [
            `The leader has refused ${refused} of admin's changes, as it does if a server that the change needs does not respond.`,
          ]
        : []),
      ...servers
        .filter((id) => !voters.includes(id) && states[id].role.type === 'candidate')
        .map(
          (id) =>
            `${id} does not know that it was removed. Servers that have a leader ignore its elections.`,
        ),
    ]
  },
  stories: [
    {
      title: 'Electing and replacing a leader',
      steps: [
        {
          text: 'The timer of n1 runs out first. It starts term 1 and asks for votes. With three of five, its own included, it leads.',
          script: [timeOut('n1'), leads('n1')],
        },
        {
          text: 'alice opens a session and writes x. The leader copies each entry, and answers once a majority has it. Filled boxes are committed.',
          script: [write('alice', 1), ({ alice }: States) => alice.over === 1],
        },
        {
          text: 'n1 crashes, and the heartbeats stop. The follower whose timer runs out first starts a new term.',
          script: [
            crash('n1'),
            (states: States) => servers.slice(1).some((id) => leads(id)(states)),
          ],
        },
        {
          text: 'n1 restarts with its log. It learns of the new term, follows, and gets the entry that it missed.',
          script: [restart('n1'), ({ n1 }: States) => n1.commitIndex > 3],
        },
      ],
    },
    {
      title: 'Figure 8: a majority is not enough',
      bug: 'commits-older-term-by-count',
      steps: [
        {
          text: '(a) n1 leads term 1. Its first entry reaches only n2, and then n1 crashes.',
          script: [
            timeOut('n1'),
            leads('n1'),
            partition([
              ['n1', 'n2'],
              ['n3', 'n4', 'n5'],
            ]),
            ({ n2 }: States) => n2.log.length > 0,
            ...fail('n1'),
          ],
        },
        {
          text: '(b) n5 wins term 2 with the votes of n3 and n4. It puts another entry at index 1, and crashes before anyone gets it.',
          script: [timeOut('n5'), leads('n5'), ...fail('n5')],
        },
        {
          text: '(c) n1 restarts, loses term 2 and wins term 3. It copies its entry of term 1 to a majority. May it commit that entry? Look at its first box.',
          script: [
            restart('n1'),
            timeOut('n1'),
            ms(30),
            timeOut('n1'),
            ({ n1: { role } }: States) =>
              role.type === 'leader' &&
              role.progress.filter(({ server, matchIndex }) => server !== 'n1' && matchIndex > 0)
                .length >= 2,
          ],
        },
        {
          text: '(d) No: n1 crashes, and n5 wins term 4, because its last entry has a later term than those of n3 and n4. It overwrites the entry that was on a majority. So a leader commits by counting only entries of its own term.',
          script: [
            ...fail('n1'),
            restart('n5'),
            timeOut('n5'),
            ms(30),
            timeOut('n5'),
            ({ n3, n4 }: States) => n3.log[0]?.term === 2 && n4.log[0]?.term === 2,
          ],
        },
      ],
    },
    {
      title: 'Two leaders at once',
      bug: 'reads-without-confirming',
      steps: [
        {
          text: 'n1 leads, and alice writes x = 1.',
          script: [
            timeOut('n1'),
            leads('n1'),
            write('alice', 1),
            ({ alice }: States) => alice.over === 1,
          ],
        },
        {
          text: 'The network splits. The majority elects n5, and bob writes x = 2. n1 still believes that it leads.',
          script: [
            partition([
              ['n1', 'n2', 'alice'],
              ['n3', 'n4', 'n5', 'bob'],
            ]),
            timeOut('n5'),
            leads('n5'),
            write('bob', 2),
            ({ bob }: States) => bob.over === 1,
          ],
        },
        {
          text: 'alice asks n1 for x. Its value is stale, so n1 must not answer before a majority confirms that it leads.',
          script: [read('alice'), ms(80)],
        },
        {
          text: 'The network heals. n1 sees term 2 and steps down, and alice reads 2 from n5.',
          script: [heal(), ({ alice }: States) => alice.over === 2],
        },
      ],
    },
  ],
}
