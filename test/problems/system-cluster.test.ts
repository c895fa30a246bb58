import { describe, expect, expectTypeOf, it } from 'vitest'
import { at, crash, defineNode, scenario, seconds } from '../../src/index.ts'
import { redlockCluster } from '../../src/systems/redlock/cluster.ts'

const counter = defineNode<{ count: number }, never>('counter', { initial: () => ({ count: 0 }) })

describe("a cluster's nodes, spread beside a named node", () => {
  const parts = {
    title: 'A cluster and a counter',
    nodes: { ...redlockCluster({ servers: 3 }).nodes, counter: counter() },
    until: seconds(1),
  }

  it('can be named in faults, clocks and machines, and the named node keeps its type', () => {
    const { nodes } = scenario({
      ...parts,
      clocks: { r2: { drift: 1 } },
      machines: { shared: { nodes: ['r3', 'counter'] } },
      faults: [
        at(0, crash('r1')),
        {
          when(states) {
            expectTypeOf(states.counter).toEqualTypeOf<{ count: number }>()
            return states.r1 !== undefined
          },
          fault: crash('r2'),
        },
      ],
    })
    expect(Object.keys(nodes)).toEqual(['r1', 'r2', 'r3', 'counter'])
  })

  it('have their ids checked when the scenario is defined', () => {
    expect(() => scenario({ ...parts, faults: [at(0, crash('r4'))] })).toThrow("got 'r4'")
  })
})
