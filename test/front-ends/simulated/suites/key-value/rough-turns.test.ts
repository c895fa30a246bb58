import { describe, expect, it } from 'vitest'
import { changesMembers } from '../../../../../src/front-ends/simulated/suites/key-value/episodes.ts'
import { roughEpisodes } from '../../../../../src/front-ends/simulated/suites/key-value/rough-episodes.ts'
import { planRoughRuns } from '../../../../../src/front-ends/simulated/suites/key-value/rough-turns.ts'

const plain = { program() {} }
const changing = { ...plain, addServer() {}, removeServer() {} }

/** Lists the labels and parameters of the rough runs of 50 seeds, or of several times that. */
function listRuns(adapter, { tolerates = {}, firstNumber = 1, rounds = 1 } = {}) {
  const suite = { adapter, consistency: 'linearizable', tolerates, timeout: 1 }
  const { quota, selectTurn } = planRoughRuns(suite, [3, 5])
  return Array.from({ length: rounds * quota.runs }, (_, index) => {
    const seed = quota.formatSeed(index, firstNumber)
    return { seed, ...selectTurn(seed) }
  })
}

it('every rough episode has a default run', () => {
  const drawn = new Set(listRuns({ ...changing, members() {} }).map(({ faults }) => faults))
  expect(drawn).toEqual(new Set(Object.keys(roughEpisodes)))
})

it('the runs of episodes that do not apply go to those that draw their course', () => {
  const names = listRuns({ start() {} }).map(({ faults }) => faults)
  expect(names.filter((name) => name === 'no-faults')).toHaveLength(1)
  expect(names.filter((name) => name === 'catch-up')).toHaveLength(5)
})

it('every episode has its first run before any has its second', () => {
  const seeds = listRuns(plain).map(({ seed }) => seed.split(' of ')[0])
  expect(seeds).toEqual(seeds.toSorted())
  expect(seeds.at(-1)).toBe('rough run 3')
})

describe.each([1, 1_001, 8])('from the number %i', (firstNumber) => {
  const options = { firstNumber, rounds: 2 }

  it.each([
    ['programs', plain],
    ['async nodes', { start() {} }],
  ])('a store of %s has 21 runs in a round, and each episode numbers its own', (_, adapter) => {
    const counts = {}
    const runs = listRuns(adapter, options)
    expect(runs).toHaveLength(42)
    for (const { seed, faults } of runs) {
      counts[faults] = (counts[faults] ?? 0) + 1
      expect(seed).toBe(`rough run ${firstNumber + counts[faults] - 1} of ${faults}`)
    }
  })

  it('an adapter with addServer keeps these runs, and repeats no label', () => {
    const runs = listRuns(changing, options)
    expect(runs.filter(({ faults }) => !changesMembers(faults))).toEqual(listRuns(plain, options))
    expect(new Set(runs.map(({ seed }) => seed)).size).toBe(runs.length)
  })

  it('replace-all comes first, at each size', () => {
    const runs = listRuns(changing, options).slice(0, 2)
    expect(runs.map(({ faults, servers }) => `${faults} ${servers}`).sort()).toEqual([
      'replace-all 3',
      'replace-all 5',
    ])
  })
})

it.each([
  ['without', plain],
  ['with', changing],
])(
  '%s changes, the kills between file changes come last if there is no power loss',
  (_, adapter) => {
    const tolerates = { crashes: true, powerLoss: false }
    const names = listRuns(adapter, { tolerates }).map(({ faults }) => faults)
    expect(names.filter((name) => /^(kills|power|torn)/.test(name))).toEqual(names.slice(-3))
    const suite = { adapter, consistency: 'linearizable', tolerates, timeout: 1 }
    expect(planRoughRuns(suite, [3]).quota.heldBack).toBe(3)
  },
)
