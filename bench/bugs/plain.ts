import {
  chaos,
  cluster,
  everyOperationReturns,
  keyValueModel,
  linearizable,
  logClient,
  ms,
  oneValueChosenByPaxos,
  paxos,
  paxosAgreement,
  paxosValidity,
  raft,
  raftSafety,
  type Scenario,
  scenario,
  seconds,
  uniform,
} from '../../src/lightcone.ts'
import type { ZooEntry } from './zoo.ts'

/**
 * Bugs that need something this scenario lacks: leases, membership changes, very late messages or
 * Multi-Paxos.
 */
const unsupportedBugs = new Set([
  'lease-ignores-drift',
  'changes-membership-before-own-commit',
  'echoes-rounds-of-older-terms',
  'votes-during-a-lease',
  'removes-a-live-voter-first',
  'leader-learns-from-a-late-catch-up',
  'deaf-leader-keeps-leading',
])

/**
 * The scenario that a user would write first, with nothing aimed at a bug: some servers, `chaos()`
 * and the protocol's properties.
 */
export function createPlainScenario(
  { protocol, name: bug }: ZooEntry,
  servers: number,
): Scenario | null {
  if (unsupportedBugs.has(bug)) return null
  const names = ['n1', 'n2', 'n3', 'n4', 'n5'].slice(0, servers)
  const common = {
    network: { latency: uniform(ms(1), ms(10)) },
    faults: [chaos()],
    healAt: seconds(5),
    until: seconds(15),
  }
  if (protocol === 'raft')
    return scenario({
      title: 'A Raft cluster under chaos',
      nodes: {
        ...cluster(servers, raft({ bug })),
        ...cluster(2, logClient({ servers: names, operations: 10 }), 'c'),
      },
      ...common,
      holds: [...raftSafety, linearizable(keyValueModel()), everyOperationReturns()],
    })
  if (protocol === 'paxos')
    return scenario({
      title: 'Paxos under chaos',
      nodes: cluster(servers, paxos({ bug })),
      ...common,
      holds: [oneValueChosenByPaxos(servers), paxosAgreement, paxosValidity(names)],
    })
  return null
}
