import { join } from 'node:path'
import {
  at,
  constant,
  crash,
  degradations,
  degrade,
  faultTrigger,
  lateMessages,
  logNormal,
  ms,
  type Plan,
  percent,
  permanentFaults,
  type Scenario,
  seconds,
} from 'lightcone'
import { type SimulatedOptions, simulated } from 'lightcone/inline'
import { replaySaved } from '../../platform/corpus/replay-one.ts'
import 'lightcone/vitest'
import { describe, expect, test } from 'vitest'
import { createFailureRecord } from '../../../src/failures/recording/create-failure-record.ts'
import { skipExcessOutages, skipLatePins } from '../../../src/failures/regression/skipped-faults.ts'
import { readFailure } from '../../../src/platform/corpus/corpus.ts'
import { encodeToken } from '../../../src/platform/corpus/token.ts'
import { simulate } from '../../../src/simulator/simulation/simulate.ts'
import { createCorpus } from '../../front-ends/testing/temporary-corpus.ts'
import { asyncPrograms } from '../../product/selfcheck/twins/async-programs.ts'
import { buildGroups, generatorPairs } from '../../product/selfcheck/twins/groups.ts'
import { buildHeartbeats } from '../../product/selfcheck/twins/heartbeats.ts'
import { catchFailure } from '../../real-code/inline/run-once.ts'

const locate = (name: string) =>
  join(import.meta.dirname, '../../product/selfcheck/twins/saved-by-0.7.0', `${name}.json`)
const calm: Plan = { seed: '1', faults: [], conditions: [], operations: {} }
const failOnNote = { 'skipped-fault': 'error' } as const

describe.each([
  ['stuckFlag', 'stuck-flag', 's → test #6 is sent at 4.105 s'],
  ['lostUpdate', 'lost-update', 'test → s #4 is sent at 4.054 s'],
])('the failure of %s that 0.7.0 saved', { tags: 'slow' }, (program, file, pin) => {
  const replay = locate(file)
  const run = (hasBug: boolean, options: SimulatedOptions) =>
    simulated({ faults: [lateMessages()], corpus: false, budget: 0, seeds: 2, ...options }, (sim) =>
      asyncPrograms[program](sim, hasBug, sim.endFaults),
    )

  test('passes a strict test of the fix, and says why', async () => {
    await run(false, { replay, diagnostics: 'error' })
    const { message } = await catchFailure(run(false, { replay, diagnostics: failOnNote }))
    expect(message).toContain(`${pin}, after sim.endFaults()`)
  })

  test('still fails the bug', () => expect(run(true, { replay })).rejects.toThrow('still fails'))

  test('now shrinks to a plan without a late pin', async () => {
    const { corpus, readPlans } = createCorpus()
    const options = { corpus, save: true, budget: seconds(60) }
    await catchFailure(run(true, { ...options, plan: readFailure(replay).original }))
    const [plan] = readPlans()
    expect(plan.network.pins.length).toBeLessThan(4)
    const { message } = await catchFailure(run(true, { plan }))
    expect(message).toMatch(/times out/)
    expect(message).not.toMatch(/delayed since [3-9](\.\d+)? s/)
  })

  test('keeps its run as an explicit plan', () =>
    expect(run(false, { plan: readFailure(replay).plan })).rejects.toThrow('The given plan fails'))
})

test('a pinned message that would outlast sim.endFaults() arrives as the faults end', {
  tags: 'slow',
}, async () => {
  const { corpus } = createCorpus()
  // With the shorter wait, the body ends the faults while the message is held.
  const run = (wait: number, options: SimulatedOptions) =>
    simulated({ title: 'held', corpus, budget: 0, ...options }, async (sim) => {
      const received = []
      sim.node('s', (node) => node.onMessage((message) => received.push(message)))
      await sim.node('c', (node) => node).run((node) => node.send('s', 'hello'))
      await sim.sleep(wait)
      if (wait === 0) await sim.endFaults()
      expect(received).toEqual(['hello'])
    })
  const pins = [{ from: 'c', to: 's', nth: 1, arrivals: [seconds(9)] }]
  await catchFailure(
    run(seconds(8), { plan: { ...calm, network: { latency: ms(1), pins } }, save: true }),
  )
  const { message } = await catchFailure(run(0, { seeds: 2, diagnostics: failOnNote }))
  expect(message).toContain('c → s #1 would arrive long after')
})

