import { chainMaster, chainServer } from '../../src/entries/chain-replication.ts'
import {
  chandyLamport,
  payments,
  recoverable,
  recoveryCoordinator,
  streamManager,
  streamTask,
} from '../../src/entries/checkpointing.ts'
import { swim } from '../../src/entries/failure-detection.ts'
import { primaryBackup, primaryBackupMaster } from '../../src/entries/primary-backup.ts'
import { viewstampedReplication } from '../../src/entries/viewstamped-replication.ts'
import {
  cluster,
  logClient,
  ms,
  type NodeSpec,
  type Scenario,
  scenario,
  seconds,
  simulate,
  uniform,
} from '../../src/index.ts'
import { nanosecondsPer } from '../stopwatch.ts'

const servers = ['n1', 'n2', 'n3', 'n4', 'n5']
const master = 'master'
const clients = cluster(4, logClient({ servers, operations: 25 }), 'c')
const process = payments()

const nodeSets: Readonly<Record<string, (size: number) => Readonly<Record<string, NodeSpec>>>> = {
  'viewstamped-replication': () => ({ ...cluster(5, viewstampedReplication()), ...clients }),
  'chain-replication': () => ({
    ...cluster(5, chainServer({ master })),
    master: chainMaster({ servers }),
    ...clients,
  }),
  'primary-backup': () => ({
    ...cluster(5, primaryBackup({ master })),
    master: primaryBackupMaster({ servers }),
    ...clients,
  }),
  swim: (size) => cluster(size, swim()),
  snapshots: () => cluster(5, chandyLamport({ process, snapshotEvery: ms(100) })),
  recovery: () => ({
    ...cluster(5, recoverable({ process, coordinator: master, checkpoints: 'coordinated' })),
    master: recoveryCoordinator({ processes: servers, checkpointEvery: ms(100) }),
  }),
  streams: () => ({
    n1: streamTask({ manager: master, outputs: ['n3'] }),
    n2: streamTask({ manager: master, outputs: ['n3'] }),
    n3: streamTask({ manager: master, inputs: ['n1', 'n2'], outputs: ['n4'], cost: 400 }),
    n4: streamTask({ manager: master, inputs: ['n3'], cost: 200 }),
    master: streamManager({ tasks: ['n1', 'n2', 'n3', 'n4'] }),
  }),
}

/** Nanoseconds per event over ten virtual seconds, without faults or properties. */
export function protocolEvent(name: string, size: number): number {
  const benchScenario: Scenario = scenario({
    title: name,
    nodes: nodeSets[name]!(size),
    network: { latency: uniform(ms(1), ms(10)), order: 'fifo' },
    until: seconds(10),
  })
  let seed = 0
  return nanosecondsPer(() => simulate(benchScenario, { seed: ++seed }).events, 1_000)
}
