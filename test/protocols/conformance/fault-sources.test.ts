import { expect, it } from 'vitest'
import { simulate, withParameters } from '../../../src/engine.ts'
import { replicatedLogSuite } from '../../../src/entries/conformance.ts'
import { raft } from '../../../src/entries/raft.ts'

it.each(['crashes', 'sequences', 'split-votes'])(
  'without powerLoss, %s only kills',
  { tags: 'slow' },
  (faults) => {
    const listStops = (tolerates) => {
      const suite = withParameters(replicatedLogSuite(raft, { tolerates }), { faults, servers: 3 })
      const runs = [1, 2].map((seed) => simulate(suite, { seed }))
      expect(runs.flatMap(({ violations }) => violations)).toEqual([])
      const injected = runs.flatMap(({ plan, triggered = [] }) => [...plan.faults, ...triggered])
      return ['crash', 'kill'].filter((type) => injected.some(({ fault }) => fault.type === type))
    }
    expect(listStops({})).toEqual(['crash'])
    expect(listStops({ powerLoss: false })).toEqual(['kill'])
  },
)
