import { describe, expect, it } from 'vitest'
import {
  computeSavedPrefixHashes,
  type FailureRecord,
  failureFormat,
} from '../../../src/failures/replay/failure-record.ts'
import { replay } from '../../../src/failures/replay/replay.ts'
import { restrictToProperty } from '../../../src/failures/trials/trial-runner.ts'
import { encodeToken, parseToken } from '../../../src/platform/corpus/token.ts'
import { crash } from '../../../src/simulator/faults/fault.ts'
import { ms, seconds } from '../../../src/simulator/kernel/time.ts'
import { constant } from '../../../src/simulator/network/latency.ts'
import { cluster, defineNode } from '../../../src/simulator/node/define-node.ts'
import { always } from '../../../src/simulator/properties/always.ts'
import { scenario } from '../../../src/simulator/simulation/scenario/define-scenario.ts'
import { planOf } from '../../../src/simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../../src/simulator/simulation/scenario/scenario.ts'
import { simulate } from '../../../src/simulator/simulation/simulate.ts'

type Message = { type: 'ping'; count: number } | { type: 'pong' }

/** Ping-pong, with options that change the timing or the messages from the third ball on. */
function pingPong({ pause = ms(10), rallies = 5, most: ballsMax = 4, twice = false, offset = 0 }) {
  const player = defineNode<{ balls: number }, Message, Record<never, never>, 'serve'>('player', {
    initial: () => ({ balls: 0 }),
    boot: (_state, ctx) => ctx.after(ms(10), 'serve'),
    on: {
      ping(state, { count }, ctx) {
        state.balls = count
        ctx.reply({ type: 'pong' })
        if (twice && count === 3) ctx.reply({ type: 'pong' })
      },
    },
    timeout: {
      serve(state, ctx) {
        if (ctx.self !== 'n1' || state.balls === rallies) return
        state.balls++
        ctx.send('n2', { type: 'ping', count: state.balls + offset })
        ctx.after(state.balls < 3 ? ms(10) : pause, 'serve')
      },
    },
  })
  return scenario({
    title: 'A game',
    nodes: cluster(2, player()),
    network: { latency: constant(ms(1)) },
    until: seconds(1),
    holds: [
      always(
        'few balls',
        player,
        (all) => all.every(({ balls }) => balls <= ballsMax) || 'too many balls',
      ),
    ],
  })
}

function createRecord(testScenario: Scenario): FailureRecord {
  const property = 'few balls'
  const plan = planOf(testScenario, 1)
  const { hash, trace } = simulate(restrictToProperty(testScenario, property), {
    plan,
    record: true,
  })
  const trail = computeSavedPrefixHashes(trace!.events)
  return { format: failureFormat, engine: '0.1.0', scenario: 'game', property, plan, hash, trail }
}

const saved = createRecord(pingPong({}))
const drift = (now: Scenario, failure = saved) => replay(now, failure, { record: true }).drift

