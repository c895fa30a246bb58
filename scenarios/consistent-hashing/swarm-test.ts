import {
  chaos,
  cluster,
  crashes,
  eventuallyAlways,
  everyKeyValueOperationReturns,
  keyValueClient,
  lateMessages,
  ms,
  percent,
  permanentFaults,
  registerWorkload,
  scenario,
  seconds,
} from 'lightcone'
import {
  membershipService,
  movementBounded,
  type PlacementName,
  storeAdministrator,
  storeInvariants,
  storeLiveness,
  storeNode,
  storeSafety,
} from 'lightcone/consistent-hashing'

const defaults = {
  /** N, R and W. */
  quorums: '3/2/2',
  /** The number of initial members beyond N. */
  extraMembers: 1,
  changes: 2,
  placement: 'ring',
  virtualNodes: 16,
  clients: 2,
  keys: 3,
  /** Which nodes may lose their disks: the first W − 1, or the last, which include the joiner. */
  wiped: 'first',
  /** Clocks step, and a member dies for good and is told to leave. */
  liveness: false,
  bug: '',
}

const everyChangeCompletes = eventuallyAlways(
  'every change completes',
  membershipService,
  ([service]) => service!.view.complete && service!.queue.length === 0,
)

export default scenario(defaults, (parameters) => {
  const { quorums, extraMembers, changes, virtualNodes, clients, keys, wiped, liveness } =
    parameters
  const [replicas, readQuorum, writeQuorum] = quorums.split('/').map(Number) as [
    number,
    number,
    number,
  ]
  const placement = parameters.placement as PlacementName
  const bug = parameters.bug === '' ? {} : { bug: parameters.bug }
  const size = replicas + extraMembers
  const servers = Array.from({ length: size + 1 }, (_, index) => `n${index + 1}`)
  const [members, others] = [servers.slice(0, size), servers.slice(size)]
  // A dead member counts as a lost disk, and can leave only if neither R nor W is 1.
  const dead =
    liveness && Math.min(readQuorum, writeQuorum) > 1 && extraMembers > 0 ? members.slice(-1) : []
  const victims = (wiped === 'first' ? servers : servers.toReversed()).slice(
    0,
    writeQuorum - 1 - dead.length,
  )
  const wipes = { every: ms(300), downFor: [ms(1), ms(100)], wipe: percent(100) } as const
  const options = { replicas, readQuorum, writeQuorum, placement, virtualNodes, ...bug }
  const workload = registerWorkload({ keys })
  const movesFewKeys = placement !== 'jump' && placement !== 'modulo'

  return {
    title:
      'The store is correct for any quorums, size, placement and load, with late messages and lost disks',
    unboundedOutages: true,
    swarm: {
      quorums: ['3/2/2', '3/1/3', '3/3/1', '2/1/2', '2/2/2', '4/2/3', '5/3/3'],
      extraMembers: [0, 1, 2],
      changes: [0, 2, 5],
      placement: ['ring', 'rendezvous', 'jump', 'modulo'],
      virtualNodes: [2, 16],
      clients: [1, 2, 4],
      keys: [1, 3, 8],
      wiped: ['first', 'last'],
    },
    guidedSwarm: { liveness: [false, true] },
    nodes: {
      membership: membershipService({ members, replicas, ...bug }),
      ...cluster(servers.length, storeNode({ membership: 'membership', ...options })),
      administrator: storeAdministrator({
        membership: 'membership',
        changes:
          dead.length > 0
            ? [
                ...(changes > 0 ? [{ after: seconds(1), join: { id: others[0]! } }] : []),
                { after: seconds(2), leave: dead[0]! },
              ]
            : { members, others, least: replicas, count: changes, every: [ms(10), ms(600)] },
      }),
      ...cluster(
        clients,
        keyValueClient({
          servers,
          workload,
          operations: 8,
          thinkTime: [0, ms(300)],
          timeout: ms(100),
        }),
        'c',
      ),
    },
    faults: [
      chaos(),
      lateMessages({ by: [ms(10), seconds(1)] }),
      lateMessages({ nodes: ['membership'], every: ms(100), by: [ms(10), seconds(1)] }),
      ...(victims.length > 0
        ? [crashes({ nodes: victims, atMost: victims.length, ...wipes })]
        : []),
      ...(liveness ? [permanentFaults({ kinds: ['clockJump'] })] : []),
      ...dead.map((node) => permanentFaults({ nodes: [node], atMost: 1, kinds: ['crash'] })),
    ],
    healAt: seconds(2),
    until: seconds(liveness ? 16 : 8),
    holds: [
      ...storeSafety.filter((property) => movesFewKeys || property !== movementBounded),
      ...storeInvariants,
      ...(liveness ? [] : storeLiveness()),
      everyChangeCompletes,
      everyKeyValueOperationReturns(),
    ],
  }
})
