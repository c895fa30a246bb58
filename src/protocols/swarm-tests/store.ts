import { chaos } from '../../simulator/faults/generators/chaos.ts'
import { crashes } from '../../simulator/faults/generators/crashes.ts'
import { lateMessages } from '../../simulator/faults/generators/late-messages.ts'
import { permanentFaults } from '../../simulator/faults/generators/permanent-faults.ts'
import { percent } from '../../simulator/kernel/probability.ts'
import { ms, seconds } from '../../simulator/kernel/time.ts'
import { defaultLink } from '../../simulator/network/link.ts'
import type { NodeKind } from '../../simulator/node/context.ts'
import { cluster } from '../../simulator/node/define-node.ts'
import { eventuallyAlways } from '../../simulator/properties/eventually-always.ts'
import { defineRoughScenario } from '../../simulator/simulation/scenario/define-scenario.ts'
import { createLocalCluster } from '../../simulator/simulation/scenario/local-options.ts'
import type { RoughSettings, Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { storeAdministrator } from '../consistent-hashing/administrator.ts'
import {
  type MembershipService,
  membershipService,
} from '../consistent-hashing/membership-service.ts'
import type { PlacementName } from '../consistent-hashing/partitioning.ts'
import { storeInvariants } from '../consistent-hashing/store-monotonicity.ts'
import { storeNode } from '../consistent-hashing/store-node.ts'
import {
  movementBounded,
  storeLiveness,
  storeSafety,
} from '../consistent-hashing/store-properties.ts'
import type { StoreNode } from '../consistent-hashing/store-state.ts'
import { createRoughFaults } from '../problems/rough-faults.ts'
import {
  everyKeyValueOperationReturns,
  keyValueClient,
} from '../problems/workloads/key-value-client.ts'
import { registerWorkload } from '../problems/workloads/mixes.ts'
import { selectVariants } from './select-variants.ts'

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
  repairMs: 200,
  /** Which nodes may lose their disks: the first W − 1, or the last, which include the joiner. */
  wiped: 'first',
  /** Clocks step, and a member dies for good and is told to leave. */
  liveness: false,
  bug: '',
}

const roughSettings: RoughSettings = {
  swarm: { changes: [2, 5, 8], clients: [2, 4] },
  local: { repairMs: [100, 200, 400] },
  countNodes: ({ quorums, extraMembers }) =>
    Number.parseInt(`${quorums}`, 10) + Number(extraMembers) + 1,
  faultParameters: ['liveness'],
}

/**
 * The swarm test of the consistent-hashing store.
 * Each seed draws the options, the cluster size and the faults, and checks safety and liveness.
 * @param variants results of `defineVariant`, to run in place of `storeNode` or `membershipService`
 * @throws UsageError for a variant of another kind of node.
 */
export function storeSwarmTest(...variants: NodeKind<StoreNode | MembershipService>[]): Scenario {
  const [createNode, createService] = selectVariants(
    'storeSwarmTest()',
    [storeNode, membershipService],
    variants,
  )
  const everyChangeCompletes = eventuallyAlways(
    'every change completes',
    membershipService,
    ([service]) => service!.view.complete && service!.queue.length === 0,
  )
  return defineRoughScenario(defaults, roughSettings, (parameters) => {
    const { quorums, extraMembers, changes, virtualNodes, clients, keys, wiped, rough } = parameters
    const liveness = parameters.liveness && !rough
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
        membership: createService({ members, replicas, ...bug }),
        ...createLocalCluster(servers.length, parameters, ({ repairMs }) =>
          createNode({ membership: 'membership', ...options, repairEvery: ms(repairMs) }),
        ),
        administrator: storeAdministrator({
          membership: 'membership',
          changes:
            dead.length > 0
              ? [
                  ...(changes > 0 ? [{ after: seconds(1), join: { id: others[0]! } }] : []),
                  { after: seconds(2), leave: dead[0]! },
                ]
              : {
                  members,
                  others,
                  least: replicas,
                  count: changes,
                  every: [ms(10), ms(rough ? 300 : 600)],
                },
        }),
        ...cluster(
          clients,
          keyValueClient({
            servers,
            workload,
            operations: rough ? 30 : 8,
            thinkTime: [0, ms(rough ? 40 : 300)],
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
        ...(rough ? createRoughFaults({ timeout: ms(200), latency: defaultLink.latency }) : []),
      ],
      healAt: seconds(2),
      until: seconds(liveness ? 16 : rough ? 12 : 8),
      holds: [
        ...storeSafety.filter((property) => movesFewKeys || property !== movementBounded),
        ...storeInvariants,
        ...(liveness ? [] : storeLiveness()),
        everyChangeCompletes,
        everyKeyValueOperationReturns(),
      ],
    }
  })
}
