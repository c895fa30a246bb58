import * as fc from 'fast-check'
import {
  type Claim,
  dominantResourceShares,
  fairShares,
  type Resources,
} from 'lightcone/scheduling'
import { expect, it } from 'vitest'

it.each<[number, Claim<number>[], number[]]>([
  [40, [100, 50, 11, 3].map((demand) => ({ demand })), [13, 13, 11, 3]],
  [45, [2, 1, 1, 0.5].map((weight) => ({ demand: Infinity, weight })), [20, 10, 10, 5]],
  [40, [20, 0, 0].map((minShare) => ({ demand: 50, minShare })), [20, 10, 10]],
  [10, [15, 5].map((minShare) => ({ demand: 50, minShare })), [7.5, 2.5]],
  [40, [{ demand: 3, minShare: 9 }, { demand: 0 }], [3, 0]],
])('the fair shares of %i for %j are %j', (total, claims, shares) => {
  expect(fairShares(total, claims)).toEqual(shares)
})

const countTasks = (share: Resources, task: Resources) =>
  Math.min(share.cpus / task.cpus, share.memory / task.memory)

const computeShares = (total: Resources, tasks: Resources[]) =>
  dominantResourceShares(
    total,
    tasks.map(({ cpus, memory }) => ({ demand: { cpus: 1_000 * cpus, memory: 1_000 * memory } })),
  )

it('DRF divides 9 CPUs and 18 GB into three tasks of ⟨1, 4⟩ and two of ⟨3, 1⟩', () => {
  const tasks = [
    { cpus: 1, memory: 4 },
    { cpus: 3, memory: 1 },
  ]
  expect(
    computeShares({ cpus: 9, memory: 18 }, tasks).map((share, user) =>
      countTasks(share, tasks[user]!),
    ),
  ).toEqual([expect.closeTo(3), expect.closeTo(2)])
})

it('DRF has the sharing incentive, and is envy-free, Pareto efficient and strategy-proof', async () => {
  const resources = fc.record({
    cpus: fc.integer({ min: 1, max: 50 }),
    memory: fc.integer({ min: 1, max: 50 }),
  })
  await fc.assert(
    fc.property(
      resources,
      resources,
      resources,
      fc.array(resources, { maxLength: 5 }),
      (total, task, lie, others) => {
        const shares = computeShares(total, [task, ...others])
        const own = countTasks(shares[0]!, task) + 1e-9
        const usedOf = (name: keyof Resources) =>
          shares.reduce((sum, share) => sum + share[name], 0) / total[name]
        expect(own).toBeGreaterThan(countTasks(total, task) / shares.length)
        for (const share of shares) expect(own).toBeGreaterThan(countTasks(share, task))
        expect(Math.max(usedOf('cpus'), usedOf('memory'))).toBeCloseTo(1, 9)
        expect(own).toBeGreaterThan(countTasks(computeShares(total, [lie, ...others])[0]!, task))
      },
    ),
  )
})
