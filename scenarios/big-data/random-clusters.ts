/** Random clusters and faults for the swarm tests of MapReduce and Spark. */
import {
  at,
  chaos,
  crash,
  crashes,
  type Fault,
  isolate,
  lateMessages,
  ms,
  type NodeSpec,
  type Property,
  partitions,
  pause,
  pauses,
  type Random,
  type Scenario,
  seconds,
  traceProperty,
  wipe,
} from 'lightcone'
import type { BatchClusterOptions, BatchWorker, MapReduceMaster } from 'lightcone/mapreduce'
import type { Pair, sparkCluster } from 'lightcone/spark'

export type Row = Pair<number, number>

export const randomRows = (random: Random) =>
  Array.from({ length: random.int(0, 14) }, (): Row => [random.int(0, 5), random.int(0, 9)])

export function randomCluster(random: Random): BatchClusterOptions & { maxAttempts: number } {
  const policy = random.pick(['fifo', 'fair', 'drf'] as const)
  const [racks, machinesPerRack] = random.pick([
    [1, 1],
    [1, 2],
    [1, 3],
    [1, 3],
    [2, 1],
    [2, 2],
    [2, 2],
  ] as const)
  return {
    policy,
    ...(policy !== 'fifo' && random.chance(1, 2) && { preemptAfter: ms(300) }),
    racks,
    machinesPerRack,
    cpus: random.int(1, 2),
    memory: 3,
    maxAttempts: random.int(1, 3),
    speculation: random.chance(2, 3),
    localityWait: random.pick([0, ms(200)]),
    workerTimeout: random.pick([ms(600), ms(600), seconds(10)]),
    taskOverhead: random.pick([ms(100), ms(400)]),
    files: { '/in/a': randomRows(random), '/in/b': randomRows(random) },
    hdfs: {
      blockSize: random.pick([60, 170]),
      packetSize: 170,
      heartbeat: seconds(10),
      timeout: seconds(5),
      safeModeExtension: seconds(1),
      standby: random.chance(1, 10),
    },
  }
}

export const randomSubmission = (random: Random, index: number) => ({
  name: `job${index}`,
  at: ms(random.int(0, 1_000)),
  demand: { cpus: 1, memory: random.int(0, 3) },
})

/** The values from which both swarm tests draw their parameters. */
export const swarm = {
  workload: Array.from({ length: 1_000 }, (_, index) => index + 1),
  slowDisks: [false, false, true],
  nemesis: [
    'none',
    'chaos',
    'chaos',
    'chaos',
    'chaos',
    'chaos',
    'crashes',
    'worker crashes',
    'worker crashes',
    'worker wipes',
    'worker pauses',
    'shuffle partitions',
    'shuffle partitions',
    'isolated committers',
    'isolated committers',
    'paused committers',
    'late crashes',
    'late crashes',
    'HDFS outage',
    'dead worker',
    'frozen worker',
    'master crash',
  ],
}

type Master = Pick<MapReduceMaster, 'outcomes' | 'jobCount' | 'outputs' | 'searches' | 'scheduler'>

interface Sent {
  readonly type: string
  readonly task?: { readonly output: { readonly temporary?: string } }
  readonly call?: { readonly type: string; readonly path?: string }
}

/** A killed attempt may create a staging directory again, so this reads the messages, not HDFS. */
const stagingIsDeleted = traceProperty<Set<string>, Sent, Sent>('staging directories are deleted', {
  memory: () => new Set(),
  liveness: true,
  onSend(directories, { message: { task, call } }) {
    const temporary = task?.output.temporary
    if (temporary !== undefined) directories.add(temporary.split('/', 3).join('/'))
    if (call?.type === 'delete') directories.delete(call.path!)
    return null
  },
  atEnd: (directories) => directories.size === 0 || `${[...directories]} is never deleted`,
})

/**
 * Every job ends, with an error exactly if `expectedErrors` has a pattern for it or the master has
 * crashed. Nothing keeps running, and without faults the workers have also dropped all data.
 */
function jobsEndAsExpected(expectedErrors: readonly (RegExp | null)[], nemesis: string): Property {
  function check([master, ...workers]: [Master, ...BatchWorker[]]): string | null {
    const { outcomes, jobCount, outputs, searches, scheduler } = master
    if (outcomes.length < jobCount) return `a job did not end; last problem: ${scheduler.trouble}`
    for (const { job, name, error } of outcomes) {
      if (nemesis === 'master crash' && error?.endsWith('has crashed')) continue
      if (!(expectedErrors[job]?.test(error ?? '') ?? error === null))
        return `${name} ends with ${error ?? 'success'}`
    }
    if (nemesis === 'none' && scheduler.lostWorkers > 0) return 'a healthy worker was lost'
    const leftovers = [outputs, searches, scheduler.sets, scheduler.attempts]
      .flatMap((record) => Object.keys(record))
      .concat(
        workers.flatMap(({ attempts, mapOutputs, cache }) =>
          Object.keys({ ...attempts, ...(nemesis === 'none' && { ...mapOutputs, ...cache }) }),
        ),
      )
    return leftovers.length === 0 ? null : `${leftovers} is left behind`
  }
  return {
    name: 'jobs end as expected',
    type: 'eventually',
    kinds: [],
    monitor(nodes) {
      const members = nodes.filter(
        ({ id, kind }) => !kind.startsWith('hdfs') && !(nemesis === 'frozen worker' && id === 'w1'),
      )
      return {
        ended: ({ isCutShort }) =>
          isCutShort ? null : check(members.map(({ state }) => state) as [Master]),
        exercised: () => 1,
      }
    },
  }
}

