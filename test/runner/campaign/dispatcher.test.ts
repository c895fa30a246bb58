import { defineNode, scenario } from 'lightcone'
import { expect, it } from 'vitest'
import { emptyBatch } from '../../../src/explore/batch.ts'
import { concatFindings } from '../../../src/runner/campaign/dispatcher.ts'

it('keeps the first warning of each property and kind, from any range', () => {
  const nodes = { a: defineNode('idle', { initial: () => ({}) })() }
  const subject = scenario({ title: 'Idle', nodes, until: 1 })
  const warnings = [
    "Warning: 'p' holds in a run. It assumes initial values.",
    "Warning: 'p' may miss a lost write, because the output [1] omits a step.",
    "Warning: 'the nodes' logs agree on terms' returns a message inside every().",
    "Warning: 'the nodes' logs agree on values' returns a message inside every().",
    "Warning: 'p' may miss a lost write, because the output [3] omits a step.",
  ]
  const empty = { batch: emptyBatch(subject), discoveries: [], runError: null, done: [] }
  const ranges = warnings.map((warning) => ({ ...empty, warnings: [warning] }))
  expect(concatFindings(subject, ranges).warnings).toEqual(warnings.slice(0, 4))
})
