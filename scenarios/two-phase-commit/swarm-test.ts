import {
  chaos,
  cluster,
  lateMessages,
  listAppendTransactions,
  ms,
  permanentFaults,
  scenario,
  seconds,
  serializable,
  transactionalRegisters,
  transactionClient,
} from 'lightcone'
import {
  coordinator,
  participant,
  type TwoPhaseCommitBug,
  twoPhaseCommitInvariants,
  twoPhaseCommitProperties,
} from 'lightcone/two-phase-commit'

const { allDecideAfterRepair, commitsAreForgotten } = twoPhaseCommitProperties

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

const createIds = (count: number, prefix: string) =>
  Array.from({ length: count }, (_, index) => `${prefix}${index + 1}`)

export default scenario(defaults, (parameters) => {
  const bug = parameters.bug === '' ? {} : { bug: parameters.bug as TwoPhaseCommitBug }
  const coordinators = createIds(parameters.coordinators, 'c')
  const sites = createIds(parameters.participants, 'p')
  const workload = listAppendTransactions(sites, parameters.keys)
  const site = participant({
    resource: transactionalRegisters(),
    timeout: ms(parameters.participantTimeoutMs),
    ...bug,
  })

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
      ...cluster(
        coordinators.length,
        coordinator({ timeout: ms(parameters.coordinatorTimeoutMs), ...bug }),
        'c',
      ),
      ...cluster(sites.length, site, 'p'),
      ...cluster(
        parameters.clients,
        transactionClient({ coordinators, workload, timeout: ms(200) }),
        'client',
      ),
    },
    faults: [
      chaos({ atMost: 3 }),
      lateMessages({ every: ms(100), by: [ms(10), seconds(1)] }),
      ...(parameters.liveness ? [permanentFaults({ kinds: ['clockJump'] })] : []),
    ],
    healAt: seconds(1.5),
    until: seconds(6),
    holds: [
      ...twoPhaseCommitInvariants,
      serializable('list-append', { level: 'strict-serializable' }),
      allDecideAfterRepair(),
      commitsAreForgotten,
    ],
  }
})
