import * as fc from 'fast-check'
import { serviceFaults } from 'lightcone'
import { simulated } from 'lightcone/inline'
import { expect, it } from 'vitest'
import { GeneratedWorkload } from '../../../../src/front-ends/simulated/generated/generated-workload.ts'
import { createCorpus } from '../../testing/temporary-corpus.ts'
import { startWallet } from './wallet.ts'

const amounts = fc.integer({ min: 1, max: 1_000 })
const common = { title: 'wallet', seeds: 3, faults: [serviceFaults({ kinds: ['drop'] })] }

const depositAll = (options) =>
  simulated({ ...common, ...options }, async (sim) => {
    const deposit = startWallet(sim)
    for (const amount of sim.operations) await deposit(Number(amount))
  })

it.each([
  ['an array', fc.array(amounts), [100]],
  [
    'a tuple, within its constraints',
    fc.tuple(
      fc.integer({ min: 5, max: 9 }),
      amounts.map((n) => n + 200),
    ),
    [5, 201],
  ],
  ['values that are not JSON', fc.array(amounts.map(BigInt)), [{ generatedAs: '100n' }]],
  ['a function, before the failed call', () => [1, 1, 1, 1, 500], [500]],
])(
  'shrinks the operations of %s, and saves them with the fault',
  { tags: 'slow' },
  async (_, operations, test) => {
    const { corpus, readPlans } = createCorpus()
    await expect(depositAll({ operations, corpus })).rejects.toThrow('Keep:   commit')
    await expect(depositAll({ operations, corpus })).rejects.toThrow('still fails')
    expect(readPlans()).toMatchObject([{ operations: { test }, faults: [{}] }])
  },
)

it('shrinks and replays commands, until their arbitrary changes', { tags: 'slow' }, async () => {
  const { corpus, readPlans } = createCorpus()
  const toCommand = (amount) => ({
    check: () => true,
    run: (_, deposit) => deposit(amount),
    toString: () => `deposit(${amount})`,
  })
  const run = (arbitrary, bugFrom?) => {
    const operations = fc.commands([arbitrary.map(toCommand)])
    const diagnostics = { 'stale-failure': 'error' }
    return simulated({ ...common, operations, corpus, diagnostics }, (sim) => {
      const real = startWallet(sim, bugFrom)
      return fc.asyncModelRun(() => ({ model: {}, real }), sim.operations)
    })
  }
  await expect(run(amounts)).rejects.toThrow('deposit(100)')
  expect(readPlans()).toMatchObject([{ operations: { test: [{}] }, faults: [{}] }])
  await expect(run(amounts)).rejects.toThrow('still fails')
  await run(amounts, Infinity)
  await expect(run(fc.constant(3))).rejects.toThrow('no longer generates deposit(100)')
})

it('systematic runs go on to further workloads, as far as the seeds allow', async () => {
  const operations = fc.tuple(fc.integer({ min: 1, max: 99 }))
  const { callCoverage } = await depositAll({ operations, seeds: 6 })
  expect(callCoverage.runs).toBeGreaterThanOrEqual(9)
  expect(callCoverage.calls).toHaveLength(1)
})

/** Generates users who each have `count` friends, themselves included. */
const createFriends = (count: number) =>
  fc.array(fc.nat(), { minLength: count, maxLength: count }).map((ids) => {
    const users = ids.map((id) => ({ id, friends: [] as object[] }))
    for (const user of users) user.friends.push(...users)
    return users
  })

const createGraph = (arity) =>
  Object(fc)
    .entityGraph({ user: { id: fc.nat() } }, { user: { friends: { arity, type: 'user' } } })
    .map(({ user }) => user)

it.each([
  ['a cycle', () => createFriends(2)],
  ['a dense graph', () => createFriends(14)],
  ['fc.entityGraph with single links', () => createGraph('1')],
  ['fc.entityGraph with many links', () => createGraph('many')],
])('runs, prints, saves and replays %s', { tags: 'slow' }, async (_, create) => {
  const { corpus } = createCorpus()
  const run = (check) =>
    simulated({ operations: create(), seeds: 5, title: 'users', corpus }, (sim) => {
      for (const user of sim.operations) check(user)
    })
  const hasNoLoop = (user) => expect([user.friends].flat().includes(user)).toBe(false)
  await run(({ id }) => expect(id).toBeGreaterThanOrEqual(0))
  await expect(run(hasNoLoop)).rejects.toThrow(/takes the operation \{"?id"?:.*Keep: +commit/s)
  await expect(run(hasNoLoop)).rejects.toThrow('still fails')
})

it('a stored operation is restored as the value that was generated', () => {
  const values = [-0, undefined, Number.NaN, new Date(5), new Map([[1, 2n]]), { a: [null, 'b'] }]
  const workload = new GeneratedWorkload(fc.constant(values))
  const stored = JSON.parse(JSON.stringify(workload.draw('1', 'test')))
  expect(stored.at(-1)).toEqual(values.at(-1))
  expect(workload.restore(stored)).toEqual(values)
  expect(workload.findChanged(stored)).toBeUndefined()
})

it('operations keep a null prototype and shared objects, in a run and in a file', {
  tags: 'slow',
}, async () => {
  const { corpus } = createCorpus()
  const account = Object.assign(Object.create(null), { balance: 1 })
  const operations = fc.constant([{ account }, { account }])
  const run = () =>
    simulated({ title: 'aliases', seeds: 1, operations, corpus }, async (sim) => {
      const [first, second] = sim.operations
      if (first.account === second.account && !('toString' in first.account))
        throw new Error('aliased')
    })
  await expect(run()).rejects.toThrow('Keep:   commit')
  await expect(run()).rejects.toThrow('still fails')
})

it('a seed generates the same values of any arbitrary each time', () => {
  const any = fc.anything({
    withBigInt: true,
    withDate: true,
    withMap: true,
    withTypedArray: true,
    withNullPrototype: true,
    withBoxedValues: true,
    withSparseArray: true,
  })
  const workload = new GeneratedWorkload(
    fc.nat(3).chain((minLength) => fc.array(any, { minLength })),
  )
  for (let seed = 1; seed <= 20; seed++)
    expect(workload.findChanged(workload.draw(`${seed}`, 'test'))).toBeUndefined()
})

it('refuses an arbitrary that generates no lists, or only empty ones', async () => {
  await expect(depositAll({ operations: amounts })).rejects.toThrow('fc.array')
  await expect(depositAll({ operations: fc.constant([]) })).rejects.toThrow('empty list')
})
