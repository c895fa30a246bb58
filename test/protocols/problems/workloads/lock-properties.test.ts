import { expect, it } from 'vitest'
import {
  at,
  type Context,
  cluster,
  defineNode,
  fencingTokensIncrease,
  guardedStore,
  type LockAnswer,
  type LockRequest,
  lockWorker,
  ms,
  oneHolderAtATime,
  type Property,
  pause,
  scenario,
  seconds,
  simulate,
} from '../../../../src/engine.ts'
import { leaseLock, leaseLockCluster } from '../../../../src/entries/lease-lock.ts'

type Ctx = Context<LockRequest | LockAnswer, object>

/** Runs three workers whose lock is granted to everybody at once. Returns the failed property. */
function runWithoutExclusion(
  property: Property,
  getToken: (ctx: Ctx) => number | null,
  locks = ['a', 'a', 'a'],
) {
  const worker = lockWorker(
    defineNode<object, LockRequest | LockAnswer, object>('no-lock', {
      initial: () => ({}),
      on: {
        lock: (_state, { name }, ctx) => ctx.reply({ type: 'locked', name, token: getToken(ctx) }),
        unlock: (_state, { name }, ctx) => ctx.reply({ type: 'unlocked', name }),
      },
    }),
  )
  const workers = locks.map(
    (lock, index) => [`w${index}`, worker({ service: {}, store: 'store', lock })] as const,
  )
  const nodes = { ...Object.fromEntries(workers), store: guardedStore() }
  const subject = scenario({ title: 'No lock', nodes, until: seconds(2), holds: [property] })
  return simulate(subject, { seed: 1 }).violations[0]?.property
}

it('oneHolderAtATime fails for a lock that excludes nobody, even if its tokens increase', () => {
  expect(runWithoutExclusion(oneHolderAtATime, ({ now }) => now)).toBe('one holder at a time')
  expect(runWithoutExclusion(fencingTokensIncrease, ({ now }) => now)).toBeUndefined()
})

it.each([
  ['repeat', () => 1],
  ['decrease', ({ now }: Ctx) => seconds(10) - now],
])('fencingTokensIncrease fails for tokens that %s', (_, getToken) => {
  expect(runWithoutExclusion(fencingTokensIncrease, getToken)).toBe('fencing tokens increase')
})

it.each([oneHolderAtATime, fencingTokensIncrease])(
  '"$name" keeps locks with different names apart',
  (property) => {
    expect(
      runWithoutExclusion(property, ({ now }) => Math.ceil(now / ms(100)), ['a', 'b', 'c']),
    ).toBeUndefined()
  },
)

it('oneHolderAtATime excuses a holder that was paused for longer than its lease', () => {
  const { nodes, client } = leaseLockCluster({ servers: 1, ttl: ms(300) })
  const worker = lockWorker(leaseLock)({ service: client, store: 'store', turns: 1, writes: 30 })
  const { violations } = simulate(
    scenario({
      title: 'Whoever holds the lock first pauses',
      nodes: { ...nodes, ...cluster(2, worker, 'w'), store: guardedStore() },
      faults: [
        at(ms(700), pause('w1', { lasts: seconds(1) })),
        at(seconds(2), pause('w2', { lasts: seconds(1) })),
      ],
      until: seconds(4),
      holds: [oneHolderAtATime],
    }),
    { seed: 1 },
  )
  expect(violations).toEqual([])
})
