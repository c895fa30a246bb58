import {
  at,
  chaos,
  crash,
  crashes,
  diskFault,
  faultTrigger,
  lateMessages,
  ms,
  partitions,
  pauses,
  percent,
  races,
  seconds,
  serviceFaults,
} from 'lightcone'
import { type Sim, type SimulatedOptions, simulated } from 'lightcone/inline'
import { expect, test } from 'vitest'
import programs from '../../../scenarios/maelstrom/bugs/a-broadcast-is-sent-once.ts'
import { createFailureRecord } from '../../../src/failures/recording/create-failure-record.ts'
import { findDisallowedFault } from '../../../src/failures/regression/disallowed-fault.ts'
import { planOf } from '../../../src/simulator/simulation/scenario/plan.ts'
import { createCorpus } from '../../front-ends/testing/temporary-corpus.ts'
import { replaySaved } from '../../platform/corpus/replay-one.ts'
import { catchFailure } from '../../real-code/inline/run-once.ts'
import { forgetfulVoters } from '../shrink/forgetful-voters.ts'

async function callStore(sim: Sim) {
  const store = sim.fake('store', { async get() {} })
  sim.fake('other', { async get() {} })
  const start = Date.now()
  await store.get()
  expect(Date.now() - start).toBeLessThan(300)
}

async function startOnce(sim: Sim) {
  let startCount = 0
  sim.node('a', () => expect(++startCount).toBe(1))
  for (const id of ['b', 'c']) sim.node(id, () => {})
  await sim.sleep(seconds(20))
}

async function deliverOnce(sim: Sim) {
  let count = 0
  const sender = sim.node('a', (node) => node)
  sim.node('b', (node) => node.onMessage(() => count++))
  for (let sent = 1; sent <= 10; sent++) {
    await sender.run((node) => node.send('b', 'ping'))
    await sim.sleep(ms(300))
    expect(count).toBe(sent)
  }
}

const every = seconds(1)
const lastFor = [ms(100), ms(900)] as const
const allow = (...faults) => ({ faults })
const drops = serviceFaults({ kinds: ['drop'] })
const crashesOfA = (downFor) => allow(crashes({ every, nodes: ['a'], downFor }))

test.for<[string, (sim: Sim) => unknown, SimulatedOptions, SimulatedOptions]>([
  ['a lost call under races()', callStore, allow(drops), allow(races())],
  ['an excluded kind', callStore, allow(drops), allow(serviceFaults({ exclude: ['drop'] }))],
  ['a call of a spared node', callStore, allow(drops), allow(serviceFaults({ nodes: ['other'] }))],
  ['a lost call without faults', callStore, allow(drops), {}],
  ['too long a delay', callStore, allow(races()), allow(races({ lastFor: [ms(1), ms(50)] }))],
  ['a crash under pauses', startOnce, allow(chaos()), allow(pauses({ every, lastFor }))],
  [
    'a crash of a spared node',
    startOnce,
    allow(crashes({ every, downFor: lastFor })),
    allow(crashes({ every, downFor: lastFor, nodes: ['b'] })),
  ],
  ['too long a crash', startOnce, crashesOfA([ms(500), ms(900)]), crashesOfA([ms(1), ms(9)])],
  ['a scripted crash', startOnce, allow(at(ms(5), crash('a', { lasts: ms(5) }))), {}],
  ['a partition', deliverOnce, allow(partitions({ every, lastFor })), {}],
  ['a late message', deliverOnce, allow(lateMessages()), {}],
  ['loss', deliverOnce, { network: { loss: percent(30) } }, {}],
  ['duplication', deliverOnce, { network: { duplication: percent(30) } }, {}],
])(
  'a saved failure says when the test no longer allows %s',
  { tags: 'slow' },
  async ([, body, before, after]) => {
    const { corpus, readPlans } = createCorpus()
    const fail = async (options: SimulatedOptions) =>
      (await catchFailure(simulated({ corpus, title: 'saved', ...options }, body))).message
    expect(await fail(before)).toContain('Keep:   commit')
    const plans = readPlans()
    const unchanged = await fail(before)
    expect(unchanged).toContain('still fails')
    expect(unchanged).not.toContain('do not allow')
    expect(await fail(after)).toContain('do not allow')
    expect(readPlans()).toEqual(plans)
  },
)

const plan = planOf(forgetfulVoters, 11)
const source = { engine: '0.6.0', scenario: 'voters' }
const failure = createFailureRecord(forgetfulVoters, plan, 'one leader a term', source)

test("a scenario's saved failure names a disallowed fault, and still fails", () => {
  expect(replaySaved({ ...forgetfulVoters, faults: [] }, { path: 'x', failure })).toMatchObject({
    outcome: 'reproduced',
    note: expect.stringContaining('do not allow: partition'),
  })
})

test('no fault is named while the original plan is allowed, and fails', () => {
  const faults = [at(0, { type: 'clockJump', node: 'n1', by: 1 }), ...plan.faults]
  const replay = (original?: typeof plan) =>
    replaySaved(forgetfulVoters, {
      path: 'x',
      failure: { ...failure, plan: { ...plan, faults }, original },
    })
  expect(replay().note).toContain('do not allow')
  expect(replay(plan).note).toBeUndefined()
})

test('a trigger allows any fault', () => {
  const faults = [faultTrigger('any', { onSend: () => crash('n1') })]
  expect(findDisallowedFault({ ...forgetfulVoters, faults }, plan)).toBeUndefined()
})

test('only a program has the faults of a healthy machine without declaring them', () => {
  const reordered = { ...plan, faults: [at(0, diskFault('n1', 'reordered-writes'))] }
  expect(findDisallowedFault(programs, reordered)).toBeUndefined()
  expect(findDisallowedFault({ ...forgetfulVoters, faults: [] }, reordered)).toContain('reordered')
})
