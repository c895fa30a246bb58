import orders from '../../scenarios/authentication/a-recorded-order-comes-again.ts'
import authentication from '../../scenarios/authentication/letters-under-chaos.ts'
import caching from '../../scenarios/caching/two-regions-converge-after-chaos.ts'
import capacity from '../../scenarios/capacity/scaler-settles-after-chaos.ts'
import cassandra from '../../scenarios/cassandra/quorum-reads-see-quorum-writes.ts'
import chain from '../../scenarios/chain-replication/servers-crash-at-any-time.ts'
import streams from '../../scenarios/checkpointing/aligned-barriers-under-chaos.ts'
import recovery from '../../scenarios/checkpointing/replay-from-the-log.ts'
import hashing from '../../scenarios/consistent-hashing/quorum-reads-under-chaos.ts'
import swim from '../../scenarios/failure-detection/members-come-back-under-chaos.ts'
import hdfs from '../../scenarios/hdfs/files-under-chaos.ts'
import kafka from '../../scenarios/kafka/logs-under-chaos.ts'
import transactions from '../../scenarios/kafka/records-are-processed-once-under-chaos.ts'
import balancing from '../../scenarios/load-balancing/every-policy-recovers-from-chaos.ts'
import paxos from '../../scenarios/paxos/replicated-log-under-chaos.ts'
import backup from '../../scenarios/primary-backup/one-copy-under-chaos.ts'
import raft from '../../scenarios/raft/everything-at-once.ts'
import search from '../../scenarios/search/searches-under-chaos.ts'
import threePhase from '../../scenarios/three-phase-commit/bank-transfers-while-sites-crash.ts'
import twoPhase from '../../scenarios/two-phase-commit/bank-transfers-under-chaos.ts'
import viewstamped from '../../scenarios/viewstamped-replication/replicated-log-under-chaos.ts'
import { cassandraClient } from '../../src/entries/cassandra.ts'
import {
  keyValueWorkload,
  logClient,
  registerWorkload,
  type Scenario,
  seconds,
  simulate,
  us,
} from '../../src/index.ts'
import { nanosecondsPer } from '../stopwatch.ts'

const scenarios: Readonly<Record<string, Scenario>> = {
  raft,
  paxos,
  viewstamped,
  chain,
  backup,
  twoPhase,
  threePhase,
  hashing,
  swim,
  recovery,
  streams,
  kafka,
  transactions,
  hdfs,
  cassandra,
  caching,
  balancing,
  capacity,
  search,
  authentication,
  orders,
}

/**
 * Enough keys that state keeps growing. Not used for viewstamped replication, whose checkpoints
 * copy the state.
 */
const keys = 100_000

/** Properties that by design read the whole state after each change. */
const wholeStateProperties = [
  'same log, same state',
  'votes bind',
  'sites go forwards',
  'nobody commits before others can',
]

/**
 * A system's chaos scenario with its safety properties, but without faults, with slow disks and
 * with clients that stay busy to the end.
 */
export function lengthenScenario(system: string, length: number): Scenario {
  const base = scenarios[system]!
  const nodes = Object.entries(base.nodes).map(([id, spec]) => {
    const options = spec.options as object
    const overrides = {
      ...('records' in options
        ? { records: 10 * length }
        : ('operations' in options || 'workload' in options) && { operations: 100 * length }),
      ...(spec.kind === logClient.kind &&
        system !== 'viewstamped' && { workload: keyValueWorkload({ keys }) }),
      ...(spec.kind === cassandraClient.kind && { workload: registerWorkload({ keys }) }),
      ...('snapshotThreshold' in options && { snapshotThreshold: 1_000_000 }),
    }
    return [id, { ...spec, options: { ...options, ...overrides } }]
  })
  return {
    ...base,
    nodes: Object.fromEntries(nodes),
    storage: { ...base.storage, persist: us(100) },
    faults: [],
    until: seconds(length),
    holds: base.holds.filter(
      ({ type, name }) => type === 'always' && !wholeStateProperties.includes(name),
    ),
    violates: [],
    reaches: [],
  }
}

/** Nanoseconds per event in a run of `length` virtual seconds. */
export function measureEventCost(system: string, length: number): number {
  const base = lengthenScenario(system, length)
  return nanosecondsPer(() => {
    const {
      events,
      violations: [violation],
    } = simulate(base, { seed: 1 })
    if (violation) throw new Error(`Expected ${system} to hold, got: ${violation.message}`)
    return events
  }, 1_000)
}
