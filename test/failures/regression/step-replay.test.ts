import {
  at,
  crash,
  crashes,
  ms,
  partition,
  partitions,
  percent,
  simulate,
  uniform,
} from 'lightcone'
import { describe, expect, it } from 'vitest'
import { createFailureRecord } from '../../../src/failures/recording/create-failure-record.ts'
import { RegressionSearch } from '../../../src/failures/regression/regression-search.ts'
import { createSavedSteps, StepReplay } from '../../../src/failures/regression/step-replay.ts'
import { parseFailure } from '../../../src/failures/replay/failure-record.ts'
import { formatFailureJson } from '../../../src/platform/corpus/failure-json.ts'
import {
  createFailover,
  createLease,
  createRounds,
  createScripted,
  findFailures,
  fixedPlan,
  pinLosses,
} from '../steps/scenarios.ts'
import { addScheduleAndSteps } from './complete-record.ts'

const rounds = createRounds()
const [{ plan }] = findFailures(rounds)
const source = { engine: '0.4.0', scenario: 'rounds' }
const failure = addScheduleAndSteps(rounds, createFailureRecord(rounds, plan, 'fits', source))
const check = (edit) =>
  new RegressionSearch(createRounds(edit), { failureCount: 50 }).check(failure)

describe('saved steps', () => {
  it.each([
    ['a message and a timer are renamed', { ping: 'probe', tick: 'beat' }],
    ['a timer is doubled', { period: ms(40) }],
    ['messages and draws are added', { hasGossip: true }],
    ['a reply takes a detour', { hasDetour: true }],
  ])('lead to a failing plan after %s', (_, edit) => {
    const edited = createRounds(edit)
    const run = new StepReplay(edited, plan, 'fits', failure.steps).findFailure()
    expect(simulate(edited, { plan: run.plan }).verdict).toBe('violated')
  })

  it.each([
    ['the last one is reached', { fix: 'limit' }, /last step, 'pong'/],
    ['it is reached under other names', { fix: 'limit', ping: 'probe', tick: 'beat' }, /last step/],
    [
      'one no longer causes its successor',
      { fix: 'no reply' },
      /^'ping'.* no longer leads to 'pong'/,
    ],
  ])('hold if %s', { tags: 'slow' }, (_, edit, reason) => {
    expect(check(edit)).toEqual({ status: 'handled', reason: expect.stringMatching(reason) })
  })

  it('are stale if the run ends before them', () => {
    expect(check({ period: ms(150) }).status).toBe('stale')
  })

  it('are not conclusive if a crash can no longer take its place among them', {
    tags: 'slow',
  }, () => {
    const lease = createLease()
    const [run] = findFailures(lease)
    const crash = run.plan.faults.findLast(({ at }) => at < run.endedAt)
    const steps = createSavedSteps(lease, run)
    const follow = (edit) => {
      const edited = { ...createLease({ isFixed: true, ...edit }), healAt: crash.at + ms(6) }
      const replay = new StepReplay(edited, { ...run.plan, faults: [crash] }, 'one holder', steps)
      return [replay.findFailure(), replay.progress.isConclusive]
    }
    expect(follow({})).toEqual([null, true])
    expect(follow({ start: crash.at })).toEqual([null, false])
  })

  it('hold no contents of messages or keys of timers', () => {
    expect(JSON.stringify(failure.steps)).not.toContain('secret')
  })

  it.each([{ taken: [['deliver', 'n1']] }, { losses: [null] }, { slice: [] }])(
    'are refused with %j',
    (damage) => {
      const text = formatFailureJson({ ...failure, steps: { ...failure.steps, ...damage } })
      expect(() => parseFailure(text, 'a.json')).toThrow('The "steps" in a.json are damaged')
    },
  )
})

describe('steering by saved steps', () => {
  const lossy = { network: { latency: uniform(ms(1), ms(2)), loss: percent(1) } }

  function follow(buggy, edited, change = {}) {
    const run = simulate(buggy, { plan: { ...fixedPlan, ...change } })
    const { property } = run.violations[0]
    const replay = new StepReplay(edited, run.plan, property, createSavedSteps(buggy, run))
    return { fails: replay.findFailure() !== null, ...replay.progress }
  }

  it('does not fail corrected code by losing the heartbeats that it now sends', () => {
    const fixed = createFailover({ isFixed: true }, lossy)
    expect(follow(createFailover({}, lossy), fixed).fails).toBe(false)
  })

  it('does not join a loss and a partition to a longer outage than the scenario allows', () => {
    const script = [5, 15, 25, 35, 45, 55].map((time) => [time, 'count'])
    const create = (longest) =>
      createScripted(
        script,
        {
          initial: { last: 0 },
          on: {
            count(state, { position }) {
              if (position > state.last + 4) state.error = 'four are missing'
              state.last = position
            },
          },
        },
        { faults: [partitions({ every: ms(200), lastFor: [ms(5), longest], nodes: ['s', 'c'] })] },
      )
    const faults = [at(ms(10), partition([['s'], ['c']], { lasts: ms(29) }))]
    const change = { faults, network: pinLosses('c', 's', 5) }
    expect(follow(create(ms(90)), create(ms(90)), change).fails).toBe(true)
    expect(follow(create(ms(90)), create(ms(30)), change).fails).toBe(false)
  })

  it('does not move crashes together to a longer outage than the scenario allows', () => {
    const create = (uptimeMin) =>
      createScripted(
        [],
        {
          initial: { boots: [] },
          persistent: ['boots'],
          boot(state, ctx) {
            const { boots } = state
            boots.push(ctx.now)
            if (boots[2] - boots[1] < uptimeMin) state.error = 'restarted too soon'
            ctx.after(ms(900), 'idle')
          },
          timeout: { idle() {} },
        },
        { faults: [crashes({ every: ms(100), downFor: [ms(20), ms(30)] })] },
      )
    const faults = [10, 200].map((time) => at(ms(time), crash('s', { lasts: ms(30) })))
    expect(follow(create(Infinity), create(Infinity), { faults }).fails).toBe(true)
    expect(follow(create(Infinity), create(ms(31)), { faults }).fails).toBe(false)
  })

  it('is not conclusive if two steps have changed their order', () => {
    const create = (closeAt, isFixed = false) =>
      createScripted([], {
        boot(_state, ctx) {
          ctx.after(closeAt, 'close')
          ctx.after(ms(20), 'write')
          ctx.after(ms(40), 'check')
        },
        timeout: {
          close(state) {
            state.isClosed = true
          },
          write(state) {
            state.isLost = state.isClosed === true && !isFixed
          },
          check(state) {
            if (state.isLost) state.error = 'lost'
          },
        },
      })
    expect(follow(create(ms(10)), create(ms(10), true)).isConclusive).toBe(true)
    expect(follow(create(ms(10)), create(ms(30)))).toMatchObject({
      isConclusive: false,
      reason: expect.stringContaining('now precedes'),
    })
  })
})

it('a missing successor is not conclusive after a renaming, which may have been matched wrongly', () => {
  expect(check({ fix: 'no reply', tick: 'beat' }).status).toBe('stale')
})
