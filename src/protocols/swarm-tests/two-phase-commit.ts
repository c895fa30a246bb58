import { chaos } from '../../simulator/faults/generators/chaos.ts'
import { lateMessages } from '../../simulator/faults/generators/late-messages.ts'
import { permanentFaults } from '../../simulator/faults/generators/permanent-faults.ts'
import { ms, seconds } from '../../simulator/kernel/time.ts'
import { defaultLink } from '../../simulator/network/link.ts'
import type { NodeKind } from '../../simulator/node/context.ts'
import { cluster } from '../../simulator/node/define-node.ts'
import { serializable } from '../../simulator/properties/history/serializable.ts'
import { defineRoughScenario } from '../../simulator/simulation/scenario/define-scenario.ts'
import { createLocalCluster } from '../../simulator/simulation/scenario/local-options.ts'
import type { RoughSettings, Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { createRoughFaults } from '../problems/rough-faults.ts'
import { transactionalRegisters } from '../problems/transactional-registers.ts'
import { transactionClient } from '../problems/workloads/transaction-client.ts'
import { listAppendTransactions } from '../problems/workloads/transactions.ts'
import type { TwoPhaseCommitBug } from '../two-phase-commit/bugs.ts'
import { type Coordinator, coordinator } from '../two-phase-commit/coordinator.ts'
import { twoPhaseCommitInvariants } from '../two-phase-commit/invariants.ts'
import { type Participant, participant } from '../two-phase-commit/participant.ts'
import { twoPhaseCommitProperties } from '../two-phase-commit/properties.ts'
import { selectVariants } from './select-variants.ts'

const defaults = {
  coordinators: 1,
  participants: 3,
  clients: 2,
  keys: 4,
  coordinatorTimeoutMs: 200,
  participantTimeoutMs: 200,
  /** Clocks step for good. Two-phase commit has no quorum: it waits for every dead site. */
  liveness: false,
  bug: '',
}

const roughSettings: RoughSettings = {
  swarm: { clients: [2, 4] },
  local: { coordinatorTimeoutMs: [15, 50, 200], participantTimeoutMs: [15, 50, 200] },
  countNodes: ({ coordinators, participants }) =>
    Math.max(Number(coordinators), Number(participants)),
  faultParameters: ['liveness'],
}

const clientTimeout = ms(200)

const createIds = (count: number, prefix: string) =>
  Array.from({ length: count }, (_, index) => `${prefix}${index + 1}`)

/**
 * The swarm test of two-phase commit.
 * Each seed draws the options, the cluster size and the faults, and checks safety and liveness.
 * @param variants results of `defineVariant`, to run in place of `coordinator` or `participant`
 * @throws UsageError for a variant of another kind of node.
 */
export function twoPhaseCommitSwarmTest(
  ...variants: NodeKind<Coordinator | Participant>[]
): Scenario {
  const [createCoordinator, createParticipant] = selectVariants(
    'twoPhaseCommitSwarmTest()',
    [coordinator, participant],
    variants,
  )
  const { allDecideAfterRepair, commitsAreForgotten } = twoPhaseCommitProperties
  return defineRoughScenario(defaults, roughSettings, (parameters) => {
    const { rough } = parameters
    const bug = parameters.bug === '' ? {} : { bug: parameters.bug as TwoPhaseCommitBug }
    const coordinators = createIds(parameters.coordinators, 'c')
    const sites = createIds(parameters.participants, 'p')
    const workload = listAppendTransactions(sites, parameters.keys)
    const resource = transactionalRegisters()
    const pace = rough ? { operations: 40, thinkTime: [0, ms(20)] as const } : {}

    return {
      title:
        'Two-phase commit is correct for any size, timeouts and load, with late and replayed messages',
      unboundedOutages: true,
      swarm: {
        coordinators: [1, 2],
        participants: [2, 3, 5],
        clients: [1, 2, 4],
        keys: [2, 4, 16],
        // The short timeouts race with ordinary messages.
        coordinatorTimeoutMs: [15, 50, 200],
        participantTimeoutMs: [15, 50, 200],
      },
      guidedSwarm: { liveness: [false, true] },
      nodes: {
        ...createLocalCluster(
          coordinators.length,
          parameters,
          (local) => createCoordinator({ timeout: ms(local.coordinatorTimeoutMs), ...bug }),
          'c',
        ),
        ...createLocalCluster(
          sites.length,
          parameters,
          (local) =>
            createParticipant({ resource, timeout: ms(local.participantTimeoutMs), ...bug }),
          'p',
        ),
        ...cluster(
          parameters.clients,
          transactionClient({ coordinators, workload, timeout: clientTimeout, ...pace }),
          'client',
        ),
      },
      faults: [
        chaos({ atMost: 3 }),
        lateMessages({ every: ms(100), by: [ms(10), seconds(1)] }),
        ...(parameters.liveness ? [permanentFaults({ kinds: ['clockJump'] })] : []),
        ...(rough
          ? createRoughFaults({ timeout: clientTimeout, latency: defaultLink.latency })
          : []),
      ],
      healAt: seconds(rough ? 3 : 1.5),
      // Long enough for each transaction to time out.
      until: seconds(rough ? 14 : 6),
      holds: [
        ...twoPhaseCommitInvariants,
        serializable('list-append', { level: 'strict-serializable' }),
        allDecideAfterRepair(),
        commitsAreForgotten,
      ],
    }
  })
}
