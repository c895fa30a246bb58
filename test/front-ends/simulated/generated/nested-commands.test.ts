import * as fc from 'fast-check'
import { simulated } from 'lightcone/inline'
import { expect, it } from 'vitest'
import { GeneratedWorkload } from '../../../../src/front-ends/simulated/generated/generated-workload.ts'
import { createCorpus } from '../../testing/temporary-corpus.ts'

const add = (amount) => ({
  check: () => true,
  run: (model) => expect(amount).toBeLessThan(model.limit),
  toString: () => `add(${amount})`,
})
const createCommands = (max = 5_000) => fc.commands([fc.integer({ min: 1, max }).map(add)])
const size = fc.integer({ min: 2, max: 9 })

it.each([
  ['a tuple', (commands) => fc.tuple(size, commands), (it) => it[1], [2, '[add(1000)]']],
  [
    'a record',
    (commands) => fc.tuple(fc.record({ commands, size }, { noNullPrototype: true })),
    (it) => it[0].commands,
    ['{commands: [add(1000)], size: 2}'],
  ],
  ['two lists', (commands) => fc.tuple(commands, commands), (it) => it[1], ['[]', '[add(1000)]']],
  [
    'a chain',
    (commands) => size.chain((it) => fc.tuple(fc.constant(it), commands)),
    (it) => it[1],
    [expect.any(Number), '[add(1000)]'],
  ],
  [
    'a filter and a map',
    (commands) => fc.tuple(commands.map((it) => [...it]).filter(({ length }) => length >= 2)),
    (it) => it[0],
    [expect.stringMatching(/^\[add\((1000\), add\(1|1\), add\(1000)\)\]$/)],
  ],
])(
  'commands in %s shrink, print and replay',
  { tags: 'slow' },
  async (_, wrap, select, expected) => {
    const { corpus, readPlans } = createCorpus()
    const run = (limit, max?) => {
      const operations = wrap(createCommands(max))
      return simulated(
        { operations, seeds: 5, title: 'add', corpus, diagnostics: 'error' },
        (sim) => fc.modelRun(() => ({ model: { limit }, real: {} }), select(sim.operations)),
      )
    }
    await expect(run(1_000)).rejects.toThrow(/operation#.*add\(1000\)/)
    expect(readPlans()[0].operations.test.map((it) => it.generatedAs ?? it)).toEqual(expected)
    await expect(run(1_000)).rejects.toThrow('still fails')
    await run(Infinity)
    await expect(run(1_000, 9)).rejects.toThrow('is stale')
  },
)

it('a record with commands is restored as earlier releases stored it', () => {
  const workload = new GeneratedWorkload(fc.tuple(fc.record({ commands: createCommands(), size })))
  const stored = [{ generatedAs: '', digest: 'a83c43', seed: '1/test/0', path: [0, 0], index: 0 }]
  expect(workload.findChanged(stored)).toBeUndefined()
  expect(workload.restore(stored)[0].size).toBe(2)
})
