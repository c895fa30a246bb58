import {
  cluster,
  defineNode,
  eventuallyAlways,
  ms,
  scenario,
  type Verification,
  type VerifyBounds,
  verify,
} from 'lightcone'
import { atomicCommitSuite, consensusSuite } from 'lightcone/conformance'
import { expect, it } from 'vitest'
import { describeIdleTimers } from '../../../../src/search/verify/advice/idle-timers.ts'
import { verifyWithShards } from '../shards/in-process.ts'

/** On its third tick it makes its peers decide a value that nobody proposed, or stops silently. */
const ticker = defineNode<{ ticks: number }, { type: 'done' }, { isSilent?: boolean }, 'tick'>(
  'ticker',
  {
    initial: () => ({ ticks: 0 }),
    boot: (_state, ctx) => ctx.after(ms(10), 'tick'),
    on: {
      done: (_state, _message, ctx) => ctx.output({ type: 'decided', value: ctx.self } as never),
    },
    timeout: {
      tick(state, ctx) {
        if (++state.ticks < 3 || !ctx.options.isSilent) ctx.after(ms(10), 'tick')
        if (state.ticks === 3 && !ctx.options.isSilent) ctx.broadcast({ type: 'done' })
      },
    },
  },
)

function createModel(bounds: VerifyBounds, isSilent = false) {
  return scenario({
    title: 'Ticks',
    nodes: cluster(2, ticker({ isSilent })),
    until: ms(100),
    verify: bounds as never,
  })
}

function findIdleNodes({ diagnostics }: Verification): string | undefined {
  const warning = diagnostics?.find(({ subject }) => subject === 'ticker/tick/periodic')
  return warning?.message.match(/n\d/g)?.join()
}

it.each<[VerifyBounds, string | undefined]>([
  [{ timeouts: 2 }, 'n1,n2'],
  [{ timeouts: { n1: 3, n2: 1 } }, 'n2'],
  [{ clock: { tick: ms(10), until: ms(20) } }, 'n1,n2'],
  [{ timeouts: 3 }, undefined],
  [{ timeouts: 0 }, undefined],
])('with %j, every search warns of the periodic timers of %s', (bounds, nodes) => {
  const model = createModel(bounds)
  const results = [verify(model), verify(model, { order: 'depth' }), verifyWithShards(3, model)]
  expect(results.map(findIdleNodes)).toEqual([nodes, nodes, nodes])
})

it('a tick that repeats a decision still gets a warning for the states in which it counts', () => {
  const repeater = defineNode<{ ticks: number; isDone: boolean }, { type: 'done' }, object, 'tick'>(
    'ticker',
    {
      initial: () => ({ ticks: 0, isDone: false }),
      boot(state, ctx) {
        state.isDone = ctx.random.chance(1, 2)
        ctx.after(ms(10), 'tick')
      },
      timeout: {
        tick(state, ctx) {
          ctx.after(ms(10), 'tick')
          if (state.isDone) ctx.broadcast({ type: 'done' })
          else state.ticks++
        },
      },
    },
  )
  const model = { ...createModel({ timeouts: 1 }), nodes: cluster(2, repeater({})) }
  expect(findIdleNodes(verify(model))).toBe('n1,n2')
})

it('a timer that ends by itself gets no warning', () => {
  expect(findIdleNodes(verifyWithShards(3, createModel({ timeouts: 3 }, true)))).toBeUndefined()
})

it('a timer was stopped in a state only if no shard fired it there', () => {
  const timer = { node: 'n1', kind: 'ticker', name: 'tick', firings: new Set(['counts'] as const) }
  const warn = (...stateByShard: number[]) => {
    const uses = stateByShard.map((state) => ({ ...timer, stoppedIn: new Set([state]) }))
    return describeIdleTimers(uses, { timeouts: 1 })
  }
  expect(warn(1, 1)).toHaveLength(1)
  expect(warn(1, 2)).toEqual([])
})

it('the look beyond the bounds does not count as exercising a timer', () => {
  const holds = [eventuallyAlways('true', ticker, () => true)]
  expect(findIdleNodes(verify({ ...createModel({ timeouts: 1 }, true), holds }))).toBe('n1,n2')
})

it("a suite's warning leads to the bound that shows the bug", () => {
  const server = () => ticker({})
  expect(findIdleNodes(verify(consensusSuite(server)))).toBe('n1,n2')
  const { violations } = verify(consensusSuite(server, { verify: { timeouts: 3 } }))
  expect(violations).toMatchObject([{ property: 'validity', replays: true }])
})

it('the commit suite takes bounds too, and rejects wrong ones', () => {
  const role = () => ticker({ isSilent: true })
  const check = (bounds: object) =>
    verify(atomicCommitSuite({ coordinator: role, participant: role }, { verify: bounds }))
  expect(findIdleNodes(check({ crashes: 0 }))).toBe('n1,n2')
  expect(findIdleNodes(check({ crashes: 0, timeouts: 3 }))).toBeUndefined()
  expect(() => check({ timeout: 3 })).toThrow("Did you mean 'timeouts'")
  expect(() => check({ parameters: {} })).toThrow('without parameters')
})
