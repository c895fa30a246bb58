import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { raft } from '../src/entries/raft.ts'
import {
  cluster,
  hashRing,
  keyValueStore,
  newReplica,
  planOf,
  registerModel,
  scenario,
  seconds,
} from '../src/lightcone.ts'
import { entryPoints, findFunctionsWithOptions } from './entries/entry-points.ts'

const modules = await Promise.all(entryPoints.map((file) => import(file)))
const exported = modules
  .flatMap((module) => Object.entries(module))
  .filter(
    ([name, value], index, all) =>
      all.findIndex((other) => other[0] === name && other[1] === value) === index,
  )

const raftScenario = scenario({
  title: 'Raft',
  nodes: cluster(3, raft()),
  until: seconds(1),
  verify: {},
})
const plan = planOf(raftScenario, 1)
const members = [{ id: 'a' }, { id: 'b' }]
const holds = () => true

const withArguments = (names: string, ...leading: unknown[]) =>
  names.split(/\s+/).map((name) => [name, leading] as const)

/** For each function that takes options, the arguments before them. Node factories have none. */
const leadingArguments = new Map([
  ...withArguments(`scenario exponential logNormal bimodal bursts replayMessage chaos races serviceFaults churn clockSkews clogs
    crashes degradations diskFaults intrusions partitions pauses permanentFaults slowdowns upgrades
    intactLogs orderedSequential casRegisterModel counterModel keyValueModel multiRegisterModel
    mutexModel queueModel registerModel casWorkload counterWorkload keyValueWorkload listAppendWorkload
    lockWorkload queueWorkload registerWorkload setWorkload flexible postgres redis breakIt findTheBug fillIn repair predict lab figure simulated
    hdfsCluster cassandraCluster kafkaCluster kafka exactlyOnce mesh goodputRecovers mg1Mean mmc serversFor twoChoicesMean
    mapReduceCluster mapReduceJob haltonPi invertedIndex wordCount searchCluster sparkCluster
    payments spreadingWork tokenRing rollbackIsBounded streamGoesOn maxMinFairness sharingIncentive
    everyKeyValueOperationReturns everyWorkerHasItsTurns everyOperationReturns chainIsWhole
    everybodyGoesOn allReachTheLastView everyKeyOnItsReplicas storeLiveness multiPaxosLeader
    everyLearnerDecides everyPaxosNodeDecides allServersServe everyChangeIsAnswered everyServerCatchesUp
    leaderIsElected viewstampedPrimary everyCassandraOperationReturns everyFileOperationReturns
    everyTransferReturns everyRangeOperationReturns everyKeyIsServed everyStoreOperationReturns
    chubbyCluster zookeeperCluster rangeCluster leaseLockCluster redlockCluster
    checkpointLeaseCluster
    authenticationCluster cachingCluster crdtCluster loadBalancingCluster
    everyServerIsSynchronized delayMessages lateMessages`),
  ...withArguments('defineNode defineProgram newEndpoint readHistory', 'a'),
  ...withArguments('traceProperty messageLimit faultTrigger', 'a'),
  ...withArguments('scriptedScenario'),
  ...withArguments('consensusSuite replicatedLogSuite atomicCommitSuite placementSuite', raft),
  ...withArguments('defineVariant', raft),
  ...withArguments('crash pause wipe isolate removeNode', 'n1'),
  ...withArguments('slow clockDrift', 'n1', 2),
  ...withArguments('upgrade diskFault', 'n1', 'full'),
  ...withArguments('partition partitionRing together grid hierarchical', []),
  ...withArguments('partitionOneWay partitionBridge clog', [], []),
  ...withArguments('degrade alterMessage forgeMessage explanationText', {}),
  ...withArguments('checkListAppend checkReadWriteRegister checkLogs checkOrderedSequential', []),
  ...withArguments('nonBlocking allDecideAfterRepair', []),
  ...withArguments('checkLinearizability', [], registerModel()),
  ...withArguments('linearizable', registerModel()),
  ...withArguments('checkConformance', 'consensus', { start: holds, submit: holds, read: holds }),
  ...withArguments('serializable', 'list-append'),
  ...withArguments('eventually eventuallyAlways', 'goal', raft, holds),
  ...withArguments('everyoneDecides', raft, holds),
  ...withArguments('part parts convergent', 'log', raft),
  ...withArguments('mean', 'fast', 'latency'),
  ...withArguments('percentile', 'fast', 'latency', 99),
  ...withArguments('simulate Simulation verify plans check', raftScenario),
  ...withArguments('shrink explain', raftScenario, plan, 'safety'),
  ...withArguments('external', ['python3']),
  ...withArguments('program maelstrom', './server.ts'),
  ...withArguments('hashRing maglevPlacement', members),
  ...withArguments('boundedLoadsPlacement', members, []),
  ...withArguments('faultSchedules pinnedNetworks', ['n1', 'n2']),
  ...withArguments('keyValueOperations registerOperations', 'c1'),
  ...withArguments('operations', fc.nat()),
  ...withArguments('transactionOperations', ['n1'], fc.nat()),
  ...withArguments('boundedMovement', hashRing(members), hashRing(members), ['key']),
  ...withArguments('phiOf', {}, 'n1', 0),
  ...withArguments('httpCall', {}, 'http://n1/'),
  ...withArguments('kill deploy', 'n1'),
  ...withArguments('disconnect', 'n1', 'n2'),
  ...withArguments('databaseFault', 'n1', 'restart'),
  ...withArguments('runtimeFault', 'n1', 'early-timers'),
  ...withArguments('applyOnce', newReplica(keyValueStore), keyValueStore, 1, { type: 'register' }),
  ...withArguments('pageRankJobs teraSort'),
  ...withArguments('nobodyIsGivenUp', raft),
  ...withArguments('everybodyKnowsWhoHasGone', raft, ['n1']),
  ['logSession', [{ trackWait: () => 0 }]],
])

