import { describe, expect, it } from 'vitest'
import { redlockCluster } from '../../../src/catalogue/systems/redlock/cluster.ts'
import {
  at,
  cluster,
  crash,
  defineNode,
  ms,
  type NodeSpec,
  type Scenario,
  scenario,
  seconds,
  simulate,
} from '../../../src/engine.ts'
import { checkpointLeaseCluster } from '../../../src/entries/checkpoint-lease.ts'
import { leaseLockCluster } from '../../../src/entries/lease-lock.ts'
import { raft, raftInvariants } from '../../../src/entries/raft.ts'
import { rangeCluster } from '../../../src/entries/ranges.ts'
import type { SystemCluster } from '../../../src/protocols/problems/system-cluster.ts'

const counter = defineNode<{ count: number }, never>('counter', { initial: () => ({ count: 0 }) })

describe("a cluster's nodes, spread beside a named node", () => {
  const parts = {
    title: 'A cluster and a counter',
    nodes: { ...redlockCluster({ servers: 3 }).nodes, counter: counter() },
    until: seconds(1),
  }

  it('can be named in faults, clocks and machines', () => {
    const { nodes } = scenario({
      ...parts,
      clocks: { r2: { drift: 1 } },
      machines: { shared: { nodes: ['r3', 'counter'] } },
      faults: [
        at(0, crash('r1')),
        { when: (states) => states.r1 !== undefined, fault: crash('r2') },
      ],
    })
    expect(Object.keys(nodes)).toEqual(['r1', 'r2', 'r3', 'counter'])
  })

  it('have their ids checked when the scenario is defined', () => {
    expect(() => scenario({ ...parts, faults: [at(0, crash('r4'))] })).toThrow("got 'r4'")
  })
})

describe('several systems on Raft in one scenario', () => {
  // The first two both nest Raft under the name `log`.
  const locks = leaseLockCluster({ prefix: 'lock' })
  const replicas = checkpointLeaseCluster({ prefix: 'replica', takes: ms(10), lease: ms(100) })
  const ranges = rangeCluster()
  const clusters = [locks, replicas, ranges]

  function run(overrides: Record<string, NodeSpec>, faults: Scenario['faults'] = []) {
    const subject = scenario({
      title: 'Three systems on Raft',
      nodes: { ...locks.nodes, ...replicas.nodes, ...ranges.nodes, ...overrides },
      faults,
      until: seconds(1.5),
      holds: clusters.flatMap(({ safety, liveness }) => [...safety, ...liveness]),
    })
    return simulate(subject, { seed: 1 })
  }

  /** Plants a bug in a system's Raft: each server takes its own vote for a majority. */
  function splitBrain({ nodes }: SystemCluster<object>): Record<string, NodeSpec> {
    const entries = Object.entries(nodes).map(([id, spec]) => {
      const options = spec.options as { readonly raft: object }
      return [id, { ...spec, options: { ...options, raft: { ...options.raft, members: [id] } } }]
    })
    return Object.fromEntries(entries)
  }

  it('the leaders and logs of different systems do not conflict', { tags: 'slow' }, () => {
    expect(run({}).verdict).toBe('passed')
  })

  it.each([
    ['lock', locks],
    ['replica', replicas],
  ])('a bug in the Raft of the %s servers violates the shared property', (prefix, system) => {
    expect(run(splitBrain(system)).violations[0]).toMatchObject({
      property: 'election safety',
      message: expect.stringMatching(`${prefix}\\d and ${prefix}\\d both became leader in term 1`),
    })
  })

  it("another system's leader does not satisfy a system's liveness", () => {
    const { violations } = run({}, [at(0, crash('lock1')), at(0, crash('lock2'))])
    expect(violations.map(({ property }) => property)).toEqual(['a leader is elected'])
  })

  it("Raft's invariants accept ranges, whose groups start from a snapshot", () => {
    const subject = scenario({
      title: 'Raft beside ranges',
      nodes: { ...cluster(3, raft()), ...ranges.nodes },
      until: ms(500),
      holds: [...raftInvariants, ...ranges.safety],
    })
    expect(simulate(subject, { seed: 1 }).verdict).toBe('passed')
  })

  it('a cluster whose servers another has replaced is an error', () => {
    const [replaced, other] = [leaseLockCluster(), checkpointLeaseCluster()]
    const nodes = { ...replaced.nodes, ...other.nodes }
    expect(() =>
      scenario({ title: 'same ids', nodes, until: 1, holds: replaced.liveness }),
    ).toThrow('prefix')
  })
})