type Cluster = Pick<
  ReturnType<typeof sparkCluster>,
  'machines' | 'workers' | 'servers' | 'safety' | 'liveness'
> & { readonly nodes: Readonly<Record<string, NodeSpec>> }

/** `completed` counts the completed tasks of the attempt's stage or phase. */
type AttemptFilter = (attempt: BatchWorker['attempts'][string], completed?: number) => boolean

const isCommitting: AttemptFilter = ({ phase }) => phase === 'committing'

const isFinishingJob: AttemptFilter = ({ task }, completed = 0) =>
  task.output.to !== 'disk' && completed > 0

function createFaults({ workers, servers }: Cluster, nemesis: string): Scenario['faults'] {
  const [master, ...others] = servers
  const lastFor = [ms(5), seconds(3)] as const
  const workerCrashes = crashes({
    nodes: workers,
    atMost: workers.length,
    every: ms(400),
    downFor: [ms(5), ms(500)],
  })
  /** Injects a fault into a worker whose attempt matches, again after each of the first losses. */
  const whenAttempt = (matches: AttemptFilter, createFault: (worker: string) => Fault) =>
    workers.flatMap((worker) =>
      [0, 1, 2].map((losses) => ({
        when(states: Record<string, unknown>) {
          const { scheduler } = states[master!] as Master
          return (
            scheduler.lostWorkers === losses &&
            Object.entries((states[worker] as BatchWorker).attempts).some(([id, attempt]) =>
              matches(attempt, scheduler.sets[scheduler.attempts[id]?.set ?? '']?.counts.completed),
            )
          )
        },
        fault: createFault(worker),
      })),
    )
  const hasMapOutput = ({ w1 }: Record<string, unknown>) =>
    Object.keys((w1 as BatchWorker).mapOutputs).length > 0
  const isAboutToWrite = (states: Record<string, unknown>) =>
    workers
      .flatMap((worker) => Object.values((states[worker] as BatchWorker).attempts))
      .some(({ phase, task }) => phase === 'computing' && task.output.to === 'file')
  const faultsByNemesis: Record<string, () => Scenario['faults']> = {
    none: () => [],
    chaos: () => [
      chaos({ nodes: servers, exclude: ['crash'], atMost: 3, every: ms(150), lastFor }),
      workerCrashes,
    ],
    crashes: () => [
      crashes({ nodes: others, atMost: others.length, every: ms(300), downFor: lastFor }),
    ],
    'worker crashes': () => [workerCrashes],
    'worker wipes': () =>
      [0, 1, 2, 3, 4, 5, 6, 7].map((index) =>
        at(ms(600 + 730 * index), wipe(workers[index % workers.length]!, { lasts: ms(50) })),
      ),
    'worker pauses': () => [
      pauses({ nodes: workers, atMost: workers.length, every: ms(200), lastFor }),
    ],
    'shuffle partitions': () =>
      workers.length > 1
        ? [partitions({ nodes: workers, every: ms(200), lastFor: [seconds(1), seconds(5)] })]
        : [],
    'isolated committers': () =>
      whenAttempt(isCommitting, (worker) => isolate(worker, { lasts: seconds(2) })),
    'paused committers': () =>
      whenAttempt(isCommitting, (worker) => pause(worker, { lasts: seconds(2) })),
    'late crashes': () => whenAttempt(isFinishingJob, (worker) => wipe(worker, { lasts: ms(50) })),
    'dead worker': () => (workers.length > 1 ? [at(ms(900), crash('w1'))] : []),
    'frozen worker': () => (workers.length > 1 ? [{ when: hasMapOutput, fault: pause('w1') }] : []),
    'HDFS outage': () =>
      others
        .filter((node) => /^d\d/.test(node))
        .map((node) => ({ when: isAboutToWrite, fault: crash(node, { lasts: seconds(3) }) })),
    'master crash': () => [crashes({ nodes: [master!], every: seconds(2), downFor: lastFor })],
  }
  return faultsByNemesis[nemesis]!()
}

/**
 * The nodes, faults and properties of a swarm test.
 * @param expectedErrors for each job, the error that it is written to fail with, or `null`.
 */
export function createWorld(
  { cluster, expectedErrors }: { cluster: Cluster; expectedErrors: readonly (RegExp | null)[] },
  { slowDisks, nemesis }: { readonly slowDisks: boolean; readonly nemesis: string },
) {
  // Without `healAt` a dead or frozen worker never returns, so its output must be recomputed.
  const heals = !['none', 'dead worker', 'frozen worker'].includes(nemesis)
  return {
    nodes: cluster.nodes,
    machines: cluster.machines,
    hardware: slowDisks ? { disk: 2_000, card: 1_000_000 } : {},
    ...(slowDisks && { storage: { persist: ms(2) } }),
    network: { connections: { keepAlive: seconds(10) } },
    faults: [
      ...createFaults(cluster, nemesis),
      ...(heals ? [lateMessages({ every: ms(500), by: [ms(50), seconds(2)] })] : []),
    ],
    ...(heals && { healAt: seconds(8) }),
    until: seconds(200),
    holds: [
      ...cluster.safety,
      jobsEndAsExpected(expectedErrors, nemesis),
      ...(nemesis === 'master crash' ? [] : [stagingIsDeleted]),
    ],
  }
}