/** Functions that check some required options before the others. */
const requiredOptions = {
  pageRankJobs: { iterations: 1 },
  teraSort: { sample: [] },
}

/**
 * Functions whose parameter has optional keys, but is a result, a state or a validated job.
 */
const withoutOptions = ['UsageError', 'describeViolation', 'masterUntil', 'runSequentially']

/** These are node kinds for properties to refer to. Only their cluster's factory calls them. */
const kinds =
  /^(dataNode|journalNode|nameNode|mapReduce(Master|Worker)|search(Leaf|Root)|spark(Driver|Executor))$/

const isNodeFactory = (name: string, value: unknown) =>
  typeof value === 'function' && 'kind' in value && !kinds.test(name)
const functions = exported.filter(
  ([name, value]) => isNodeFactory(name, value) || leadingArguments.has(name),
)

describe('a misspelt option', () => {
  it.each(functions)('is refused by %s', (name, value) => {
    const call = value as (...given: unknown[]) => unknown
    const given = [
      ...(isNodeFactory(name, value) ? [] : leadingArguments.get(name)!),
      { ...requiredOptions[name], misspelt: 1 },
    ]
    // `httpCall` is a generator, which starts with `next`.
    const isClass = /^[A-Z]/.test(name)
    expect(() => (isClass ? Reflect.construct(call, given) : call(...given)?.next?.())).toThrow(
      expect.objectContaining({
        code: 'unknown-option',
        message: expect.stringContaining("'misspelt'"),
      }),
    )
  })

  it('is tried on every exported function that takes options', { tags: 'slow' }, async () => {
    const tried = new Set([...functions.map(([name]) => name), ...withoutOptions])
    expect((await findFunctionsWithOptions()).filter((name) => !tried.has(name))).toEqual([])
  })

  it('is tried on exported functions only', () => {
    const names = new Set(exported.map(([name]) => name))
    expect([...leadingArguments.keys()].filter((name) => !names.has(name))).toEqual([])
  })
})