describe('an outage beyond its budget', () => {
  const build = (arrangement, hasBug = false) =>
    buildGroups({ generators: 'crashes', arrangement, isReversed: false }, hasBug)

  test.for(['separate', 'together'])(
    'that 0.7.0 saved for %s generators is skipped',
    { tags: 'slow' },
    (form) => {
      const path = locate(form)
      const saved = { path, failure: readFailure(path) }
      const outcome = replaySaved({ ...build(form), seeds: 5 }, saved)
      expect(outcome).toMatchObject({
        outcome: 'passes',
        skipped: expect.stringMatching(/crash r[23].*more nodes at once/),
      })
      expect(outcome.stale).toBeUndefined()
      expect(replaySaved(build(form, true), saved).outcome).toBe('drifted')
      const strict = { ...build(form), seeds: 5, diagnostics: failOnNote }
      expect(() => expect(strict).toUphold({ replay: path })).toThrow(`skipped-fault:${form}`)
    },
  )

  const failure = readFailure(locate('separate'))
  const separate = build('separate')

  test('stays in a plan that the user wrote', () => {
    const guided = { ...failure.plan, seed: 'game 1' }
    for (const change of [
      { original: undefined },
      { original: failure.plan },
      { plan: guided, original: guided },
    ])
      expect(skipExcessOutages(separate, { ...failure, ...change })).toBeNull()
  })

  test.for<[string, Scenario['faults']]>([
    ['is listed', [...separate.faults, failure.plan.faults[1]]],
    [
      'may come from a trigger',
      [...separate.faults, faultTrigger('any', { onSend: () => crash('r1') })],
    ],
    ['has a generator without a budget', generatorPairs.withoutBudget],
    ['has no generator any more', [generatorPairs.crashes[0]]],
  ])('stays if it %s', ([, faults]) => {
    expect(skipExcessOutages({ ...separate, faults }, { ...failure, original: calm })).toBeNull()
  })
})

describe('a pin after healAt', () => {
  const [bug, fix] = [true, false].map((hasBug) => ({
    ...buildHeartbeats([lateMessages()], hasBug),
    seeds: 5,
  }))
  const pinBeat = (nth: number, arrivals: number[]): Plan => ({
    ...calm,
    network: { latency: ms(1), pins: [{ from: 'c', to: 's', nth, arrivals }] },
  })
  const plan = pinBeat(4, [ms(500)])
  const record = (scenario: Scenario) =>
    createFailureRecord(scenario, plan, bug.holds[0].name, { engine: '0.7.0', scenario: 'beats' })
  const check = (failure) => replaySaved(fix, { path: 'x', failure })

  test('is skipped in a file and in a token, if an edit has moved it there', {
    tags: 'slow',
  }, () => {
    expect(check(record(bug)).skipped).toContain('c → s #4 is sent at 1.6 s, after healAt')
    const token = encodeToken(record(bug))
    expect(() => expect({ ...fix, diagnostics: failOnNote }).toUphold({ token })).toThrow(
      'skipped-fault',
    )
  })

  test('is skipped if shrinking has moved it there', () => {
    expect(check({ ...record(fix), original: calm }).outcome).toBe('passes')
  })

  test('stays if the user or the model checker has chosen it', () => {
    const original = { ...calm, pins: plan.network.pins }
    expect(check(record(fix)).outcome).toBe('reproduced')
    expect(check({ ...record(fix), original }).outcome).toBe('reproduced')
    expect(check({ ...record(bug), original: plan }).outcome).toBe('drifted')
  })

  const slowLinks = degradations({ every: ms(100), lastFor: [ms(1), ms(90)] })

  test.for<[string, Partial<Scenario>, Plan]>([
    ['a lossy link', { network: { loss: percent(1) } }, pinBeat(4, [])],
    ['a duplicating link', { network: { duplication: percent(1) } }, pinBeat(4, [ms(1), ms(2)])],
    [
      'a rare latency',
      { network: { latency: logNormal({ median: ms(1), sigma: 1 }) } },
      pinBeat(4, [ms(20)]),
    ],
    ['a queue', { network: { bandwidth: 1_000 } }, plan],
    ['a permanent partition', { faults: [permanentFaults({ atMost: 1 })] }, pinBeat(4, [])],
    ['a generated degradation', { faults: [slowLinks] }, pinBeat(2, [ms(450)])],
    [
      'a listed degradation',
      { faults: [at(0, degrade({ latency: constant(ms(450)) }))] },
      pinBeat(2, [ms(450)]),
    ],
  ])('stays if %s explains it', ([, change, pinned]) => {
    const skip = (scenario: Scenario) =>
      skipLatePins(scenario, simulate(scenario, { plan: pinned }))
    expect(skip(fix)).not.toBeNull()
    expect(skip({ ...fix, ...change })).toBeNull()
  })
})
