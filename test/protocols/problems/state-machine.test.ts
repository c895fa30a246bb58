import { describe, expect, test } from 'vitest'
import { chainMaster, chainServer } from '../../../src/entries/chain-replication.ts'
import { primaryBackup, primaryBackupMaster } from '../../../src/entries/primary-backup.ts'
import { viewstampedReplication } from '../../../src/entries/viewstamped-replication.ts'
import { zab } from '../../../src/entries/zookeeper.ts'
import {
  always,
  at,
  cluster,
  crash,
  explain,
  explanationText,
  logClient,
  ms,
  multiPaxos,
  raft,
  raftInvariants,
  type Scenario,
  type StateMachine,
  scenario,
  seconds,
  simulate,
} from '../../../src/lightcone.ts'

class Counter {
  count = 0
  add() {
    return ++this.count
  }
}

const servers = ['n1', 'n2', 'n3']
const counter = { name: 'counter', initial: () => new Counter(), apply: (state) => state.add() }
const workload = { name: 'adds', next: () => 'add', isRead: () => false }

/** `n2` misses the first commands, and so has to restore a snapshot or a copy. */
function create(nodes: Scenario['nodes'], holds: Scenario['holds'] = []): Scenario {
  return scenario({
    title: 'A class as the state',
    nodes: { ...nodes, client: logClient({ servers, workload, operations: 40 }) },
    faults: [at(ms(700), crash('n2', { lasts: seconds(2) }))],
    until: seconds(8),
    holds,
  })
}

const onRaft = (machine: object, holds?: Scenario['holds'], snapshotThreshold = 3) =>
  create(cluster(3, raft({ machine: machine as StateMachine, snapshotThreshold })), holds)

const runOnce = (checked: Scenario) => simulate(checked, { seed: 1 })

const hint = 'A snapshot has lost the prototype of '

describe("after Raft's snapshot has lost a prototype", () => {
  test.each([
    ['same log, same state', raftInvariants],
    ['no-crash', []],
  ])(
    'a violation of %s says so, and so does its explanation',
    { tags: 'slow' },
    (property, holds) => {
      const failing = onRaft(counter, holds)
      const { violations, plan } = runOnce(failing)
      expect(violations).toMatchObject([
        { property, message: expect.stringContaining(`${hint}Counter`) },
      ])
      expect(
        explanationText(explain(failing, plan, property, { stop: () => true })).split(hint),
      ).toHaveLength(2)
    },
  )

  test.each<[string, () => object]>([
    ['Counter', () => new Counter()],
    ['Table', () => new (class Table extends Map {})()],
    ['Stack', () => new (class Stack extends Array {})()],
    ['Buffer', () => Buffer.from('a')],
    ['URL', () => new URL('file:///a')],
  ])('it names a nested %s', (name, createValue) => {
    const machine = { initial: () => ({ list: [createValue()] }), apply: () => null }
    const short = always('short', raft, (states) => states.every((it) => it.lastApplied < 5))
    expect(runOnce(onRaft(machine, [short])).violations[0]!.message).toContain(hint + name)
  })

  test('a run may still pass, and then says nothing', () => {
    const run = runOnce(onRaft({ ...counter, apply: (state) => ++state.count }))
    expect(run.verdict).toBe('passed')
    expect(run.diagnostics).toBeUndefined()
  })
})

test.each([
  ['before the first snapshot', counter, 100],
  [
    'with plain data',
    { initial: () => [new Map(), new Set(), new Date(0), new Uint8Array(1)], apply: () => null },
    3,
  ],
])('a failure %s mentions no prototype', (_, machine, snapshotThreshold) => {
  const short = always('short', raft, (states) => states.every((it) => it.lastApplied < 5))
  const [violation] = runOnce(onRaft(machine, [short], snapshotThreshold)).violations
  expect(violation!.message).toBe('short does not hold')
})

const machine = counter as StateMachine

test.each<[string, () => Scenario['nodes']]>([
  ['Multi-Paxos', () => cluster(3, multiPaxos({ machine, snapshotThreshold: 3 }))],
  ['Zab', () => cluster(3, zab({ machine, snapCount: 3 }))],
  [
    'Viewstamped Replication',
    () => cluster(3, viewstampedReplication({ machine, checkpointEvery: 3 })),
  ],
  [
    'chain replication',
    () => ({
      ...cluster(3, chainServer({ machine, master: 'master' })),
      master: chainMaster({ servers }),
    }),
  ],
  [
    'primary-backup',
    () => ({
      ...cluster(3, primaryBackup({ machine, master: 'master' })),
      master: primaryBackupMaster({ servers }),
    }),
  ],
])('the snapshots of %s keep prototypes', (_, createNodes) => {
  const run = simulate(create(createNodes()), { seed: 1, messages: 'copied' })
  expect(run.violations).toEqual([])
  const { machine: restored } = Object(run.states.n2).replica
  expect(restored).toBeInstanceOf(Counter)
  expect(restored.count).toBe(40)
})
