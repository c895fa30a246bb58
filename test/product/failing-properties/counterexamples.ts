import {
  at,
  crash,
  isolate,
  ms,
  type Property,
  type Scenario,
  scenario,
  seconds,
  simulate,
  stateMachineSafety,
} from '../../../src/engine.ts'
import { everyCassandraOperationReturns } from '../../../src/entries/cassandra.ts'
import { chainIsWhole } from '../../../src/entries/chain-replication.ts'
import {
  computationHolds,
  detectionsAreTrue,
  everybodyGoesOn,
} from '../../../src/entries/checkpointing.ts'
import { everyFileOperationReturns } from '../../../src/entries/chubby.ts'
import { loadSpreadWithinBound } from '../../../src/entries/consistent-hashing.ts'
import { pnCounter, replicasConverge } from '../../../src/entries/crdts.ts'
import { oneControllerAnEpoch } from '../../../src/entries/kafka.ts'
import {
  breakerLetsOneTry,
  ejectionsAreCapped,
  loadsAreBounded,
  onlyUsableServersAreChosen,
  retriesStayWithinBudget,
} from '../../../src/entries/load-balancing.ts'
import { mapReduceCluster, outputAtEnd, wordCount } from '../../../src/entries/mapreduce.ts'
import {
  everyLearnerDecides,
  learnersValidity,
  multiPaxosLeader,
  oneValueChosenPerSlot,
  paxosValidity,
} from '../../../src/entries/paxos.ts'
import { allServersServe } from '../../../src/entries/primary-backup.ts'
import { everyChangeIsAnswered, leaderIsElected } from '../../../src/entries/raft.ts'
import { eachKeyHasOneRange, everyKeyIsServed } from '../../../src/entries/ranges.ts'
import { resultAtEnd } from '../../../src/entries/spark.ts'
import { transactionCommitConsistency } from '../../../src/entries/transaction-commit.ts'
import { viewstampedPrimary } from '../../../src/entries/viewstamped-replication.ts'
import {
  everyServerIsSynchronized,
  everyStoreOperationReturns,
} from '../../../src/entries/zookeeper.ts'
import { getPartitioning } from '../../../src/protocols/consistent-hashing/partitioning.ts'
import { importScenario } from '../../scenarios/scenario-paths.ts'

type Faults = (scenario: Scenario) => Scenario['faults']

const noFaults: Faults = () => []
const isolateAll: Faults = ({ nodes }) => Object.keys(nodes).map((node) => at(0, isolate(node)))
const crashAll: Faults = ({ nodes }) => Object.keys(nodes).map((node) => at(1, crash(node)))

const crashOneServer: Faults = () => [at(ms(200), crash('n1'))]

/** Whether a property fails in a shipped scenario whose faults are replaced and never healed. */
const failsIn = (name: string, property: Property, createFaults: Faults) => async () => {
  const shipped = await importScenario(name)
  const changed = {
    ...shipped,
    faults: createFaults(shipped),
    healAt: null,
    holds: [property],
    violates: [],
    reaches: [],
  }
  return simulate(changed, { seed: 1 }).violations[0]?.property === property.name
}

/** Whether a safety property rejects nodes with these states, having seen them in turn. */
const rejects =
  (property: Property, ...states: object[]) =>
  () => {
    const kind = property.kinds[0]!
    const nodes = states.map((state, index) => ({
      id: `n${index + 1}`,
      index,
      kind,
      up: true,
      state,
    }))
    const monitor = property.monitor(nodes)
    return nodes.some((node) => typeof monitor.changed!(node, 0) === 'string')
  }

/** A balancer that has just chosen the server `s1`, one of two. */
const chooser = (fields: object) => ({
  lastChoice: { id: 1, server: 's1', isRetry: true, weight: 2, passed: [] },
  servers: ['s1', 's2'],
  ...fields,
})

const storeWithRange = (id: string, end: string | null) => ({
  parts: {
    ranges: { [id]: { state: { replica: { machine: { id, start: '', end, version: 1 } } } } },
  },
})

const acceptor = (round: number, value: string) => ({
  accepted: { 1: { ballot: { round, proposer: 'n1' }, value } },
})

