import * as fc from 'fast-check'
import { simulated } from 'lightcone/inline'
import { expect, it } from 'vitest'
import { describeOperation } from '../../../../src/real-code/inline/generated/operation-text.ts'
import { createCorpus } from '../../../front-ends/testing/temporary-corpus.ts'

/** Fails at the second item. Its `toString` throws until it has run. */
class Take {
  check = () => true
  run(_, queue) {
    this.taken = queue.shift()
    expect(this.taken).not.toBe(51)
  }
  toString() {
    return `take(${this.taken.toFixed()})`
  }
}

const fresh = () => fc.constant(null).map(() => new Take())
const shared = () => fc.constant(new Take())

it.each([
  ['objects of their own', () => fc.commands([fresh()]), (it) => it],
  ['one object', () => fc.commands([shared()]), (it) => it],
  ['one object, in a tuple', () => fc.tuple(fc.commands([shared()])), ([it]) => it],
  ['objects in an array', () => fc.array(fresh()), (it) => it],
])(
  'commands that are %s are described after their runs',
  { tags: 'slow' },
  async (_, createArbitrary, select) => {
    const { corpus, readPlans } = createCorpus()
    const run = () =>
      simulated({ operations: createArbitrary(), seeds: 9, title: 'take', corpus }, (sim) =>
        fc.modelRun(() => ({ model: {}, real: [50, 51] }), select(sim.operations)),
      )
    await expect(run()).rejects.toThrow(/operation#1: test: \[?take\(50\)[\s\S]*take\(51\)/)
    expect(
      readPlans()[0]
        .operations.test.map((it) => it.generatedAs)
        .join(),
    ).toMatch(/^\[?take\(50\), ?take\(51\)\]?$/)
    await expect(run()).rejects.toThrow('still fails')
  },
)

it.each([
  [-0, '-0'],
  [{ amount: -0, at: new Date(5) }, '{amount: -0, at: Date(5)}'],
  [[{ toString: () => 'own' }], '[own]'],
  [{ [fc.toStringMethod]: () => 'own' }, 'own'],
])('describes value %#', (value, text) => {
  expect(describeOperation(value)).toBe(text)
})
