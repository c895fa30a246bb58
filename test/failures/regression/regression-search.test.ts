import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { crashes, ms, percent, planOf, simulate, uniform } from 'lightcone'
import { simulated } from 'lightcone/inline'
import { describe, expect, it, onTestFinished } from 'vitest'
import { createFailureRecord } from '../../../src/failures/recording/create-failure-record.ts'
import { RegressionSearch } from '../../../src/failures/regression/regression-search.ts'
import { parseFailure } from '../../../src/failures/replay/failure-record.ts'
import { ScheduledRun } from '../../../src/failures/schedules/scheduled-run.ts'
import { findFailingSavedFailure } from '../../../src/front-ends/testing/saved-plans.ts'
import { saveFailure } from '../../../src/platform/corpus/corpus.ts'
import { formatFailureJson } from '../../../src/platform/corpus/failure-json.ts'
import { version } from '../../../src/platform/version.ts'
import { listSeeds, runCampaign } from '../../../src/search/campaign/campaign.ts'
import { atCall } from '../../../src/simulator/faults/call-fault.ts'
import { replaySaved } from '../../platform/corpus/replay-one.ts'
import { catchFailure } from '../../real-code/inline/run-once.ts'
import { calmPlan, createAccount, lostAckPlan } from './account.ts'
import { addScheduleAndSteps } from './complete-record.ts'

const account = createAccount()
const source = { engine: version, scenario: 'account' }
const unnamed = createFailureRecord(account, lostAckPlan, 'once', source)
const failure = addScheduleAndSteps(account, unnamed)
const check = (scenario, record = failure) =>
  replaySaved(scenario, { path: 'a.json', failure: record }, 20)

function createFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'lightcone-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  return folder
}

describe('a run by name', () => {
  it.each([
    ['random', {}],
    [
      'pinned',
      {
        network: {
          latency: ms(5),
          pins: [{ ...lostAckPlan.pins[0], arrivals: [ms(9)] }],
          keepsLinks: true,
        },
      },
    ],
  ])(
    'on a %s network is the saved run, and after an edit that of its own plan',
    { tags: 'slow' },
    (_, network) => {
      const edited = createAccount({ hasTelemetry: true })
      for (const seed of listSeeds(1, 10)) {
        const plan = { ...planOf(account, seed), ...network }
        const { schedule } = addScheduleAndSteps(account, { ...unnamed, plan })
        expect(new ScheduledRun(account, plan, schedule).execute().hash).toBe(
          simulate(account, { plan }).hash,
        )
        const scheduled = new ScheduledRun(edited, plan, schedule)
        const run = scheduled.execute()
        expect(simulate(edited, { plan: scheduled.toPlan(run) })).toMatchObject({
          hash: run.hash,
          states: run.states,
        })
      }
    },
  )

  it('keeps latencies, timers and draws when messages and draws are added', () => {
    const edited = createAccount({ hasTelemetry: true })
    const { states, endedAt } = simulate(account, { plan: lostAckPlan })
    expect(simulate(edited, { plan: lostAckPlan }).verdict).toBe('passed')
    expect(new ScheduledRun(edited, lostAckPlan, failure.schedule).execute()).toMatchObject({
      states,
      endedAt,
    })
  })

  it('keeps a timer within its range, and loses no message after the faults have ended', () => {
    const schedule = { ...failure.schedule, timers: { 'payer send': [ms(900)] } }
    const run = new ScheduledRun(
      createAccount({}, { healAt: ms(100) }),
      lostAckPlan,
      schedule,
    ).execute()
    expect(run.sent[0].at).toBe(ms(150))
    expect(run.verdict).toBe('passed')
  })
})

describe('a saved failure whose plan passes', () => {
  it('recurs if the bug is still there', () => {
    expect(check(createAccount({ hasTelemetry: true }))).toMatchObject({ outcome: 'drifted' })
  })

  it.each([false, true])('holds after the fix (with an unrelated edit: %s)', (hasTelemetry) => {
    const { outcome, stale } = check(createAccount({ isFixed: true, hasTelemetry }))
    expect([outcome, stale]).toEqual(['passes', undefined])
  })

  it('holds if the scenario no longer has the loss that caused it', () => {
    const network = { latency: uniform(ms(1), ms(10)), loss: percent(30) }
    const lossy = createAccount({}, { faults: [], network })
    const [{ runs }] = runCampaign(lossy, {
      seeds: listSeeds(1, 20),
      firstGuidedRun: null,
    }).failures
    const record = addScheduleAndSteps(
      lossy,
      createFailureRecord(lossy, runs[0].plan, 'once', source),
    )
    expect(check(createAccount({}, { faults: [] }), record).outcome).toBe('passes')
  })

  it('is stale if the message that it lost is no longer sent', () => {
    const slow = { network: { latency: uniform(ms(900), ms(950)) }, diagnostics: 'error' }
    const edited = createAccount({}, slow)
    expect(check(edited).stale).toBe("'ack' from bank to payer is no longer reached")
    expect(check(edited, { ...failure, steps: undefined }).stale).toBe(
      "'ack' #3 from bank to payer is no longer sent",
    )
    const corpus = createFolder()
    saveFailure(corpus, failure)
    const location = { name: 'account', paths: [], declared: edited }
    expect(() => findFailingSavedFailure(edited, location, corpus)).toThrow('[stale-failure:once-')
  })

  it('without a schedule is stale only if its run changes before the last fault', () => {
    expect(check(createAccount({ isFixed: true }), unnamed)).not.toHaveProperty('stale')
    expect(check(createAccount({ isFixed: true, hasTelemetry: true }), unnamed)).toHaveProperty(
      'stale',
    )
  })

  it('ignores the anchor of a fault if it names a node that has gone', () => {
    const faults = [{ at: ms(10), fault: { type: 'crash', node: 'bank', lasts: ms(10) } }]
    const previous = { ...failure.schedule.milestones[0], to: 'auditor', at: 0 }
    const schedule = { ...failure.schedule, anchors: [{ at: ms(10), type: 'crash', previous }] }
    const record = { ...failure, plan: { ...lostAckPlan, faults }, schedule }
    expect(check(createAccount({ isFixed: true }), record).outcome).toBe('passes')
  })

  it('recurs with the faults that were chosen during its run', () => {
    const lasts = ms(200)
    const action = { type: 'partition', cut: { shape: 'isolate', node: 'bank' }, lasts }
    const chosenFaults = [
      atCall({ from: 'bank', to: 'payer', name: 'ack', nth: 3 }, 'request', action),
    ]
    const record = { ...failure, plan: calmPlan, schedule: { ...failure.schedule, chosenFaults } }
    expect(check(createAccount({ hasTelemetry: true }, { faults: [] }), record).outcome).toBe(
      'drifted',
    )
  })

  it('shares one budget with the others', { tags: 'slow' }, () => {
    const fixed = createAccount({ isFixed: true })
    const [few, many] = [4, 20].map((failureCount) => {
      const search = new RegressionSearch(fixed, { failureCount })
      for (let count = 0; count < failureCount; count++) search.check(failure)
      return search.cost
    })
    expect(many / few).toBeLessThan(1.1)
  })
})