/** Runs and states in which a property fails, by the name of its export. */
export const counterexamples: Readonly<Record<string, () => boolean | Promise<boolean>>> = {
  allServersServe: failsIn(
    'primary-backup/servers-crash-at-any-time',
    allServersServe(),
    crashOneServer,
  ),
  breakerLetsOneTry: rejects(breakerLetsOneTry, chooser({ breaker: { phase: 'open' } })),
  chainIsWhole: failsIn('chain-replication/any-server-reads', chainIsWhole(), crashOneServer),
  computationHolds: failsIn(
    'checkpointing/replay-from-the-log',
    computationHolds('never', () => false),
    ({ faults }) => faults,
  ),
  detectionsAreTrue: rejects(detectionsAreTrue({ name: 'a deadlock', holds: () => false }), {
    detected: 'a deadlock',
    process: {},
  }),
  eachKeyHasOneRange: rejects(
    eachKeyHasOneRange,
    storeWithRange('r1', null),
    storeWithRange('r2', 'm'),
  ),
  ejectionsAreCapped: rejects(
    ejectionsAreCapped,
    chooser({ ejected: 2, promised: { ejectable: 500_000 } }),
  ),
  everybodyGoesOn: failsIn('checkpointing/others-remember-the-order', everybodyGoesOn(), crashAll),
  everyCassandraOperationReturns: failsIn(
    'cassandra/two-compare-and-sets',
    everyCassandraOperationReturns(),
    crashAll,
  ),
  everyChangeIsAnswered: failsIn(
    'raft/removed-server-disturbs-nobody',
    everyChangeIsAnswered(),
    isolateAll,
  ),
  everyFileOperationReturns: failsIn(
    'chubby/a-master-dies-and-nobody-notices',
    everyFileOperationReturns(),
    crashAll,
  ),
  everyKeyIsServed: failsIn('ranges/a-client-has-an-old-route', everyKeyIsServed(), crashAll),
  everyLearnerDecides: failsIn(
    'paxos/a-minority-of-acceptors-is-down',
    everyLearnerDecides(),
    isolateAll,
  ),
  everyServerIsSynchronized: failsIn(
    'zookeeper/a-follower-joins-while-proposals-are-made',
    everyServerIsSynchronized(),
    isolateAll,
  ),
  everyStoreOperationReturns: failsIn(
    'zookeeper/znodes-under-chaos',
    everyStoreOperationReturns(),
    crashAll,
  ),
  leaderIsElected: failsIn('raft/votes-are-split', leaderIsElected(), isolateAll),
  learnersValidity: failsIn(
    'paxos/a-minority-of-acceptors-is-down',
    learnersValidity(['unproposed']),
    noFaults,
  ),
  loadsAreBounded: rejects(
    loadsAreBounded,
    chooser({
      promised: { policy: 'bounded-hash', balance: 1.25 },
      inFlight: 4,
      upstreams: { s1: { sent: 4, succeeded: 0, failed: 0, weight: 1 } },
    }),
  ),
  loadSpreadWithinBound() {
    // Placements are cached by their members, so these names must be unique to this test.
    const members = ['overloaded', 'a', 'b', 'c', 'd', 'e', 'f', 'g'].map((id) => ({ id }))
    const settings = { placement: 'ring', virtualNodes: 100, replicas: 1, bug: null } as const
    Object.assign(getPartitioning(settings, members).placement, { place: () => ['overloaded'] })
    return rejects(loadSpreadWithinBound, {
      settings,
      view: { number: 1, members, base: members },
    })()
  },
  multiPaxosLeader: failsIn('paxos/a-lagging-replica-catches-up', multiPaxosLeader(), isolateAll),
  oneControllerAnEpoch: rejects(
    oneControllerAnEpoch,
    { role: { type: 'leader' }, epoch: 1 },
    { role: { type: 'leader' }, epoch: 1 },
  ),
  oneValueChosenPerSlot: rejects(oneValueChosenPerSlot(1), acceptor(1, 'a'), acceptor(2, 'b')),
  onlyUsableServersAreChosen: rejects(
    onlyUsableServersAreChosen,
    chooser({ upstreams: { s1: { isHealthy: false } }, rotation: { isPanic: false } }),
  ),
  outputAtEnd() {
    const hadoop = mapReduceCluster({
      files: { '/in': ['a'] },
      jobs: [wordCount({ input: '/in', output: '/out' })],
    })
    const { nodes, machines } = hadoop
    const holds = [outputAtEnd('is empty', hadoop, '/out', (records) => records.length === 0)]
    const { violations } = simulate(
      scenario({ title: 'A word count', nodes, machines, until: seconds(30), holds }),
      { seed: 1 },
    )
    return violations[0]?.property === 'is empty'
  },
  paxosValidity: failsIn('paxos/bugs/shares-ballots', paxosValidity(['unproposed']), noFaults),
  replicasConverge: failsIn(
    'crdts/counters-add-up-under-chaos',
    replicasConverge(pnCounter),
    ({ nodes }) => [at(0, isolate(Object.keys(nodes)[0]!))],
  ),
  resultAtEnd: failsIn(
    'spark/cached-parent-skips-a-stage',
    resultAtEnd('never', () => false),
    noFaults,
  ),
  retriesStayWithinBudget: rejects(
    retriesStayWithinBudget,
    chooser({ promised: { budget: { tokens: 2, ratio: 0 } }, retries: 2, succeeded: 0 }),
  ),
  stateMachineSafety: rejects(
    stateMachineSafety<{ command: string }>(
      { kind: 'server' },
      { lastApplied: () => 1, entry: ({ command }) => command },
    ),
    { command: 'a' },
    { command: 'b' },
  ),
  transactionCommitConsistency: rejects(
    transactionCommitConsistency,
    { state: 'committed' },
    { state: 'aborted' },
  ),
  viewstampedPrimary: failsIn(
    'viewstamped-replication/replicated-log-under-chaos',
    viewstampedPrimary(),
    crashAll,
  ),
}