describe('a replay after a code change', () => {
  it('names the first event whose time differs', () => {
    expect(drift(pingPong({ pause: ms(15) }))).toMatchObject({
      from: 13,
      to: 13,
      sentence:
        'The runs diverge at event #13: it was "40 ms n1 timeout serve", now it is "45 ms n1 timeout serve".',
    })
  })

  it('names the first new event', () => {
    expect(drift(pingPong({ twice: true }))?.sentence).toBe(
      'The runs diverge at event #13: it was "40 ms n1 timeout serve", now it is "32 ms n1 ← n2 pong".',
    )
  })

  it('reports when only the contents of an event differ', () => {
    expect(drift(pingPong({ offset: 1 }))?.sentence).toBe(
      'The runs diverge at event #5: it had other contents, now it is "11 ms n2 ← n1 ping {count: 2}".',
    )
  })

  it('reports when either run has ended', () => {
    expect(drift(pingPong({ rallies: 3 }))?.sentence).toBe(
      'The runs diverge at event #14: it was "41 ms n2 ← n1 ping", now the run ends.',
    )
    const trail = saved.trail!
    const shorter = {
      events: 3,
      every: 1,
      hashes: trail.hashes.slice(0, 9),
      told: trail.told!.slice(0, 3),
    }
    expect(drift(pingPong({ pause: ms(15) }), { ...saved, trail: shorter })?.sentence).toBe(
      'The runs diverge at event #4: the saved run had ended, now it is "10 ms n2 timeout serve".',
    )
  })

  it('omits the saved events if the record has none', () => {
    const testScenario = pingPong({ pause: ms(15) })
    const { told, ...silent } = saved.trail!
    expect(drift(testScenario, { ...saved, trail: silent })?.sentence).toBe(
      'The runs diverge at event #13: now it is "45 ms n1 timeout serve".',
    )
    const { trail, ...older } = saved
    expect(replay(testScenario, older, { record: true })).toMatchObject({
      outcome: 'drifted',
      drift: null,
    })
  })

  it("locates the divergence as closely as a token's hashes allow", () => {
    const long = createRecord(pingPong({ rallies: 100, most: 30 }))
    const token = encodeToken(long)
    const { trail, ...without } = long
    expect(token.length - encodeToken(without).length).toBeLessThan(150)
    const now = drift(pingPong({ pause: ms(15), rallies: 100, most: 30 }), parseToken(token))!
    expect([now.from, now.to]).toEqual([13, 15])
    expect(now.sentence).toBe(
      'The runs diverge within events #13 to #15: now it is "45 ms n1 timeout serve", "46 ms n2 ← n1 ping {count: 4}", "47 ms n1 ← n2 pong".',
    )
  })
})

it('a record stores the events of a short run, but only the hashes of a long one', () => {
  expect(saved.trail!.told).toHaveLength(saved.trail!.events)
  const { events, told } = createRecord(pingPong({ rallies: 1_000, pause: ms(1), most: 900 }))
    .trail!
  expect(events).toBeGreaterThan(500)
  expect(told).toBeUndefined()
})

describe('a replay', () => {
  it('of the same code has not drifted', () => {
    expect(replay(pingPong({}), saved, { record: true })).toMatchObject({
      outcome: 'reproduced',
      drift: null,
    })
  })

  it('that is truncated reports no drift', () => {
    const { drift: early } = replay(pingPong({ pause: ms(15) }), saved, {
      record: true,
      until: ms(20),
    })
    expect(early).toBeNull()
  })

  it('rejects a scenario that no longer has the property', () => {
    const other = { ...pingPong({}), holds: [] }
    expect(() => replay(other, saved)).toThrow(/Expected game to have the property 'few balls'/)
  })

  it('is undecided when it needs more events than the scenario allows', () => {
    expect(replay({ ...pingPong({}), events: 5 }, saved).outcome).toBe('undecided')
  })

  it('passes when the plan ends before the scenario does', () => {
    const early = { ...saved, plan: { ...saved.plan, until: ms(30) } }
    expect(replay(pingPong({}), early).outcome).toBe('passes')
  })

  it('rejects a plan that names a removed node', () => {
    const plan = { ...saved.plan, faults: [{ at: 0, fault: crash('n7') }] }
    expect(() => replay(pingPong({}), { ...saved, plan })).toThrow(/n7/)
  })
})

it('a record stores no key of a timer, and no note', () => {
  const node = defineNode('session', {
    initial: () => ({}),
    boot(_state, ctx) {
      ctx.note('marked-note')
      ctx.after(ms(1), 'expire', 'marked-key')
    },
    on: {},
    timeout: { expire() {} },
  })
  const session = scenario({ title: 'A session', nodes: { n1: node() }, until: ms(2) })
  const { told } = computeSavedPrefixHashes(
    simulate(session, { seed: 1, record: true }).trace.events,
  )
  expect(told).toContain('1 ms n1 timeout expire')
  expect(told.join()).not.toContain('marked')
})
