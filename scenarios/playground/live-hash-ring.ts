import {
  cluster,
  crash,
  keyValueClient,
  ms,
  restart,
  scenario,
  seconds,
  type TraceEvent,
  uniform,
} from 'lightcone'
import {
  consistentHashingBugs,
  membershipService,
  type StoreNode,
  storeAdministrator,
  storeInvariants,
  storeNode,
  storeSafety,
  type View,
} from 'lightcone/consistent-hashing'
import failures from './failures/hash-ring.json' with { type: 'json' }

const servers = ['n1', 'n2', 'n3', 'n4', 'n5'] as const
const replicas = 3
const keys = ['apple', 'banana', 'cherry', 'date', 'elder', 'fig', 'grape']

export default scenario({ bug: 'none' }, ({ bug }) => {
  const planted = bug !== 'none' && { bug }
  return {
    title: 'Consistent hashing: a store whose nodes come and go',
    nodes: {
      members: membershipService({ members: servers.slice(0, 4), ...planted }),
      ...cluster(
        5,
        storeNode({ membership: 'members', virtualNodes: 8, repairEvery: seconds(1), ...planted }),
      ),
      alice: keyValueClient({ servers: ['n1'] }),
      bob: keyValueClient({ servers: ['n4'] }),
      admin: storeAdministrator({ membership: 'members', changes: [] }),
    },
    network: { latency: uniform(ms(10), ms(14)) },
    until: seconds(5),
    holds: [...storeSafety, ...storeInvariants],
  }
})

type States = Record<(typeof servers)[number], StoreNode> &
  Record<'alice' | 'bob', { over: number }> & {
    members: { view: View; queue: Change[]; sequences: { admin?: number } }
  }

const request = (node: string, operation: object) =>
  ({ type: 'request', node, operation: { after: 0, ...operation } }) as const
const write = (node: string, key: string, value: number) =>
  request(node, { input: { f: 'write', key, value: String(value) } })
const read = (node: string, key: string) => request(node, { input: { f: 'read', key } })
const join = (id: string) => request('admin', { join: { id } })
const leave = (id: string) => request('admin', { leave: id })
const isReady = (states: States) => servers.slice(0, 4).every((id) => states[id].admitted)
const fill = [
  isReady,
  ...keys.slice(0, 4).map((key, index) => write(index % 2 === 0 ? 'alice' : 'bob', key, index)),
  ({ alice, bob }: States) => alice.over + bob.over === 4,
]
const hasMembers =
  (count: number) =>
  ({ n1 }: States) =>
    n1.view?.members.length === count
const isSettled = (states: States) => servers.slice(0, 3).every((id) => states[id].view?.complete)

type Change = { join?: { id: string }; leave?: string }

/** The members once the service has applied the changes that are queued, or yet to reach it. */
function listMembers({ members: service }: States, requested: readonly Change[]): string[] {
  const changes = requested.filter(({ join, leave }) => join ?? leave)
  let members = service.view.members.map(({ id }) => id)
  for (const { join, leave } of [...service.queue, ...changes.slice(service.sequences.admin ?? 0)])
    if (join && !members.includes(join.id)) members = [...members, join.id]
    else if (members.length > replicas) members = members.filter((id) => id !== leave)
  return members
}

/** In the first round trip, each node starts, says hello and receives the first view. */
function isStartUp({ at, kind, detail }: TraceEvent): boolean {
  if (at > ms(20)) return false
  if (kind !== 'deliver') return kind === 'boot'
  const { type, view } = detail as { type: string; view?: View }
  return type === 'hello' || (type === 'view' && view?.number === 1)
}

export const lecture = {
  name: 'Hash ring',
  introduction:
    'Nodes and keys are hashed onto a ring, each node at eight points. A key is stored on the next three nodes clockwise, and a read or write needs two of them. When a node joins or leaves, only the keys next to its points move. The node "members" numbers the memberships, called views. Each range has the colour of its first node.',
  bugs: consistentHashingBugs,
  failures,
  isStartUp,
  offers(states: States, count: number, requests: readonly { operation: Change }[]) {
    const members = listMembers(
      states,
      requests.map(({ operation }) => operation),
    )
    const refusal = `No more nodes can leave: each key needs ${replicas} replicas.`
    const next = keys.find((key) => servers.every((id) => !(key in states[id].cells)))
    return [
      ...(next ? [{ label: `alice writes ${next}`, action: write('alice', next, count) }] : []),
      { label: 'bob writes apple', action: write('bob', 'apple', count) },
      ...['alice', 'bob'].map((id) => ({ label: `${id} reads apple`, action: read(id, 'apple') })),
      ...['n2', 'n3', 'n5'].map((id) =>
        members.includes(id)
          ? {
              label: `${id} leaves`,
              action: leave(id),
              ...(members.length <= replicas && { refusal }),
            }
          : { label: `${id} joins`, action: join(id) },
      ),
    ]
  },
  stories: [
    {
      title: 'A node joins the ring',
      bug: 'hash-modulo-n',
      steps: [
        {
          text: 'Four nodes share the ring. The clients write four keys, the dots on it.',
          script: fill,
        },
        {
          text: 'n5 joins. In the new view it takes over a few ranges, drawn wider, and the others keep the rest.',
          script: [join('n5'), hasMembers(5)],
        },
        {
          text: 'n5 pulls the keys of its ranges. When all nodes report that they have their data, the view is complete.',
          script: [isSettled],
        },
      ],
    },
    {
      title: 'A replica misses a write',
      steps: [
        {
          text: 'n3, one of the three replicas of apple, is down. The write needs only two, so it succeeds.',
          script: [
            isReady,
            crash('n3'),
            write('alice', 'apple', 1),
            ({ alice }: States) => alice.over === 1,
          ],
        },
        {
          text: 'n3 restarts without the value, and another replica, n1, crashes.',
          script: [restart('n3'), crash('n1'), ms(30)],
        },
        {
          text: 'bob reads. Any two replicas include one that has the write, so he gets it, and the read repairs n3.',
          script: [
            read('bob', 'apple'),
            ({ bob, n3 }: States) => bob.over === 1 && 'apple' in n3.cells,
          ],
        },
      ],
    },
  ],
}
