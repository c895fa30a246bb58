import {
  always,
  cluster,
  defineNode,
  eventually,
  ms,
  scenario,
  type VerifyBounds,
  verify,
} from 'lightcone'
import { expect, it } from 'vitest'

const server = defineNode<
  { since: number; ids: number[] },
  { type: 'hello' },
  Record<never, never>,
  'greet'
>('server', {
  initial: () => ({ since: 0, ids: [] }),
  boot(state, ctx) {
    state.since = ctx.now
    ctx.after(ms(5), 'greet')
  },
  timeout: {
    greet(state, ctx) {
      state.ids.push(ctx.random.int(1, 1_000_000))
      ctx.broadcast({ type: 'hello' })
    },
  },
  on: {
    hello(_state, _message, ctx) {
      if (ctx.random.chance(1, 2)) ctx.connect(ctx.from)
    },
  },
})

function listObjections(bounds: VerifyBounds, parts: object = {}): string[] {
  try {
    verify(
      scenario({
        title: 'Servers',
        nodes: cluster(2, server()),
        until: ms(100),
        verify: bounds as never,
        ...parts,
      }),
    )
    return []
  } catch (error) {
    return (error as Error).message.split('\n- ').slice(1)
  }
}

const containing = (...texts: string[]) => texts.map((text) => expect.stringContaining(text))

it('a refusal names each objection to the code once, even behind a refused step', () => {
  expect(listObjections({})).toEqual(containing('ctx.now', 'ctx.random.int', 'ctx.connect'))
})

it('a refusal names the objections to the scenario with those to the code', () => {
  const parts = { handling: ms(1), holds: [eventually('goal', server, () => true)] }
  const bounds = { stronglyFair: ['gret'], symmetry: [['n1', 'n2']] }
  expect(listObjections(bounds, parts)).toEqual(
    containing(
      "Did you mean 'greet'",
      'handling',
      'no symmetry',
      'ctx.now',
      'ctx.random.int',
      'ctx.connect',
    ),
  )
})

it('a refusal omits code that within excludes', () => {
  const within = (states: object) => Object.values(states).every(({ ids }) => ids.length === 0)
  expect(listObjections({ within })).toEqual(containing('ctx.now', 'ctx.random.int'))
})

it('a refusal names all conflicts between bounds', () => {
  expect(listObjections({ network: 'set', synchronous: true, drops: 1 })).toEqual(
    containing('synchronous', 'drops'),
  )
})

it('code that draws until it gets another value is refused', () => {
  const drawer = defineNode('drawer', {
    initial: () => ({ id: 0 }),
    boot(state, ctx) {
      while (state.id === 0) state.id = ctx.random.int(0, 1_000_000)
    },
  })
  const model = scenario({ title: 'Ids', nodes: { n1: drawer() }, until: ms(1), verify: {} })
  expect(() => verify(model)).toThrow(/^Expected .* ctx.random.int/)
})

it('a feature that is switched off as advised stays in runs', () => {
  const idle = defineNode('idle', { initial: () => ({}) })
  const create = (bounds: Pick<VerifyBounds, 'parameters'>) =>
    scenario({ handling: ms(1) }, ({ handling }) => ({
      title: 'Slow handlers',
      nodes: { n1: idle() },
      until: ms(10),
      handling,
      holds: [always('never', idle, () => false)],
      verify: bounds,
    }))
  expect(() => verify(create({}))).toThrow('verify.parameters')
  const advised = create({ parameters: { handling: 0 } })
  expect([advised.handling, verify(advised).verdict]).toEqual([ms(1), 'violated'])
})