describe('a schedule in a file', () => {
  it('is read back unchanged', () => {
    expect(parseFailure(formatFailureJson(failure), 'a.json')).toEqual(failure)
  })

  it.each([
    { messages: { a: [0] } },
    { draws: { a: [1e12] } },
    { anchors: [{}] },
    { milestones: null },
  ])('is refused with %j', (damage) => {
    const text = formatFailureJson({ ...failure, schedule: { ...failure.schedule, ...damage } })
    expect(() => parseFailure(text, 'a.json')).toThrow('The "schedule" in a.json is damaged')
  })
})

it('a crash in an inline test follows its call, and the file is never rewritten', {
  tags: 'slow',
}, async () => {
  const corpus = createFolder()
  const runTest = ({ warmUp = 0, isFixed = false, write = 'put' }, options = {}) =>
    simulated(
      {
        title: 'store',
        corpus,
        faults: [crashes({ every: ms(300), downFor: [ms(10), ms(20)] })],
        ...options,
      },
      async (sim) => {
        sim.node('store', (node) => {
          let isStored = node.load('isStored') ?? false
          node.onMessage(({ type }) => {
            isStored ||= type === write
            if (isFixed) node.save('isStored', isStored)
            return isStored
          })
        })
        const call = (type) => sim.call('store', { type }, ms(50)).catch(() => call(type))
        await sim.sleep(ms(warmUp))
        await call(write)
        await sim.sleep(ms(100))
        expect(await call(`get after ${write}`)).toBe(true)
      },
    )
  await catchFailure(runTest({}))
  const listFiles = () =>
    readdirSync(corpus, { recursive: true }).filter((name) => name.endsWith('.json'))
  const replay = join(corpus, listFiles()[0])
  const text = readFileSync(replay, 'utf8')
  const options = { replay, seeds: 20, diagnostics: { 'stale-failure': 'error' } }
  await expect(runTest({ warmUp: 3_000 }, options)).rejects.toThrow('still fails')
  await runTest({ warmUp: 3_000, isFixed: true }, options)
  await expect(runTest({ isFixed: true, write: 'set' }, options)).rejects.toThrow('[stale-failure:')
  expect(listFiles()).toHaveLength(1)
  expect(readFileSync(replay, 'utf8')).toBe(text)
})

it('a lost reply follows its request, or else the failure is stale', { tags: 'slow' }, async () => {
  const corpus = createFolder()
  const runTest = ({ pings = false, isFixed = false }, options = {}) =>
    simulated({ title: 'pay', corpus, network: { loss: percent(5) }, ...options }, async (sim) => {
      let payments = 0
      sim.node('ledger', (node) =>
        node.onMessage(({ type }) => {
          if (type === 'pay') payments = isFixed ? 1 : payments + 1
          return 'ok'
        }),
      )
      const call = (type) => sim.call('ledger', { type }, ms(500)).catch(() => null)
      if (pings) await call('ping')
      while (!(await call('pay')));
      expect(payments).toBe(1)
    })
  await catchFailure(runTest({}))
  const name = readdirSync(corpus, { recursive: true }).find((each) => each.endsWith('.json'))
  const replay = join(corpus, name)
  const options = { replay, seeds: 1, diagnostics: { 'stale-failure': 'error' } }
  await expect(runTest({ pings: true }, options)).rejects.toThrow('still fails')
  await runTest({ pings: true, isFixed: true }, options)

  // The form of 0.10.0, without the original plan, which might fail by chance.
  const { original: _, ...saved } = JSON.parse(readFileSync(replay, 'utf8'))
  writeFileSync(replay, JSON.stringify(saved).replace('test reply to pay', 'test reply'))
  await expect(runTest({}, options)).rejects.toThrow('still fails')
  await runTest({ isFixed: true }, options)
  await expect(runTest({ pings: true }, options)).rejects.toThrow("now hits the reply to 'ping'")
})
