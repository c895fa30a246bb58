import { expect, it } from 'vitest'
import '../../../../src/front-ends/testing/vitest.ts'
import { explain } from '../../../../src/failures/explain/explain.ts'
import { failureFormat } from '../../../../src/failures/replay/failure-record.ts'
import { encodeToken } from '../../../../src/platform/corpus/token.ts'
import { Random } from '../../../../src/simulator/kernel/random.ts'
import { ms } from '../../../../src/simulator/kernel/time.ts'
import type { Context } from '../../../../src/simulator/node/context.ts'
import { cluster, defineNode } from '../../../../src/simulator/node/define-node.ts'
import { scenario } from '../../../../src/simulator/simulation/scenario/define-scenario.ts'
import { planOf } from '../../../../src/simulator/simulation/scenario/plan.ts'
import { simulate } from '../../../../src/simulator/simulation/simulate.ts'
import lock, { persistentLock } from '../lock-server.ts'
import { messageOf } from './message-of.ts'

let calls = 0
const leaky = defineNode<{ count: number }, { type: 'x' }, Record<never, never>, 'wake'>('leaky', {
  initial: () => ({ count: 0 }),
  boot: (_state, ctx) => ctx.after(ms(1 + (calls++ % 7)), 'wake'),
  timeout: {
    wake(state) {
      state.count++
    },
  },
})
const leaking = scenario({
  title: 'State leaks from run to run',
  nodes: cluster(1, leaky()),
  until: ms(9),
})

it("a run draws its seed from a test's random source, and that seed reproduces it", () => {
  const taken = simulate(lock, { seed: new Random('a test') })
  expect(taken.plan.seed).toBe(String(new Random('a test').int(0, 4_294_967_295)))
  expect(simulate(lock, { seed: Number(taken.plan.seed) }).hash).toBe(taken.hash)
  expect({ scenario: lock, seed: new Random('a test') }).toReplayIdentically()
})

it('a run replays identically, and so does a scenario with a seed or a plan', () => {
  expect(simulate(lock, { seed: 3 })).toReplayIdentically()
  expect(simulate(persistentLock, { seed: 3, until: ms(300) })).toReplayIdentically()
  expect({ scenario: lock, seed: 3 }).toReplayIdentically()
  expect({ scenario: lock, plan: planOf(lock, 3) }).toReplayIdentically()
})

it('state that leaks between runs is detected, with the first divergence', () => {
  const text = messageOf(() => expect({ scenario: leaking, seed: 1 }).toReplayIdentically())
  expect(text).toMatch(
    /^Expected the same run again, with the hash \w{16} of the first run, got:\n/,
  )
  expect(text).toMatch(
    / plain, which differs\n.* immutable, which differs\n.* recorded, which differs\n/,
  )
  expect(text).toMatch(/After \d shared events?, a different time: .*wake/)
  expect({ scenario: leaking, seed: 1 }).not.toReplayIdentically()
})

type Emit = (ctx: Context, id: unknown) => void

it.for<[string, Emit]>([
  ['an output', (ctx, id) => ctx.output({ type: 'id', id })],
  ['a map in an output', (ctx, id) => ctx.output({ type: 'ids', ids: new Map([[id, 1]]) })],
  ["an operation's input", (ctx, id) => ctx.invoke({ f: 'write', value: id })],
  ["an operation's output", (ctx, id) => ctx.complete(ctx.invoke({ f: 'read' }), id)],
])('state that leaks only into %s is detected', ([, emit]) => {
  const createRun = (getId: () => unknown) => {
    const node = defineNode('node', { initial: () => ({}), boot: (_, ctx) => emit(ctx, getId()) })
    const build = ({ count }: { count: number }) => ({
      title: 'Ids',
      nodes: cluster(count, node()),
      until: 1,
      swarm: { count: [2, 3] },
    })
    return { scenario: scenario({ count: 1 }, build), seed: 1 }
  }
  expect(createRun(() => calls++)).not.toReplayIdentically()
  expect(createRun(() => 1)).toReplayIdentically()
  expect(createRun(() => new Error('refused'))).toReplayIdentically()
})

it('a saved failure replays identically until the code changes', { tags: 'slow' }, () => {
  const { plan, hash } = explain(lock, planOf(lock, 1), 'mutual exclusion')
  const record = {
    format: failureFormat,
    engine: '0.0.1',
    scenario: 'lock',
    property: 'mutual exclusion',
    plan,
  } as const
  expect({ scenario: lock, token: encodeToken({ ...record, hash }) }).toReplayIdentically()
  const drifted = encodeToken({ ...record, hash: '0123456789abcdef' })
  expect(messageOf(() => expect({ scenario: lock, token: drifted }).toReplayIdentically())).toMatch(
    /hash 0123456789abcdef of the token \(lightcone 0\.0\.1\), got:[\s\S]*Two fresh runs are identical: the code or lightcone has changed since/,
  )
})
