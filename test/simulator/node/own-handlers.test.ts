import {
  cluster,
  defineNode,
  defineProgram,
  defineVariant,
  ms,
  noCrash,
  part,
  scenario,
  serviceFaults,
  verify,
} from 'lightcone'
import { raft } from 'lightcone/raft'
import { expect, it } from 'vitest'
import { mergeBatches } from '../../../src/search/campaign/batch.ts'
import { listBatchDiagnostics } from '../../../src/search/campaign/batch-diagnostics.ts'
import { Campaign, runCampaign } from '../../../src/search/campaign/campaign.ts'

const initial = () => ({})
const create = (nodes, parts = {}) =>
  scenario({ title: 'Handlers', nodes, until: ms(50), holds: [noCrash], verify: {}, ...parts })
const findNote = (diagnostics = []) => diagnostics.find(({ code }) => code === 'never-ran')?.message
const noteOfBatch = (subject, batch) => findNote(listBatchDiagnostics(subject, batch))
const noteOfRun = (subject) =>
  noteOfBatch(subject, runCampaign(subject, { seeds: [1], firstGuidedRun: null }).batch)

const peer = defineNode('peer', {
  initial,
  boot(_, ctx) {
    ctx.broadcast({ type: 'ping' })
    ctx.after(ms(1), 'tick')
  },
  on: { ping() {}, pong() {} },
  timeout: { tick() {}, idle() {} },
  disk: { saved() {} },
})
const unused = 'peer.disk.saved, peer.on.pong, peer.timeout.idle'

it.each([
  ['a campaign', noteOfRun],
  ['a breadth-first search', (subject) => findNote(verify(subject).diagnostics)],
  ['a depth-first search', (subject) => findNote(verify(subject, { order: 'depth' }).diagnostics)],
])('%s names the handlers that it did not run, whatever ran before', (_, getNote) => {
  expect(getNote(create(cluster(2, peer()), { verify: { timeouts: 1 } }))).toBe(
    `never ran: ${unused}`,
  )
  const silent = defineVariant(peer, { boot() {} })
  expect(getNote(create(cluster(2, silent())))).toMatch(/peer.on.ping, .*peer.timeout.tick$/)
})

it("the note leaves a pass as it is under diagnostics: 'error'", () => {
  const verification = verify(create(cluster(2, peer()), { diagnostics: 'error' }))
  expect(verification).toMatchObject({ verdict: 'verified', diagnostics: [{ level: 'note' }] })
  expect(verification.warnings).toBeUndefined()
})

it("of a shipped protocol, only a variant's own handlers are named", () => {
  expect(noteOfRun(create(cluster(3, raft())))).toBeUndefined()
  const variant = defineVariant(raft, { on: { requestVote() {} } })
  expect(noteOfRun(create(cluster(3, variant())))).toBe('never ran: raft.on.requestVote')
})

it('the handlers of a nested protocol are named', () => {
  const holder = defineNode('holder', { initial, parts: [part('inner', peer)] })
  expect(noteOfRun(create(cluster(2, holder())))).toBe(`never ran: ${unused}`)
})

it('a handler that only a systematic run reaches has run', () => {
  const server = defineNode('server', {
    initial,
    on: { get: (_, __, ctx) => ctx.reply({ type: 'value' }), retry() {} },
  })
  const client = defineProgram('client', {
    initial,
    *run(_, ctx) {
      if ((yield* ctx.call('server', { type: 'get' }, ms(20))) === null)
        ctx.send('server', { type: 'retry' })
    },
  })
  const faults = [serviceFaults({ kinds: ['drop'] })]
  const subject = create({ server: server(), client: client() }, { faults })
  const seeds = new Campaign(subject)
  seeds.run({ seed: '1', faults: [], conditions: [], operations: {} })
  const { batch } = seeds
  expect(noteOfBatch(subject, batch)).toBe('never ran: server.on.retry')
  const other = new Campaign(subject)
  other.runSystematic(1, 10)
  expect(noteOfBatch(subject, mergeBatches(batch, other.batch))).toBeUndefined()
})

it('a run that violates a property ends too early for the note', () => {
  const broken = defineVariant(peer, { on: { ping: () => expect.fail() } })
  expect(noteOfRun(create(cluster(2, broken())))).toBeUndefined()
})

it.each([
  [0, 'never ran: the timer of sleeper'],
  [1, undefined],
])('with %i timeouts, verify says of a generator: %s', (timeouts, note) => {
  const sleeper = defineProgram('sleeper', {
    initial,
    *run(_, ctx) {
      yield* ctx.sleep(ms(1))
    },
  })
  expect(findNote(verify(create({ a: sleeper() }, { verify: { timeouts } })).diagnostics)).toBe(
    note,
  )
})
