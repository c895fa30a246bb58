import { cluster, defineNode, defineProgram, ms, scenario, verify } from 'lightcone'
import { expect, it } from 'vitest'
import { Shards, verifyWithShards } from '../../shards/in-process.ts'

type Message = { type: 'item' }

const producer = defineNode<object, Message, Record<never, never>, 'send'>('producer', {
  initial: () => ({}),
  boot: (_state, ctx) => ctx.after(ms(1), 'send'),
  timeout: {
    send(_state, ctx) {
      ctx.send('consumer', { type: 'item' })
      ctx.after(ms(1), 'send')
    },
  },
})

/** Its log holds the same message several times. */
const consumer = defineProgram<{ senders: Record<string, true> }, Message>('consumer', {
  initial: () => ({ senders: {} }),
  persistent: ['senders'],
  *run(state, ctx) {
    for (;;) {
      yield* ctx.sleep(ms(1))
      state.senders[(yield* ctx.receive())!.from] = true
    }
  },
})

const model = scenario({
  title: 'Equal messages',
  nodes: { ...cluster(2, producer()), consumer: consumer() },
  until: ms(100),
  verify: { timeouts: 3 },
})

it("the count of a generator's states does not depend on the number of shards", {
  tags: 'slow',
}, () => {
  const { states } = verify(model)
  const sharded = verifyWithShards(3, model)
  expect([sharded.states, sharded.repeated]).toEqual([states, undefined])
})

it('a search is repeated on one thread if a generator restarts with two orders of keys', () => {
  const bounds = { crashes: 1, mayCrash: ['consumer'], timeouts: { n1: 1, n2: 1, consumer: 2 } }
  expect(verifyWithShards(3, model, bounds)).toMatchObject({
    states: verify(model, { bounds }).states,
    repeated: expect.stringContaining('repeated on one'),
  })
})

/** Resumes a checkpoint of a search with the keys of 0.5.0, which `count` shards wrote. */
function resumeOlder(count: number) {
  const older = new Shards(count, model, { depth: 9 }, {}, [], undefined, ({ system }) => {
    system.local.locals.logLayouts.isCanonical = false
  })
  older.levels.statesPerRound = 1
  older.run(older.levels.rounds())
  const part = structuredClone(older.run(older.levels.snapshot()))
  const { hasCanonicalLogs: _, ...saved } = structuredClone(older.levels.save())
  const resumed = new Shards(2, model, {}, {}, [part], saved)
  resumed.run(resumed.levels.rounds())
  return { ...resumed.conclude(), isCanonical: resumed.levels.save().hasCanonicalLogs }
}

it('an older checkpoint of one thread resumes with the exact count', { tags: 'slow' }, () => {
  expect(resumeOlder(1)).toMatchObject({ states: verify(model).states, isCanonical: true })
})

it('an older checkpoint of several threads resumes with its own keys', { tags: 'slow' }, () => {
  const resumed = resumeOlder(6)
  expect(resumed.states).toBeGreaterThanOrEqual(verify(model).states)
  expect(resumed).toMatchObject({ verdict: 'verified', isCanonical: false })
})
