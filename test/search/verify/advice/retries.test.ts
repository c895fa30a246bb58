import {
  always,
  defineNode,
  defineProgram,
  eventually,
  ms,
  type NodeSpec,
  type Property,
  type Scenario,
  scenario,
  type VerifyBounds,
  verify,
} from 'lightcone'
import { expect, it } from 'vitest'
import { formatVerification } from '../../../../src/front-ends/cli/output/verify-report.ts'
import type { ScenarioFile } from '../../../../src/platform/runner/loader/scenario-files.ts'

type Message = { type: 'data'; n: number } | { type: 'ack'; n: number }

const sender = defineNode<{ n: number }, Message, Record<never, never>, 'retry'>('sender', {
  initial: () => ({ n: 0 }),
  persistent: ['n'],
  boot: (_state, ctx) => ctx.after(ms(1), 'retry'),
  timeout: {
    retry({ n }, ctx) {
      if (n === 2) return
      ctx.send('receiver', { type: 'data', n })
      ctx.after(ms(20), 'retry')
    },
  },
  on: {
    ack(state, { n }) {
      if (n === state.n) state.n++
    },
  },
})

/** Unless it is fixed, it acknowledges each message once, so a lost `ack` blocks the sender. */
const receiver = defineNode<{ got: number }, Message, { isFixed: boolean }>('receiver', {
  initial: () => ({ got: 0 }),
  persistent: ['got'],
  on: {
    data(state, { n }, ctx) {
      if (n === state.got || ctx.options.isFixed) ctx.send('sender', { type: 'ack', n })
      if (n === state.got) state.got++
    },
  },
})

function createModel(
  nodes: Record<string, NodeSpec<unknown>>,
  property: Property,
  bounds: VerifyBounds,
): Scenario {
  return scenario({ title: 'Retries', nodes, until: ms(500), holds: [property], verify: bounds })
}

function stopAndWait(bounds: VerifyBounds, isFixed = false): Scenario {
  const goal = eventually('both arrive', receiver, ([one]) => one!.got === 2)
  return createModel({ sender: sender(), receiver: receiver({ isFixed }) }, goal, bounds)
}

/** Returns the report or the refusal. */
function report(create: () => Scenario): string {
  try {
    const model = create()
    const result = { verification: verify(model), explanation: null, took: 0 }
    return formatVerification({ name: 'model' } as ScenarioFile, model, result).join('\n')
  } catch (error) {
    return String(error)
  }
}

/** Edits the bounds as the advice says, and lifts the limit on states. */
function follow(advice: string, bounds: VerifyBounds): VerifyBounds {
  const [, network, drops, rest = ''] =
    /(?:use|write) network: '(\w+)'(?:, drops: (\d))?((?: or 'ordered',)?[\w ]*)/.exec(advice) ?? []
  return {
    ...bounds,
    states: 5_000,
    ...(network && { network }),
    ...(drops && { drops: Number(drops) }),
    ...(rest.includes('in place of duplicates') && { duplicates: 0 }),
    ...(rest.includes('with duplicates') && { duplicates: 1 }),
    ...(advice.includes('remove it') && { timeouts: undefined }),
    ...(advice.includes('to mayFire') && { mayFire: ['retry'] }),
  } as VerifyBounds
}

it.each<VerifyBounds>([
  { drops: 1, timeouts: 3 },
  { crashes: 1, timeouts: 3 },
  { drops: 1, duplicates: 1, timeouts: 2 },
  { drops: 1, network: 'set' },
  { drops: 1, network: 'duplicating', timeouts: 1 },
  { drops: 1, network: 'duplicating', mayFire: [] },
  { drops: 1, timeouts: 1, mayFire: [] },
  { crashes: 1, states: 300 },
])('the advice on %j finds a lost acknowledgement, and verifies its fix', (bounds) => {
  const advised = follow(
    report(() => stopAndWait(bounds, true)),
    bounds,
  )
  expect(verify(stopAndWait(advised)).verdict).toBe('violated')
  const { verdict, assumptions } = verify(stopAndWait(advised, true))
  expect([verdict, assumptions]).toEqual(['verified', undefined])
})

it('the first line names the assumption by which a set hides that bug', () => {
  expect(report(() => stopAndWait({ network: 'set' }))).toContain(
    '(network: set), assuming redelivery\n',
  )
})

it.each<VerifyBounds>([{ network: 'ordered' }, { breaks: 0 }, { synchronous: true }])(
  'no set is advised with %j',
  (bounds) => {
    expect(report(() => stopAndWait({ ...bounds, drops: 1, timeouts: 1 }))).toContain(
      'lossy queues',
    )
  },
)

const once = defineNode<object, Message>('once', {
  initial: () => ({}),
  boot: (_state, ctx) => ctx.send('receiver', { type: 'data', n: 0 }),
})

/** Applies a duplicate like a new message, after a pause in which its mailbox can grow. */
const applier = defineProgram<{ applied: number }, Message>('applier', {
  initial: () => ({ applied: 0 }),
  *loop(state, ctx) {
    yield* ctx.receive()
    for (let pause = 0; pause < 4; pause++) yield* ctx.sleep(ms(1))
    state.applied++
  },
})

it.each<VerifyBounds>([
  { network: 'set', synchronous: true },
  { network: 'set', breaks: 0 },
  { network: 'set', duplicates: 1 },
  { network: 'set', states: 10 },
])('the advice on %j keeps the duplicates, and its search ends', { tags: 'slow' }, (bounds) => {
  const create = (each: VerifyBounds, max: number) => {
    const limit = always('limit', applier, ([one]) => one!.applied <= max)
    return createModel({ sender: once(), receiver: applier() }, limit, each)
  }
  const advised = follow(
    report(() => create(bounds, 1)),
    bounds,
  )
  expect([1, 2].map((max) => verify(create(advised, max)).verdict)).toEqual([
    'violated',
    'verified',
  ])
})

it('no set is advised for a generator', () => {
  const goal = eventually('applied', applier, ([one]) => one!.applied > 0)
  const text = report(() =>
    createModel({ sender: once(), receiver: applier() }, goal, { timeouts: 1 }),
  )
  expect(text).toContain('lossy queues')
  expect(text).not.toContain("network: '")
})

it('a plain set is advised for safety without drops, and its search ends', () => {
  const create = (bounds: VerifyBounds) => ({
    ...stopAndWait(bounds),
    holds: [always('at most two', receiver, ([one]) => one!.got <= 2)],
  })
  const advised = follow(
    report(() => create({ states: 300 })),
    {},
  )
  expect([advised.network, verify(create(advised)).verdict]).toEqual(['set', 'verified'])
})
