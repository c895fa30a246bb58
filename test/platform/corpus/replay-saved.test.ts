import {
  always,
  cluster,
  crashes,
  defineNode,
  each,
  eventually,
  ms,
  pause,
  scenario,
  traceProperty,
} from 'lightcone'
import { describe, expect, it } from 'vitest'
import { createFailureRecord } from '../../../src/failures/recording/create-failure-record.ts'
import { shrink } from '../../../src/failures/shrink/shrink.ts'
import { hasExpectedOutcome } from '../../../src/platform/corpus/saved-outcome.ts'
import { compareChangedRun } from '../../../src/platform/runner/workers/what-if-worker.ts'
import { GuidedSearch } from '../../../src/search/guided/guided-search.ts'
import { planOf } from '../../../src/simulator/simulation/scenario/plan.ts'
import { forgetfulVoters, oneLeaderATerm } from '../../failures/shrink/forgetful-voters.ts'
import { replaySaved } from './replay-one.ts'

const { plan, property } = shrink(forgetfulVoters, planOf(forgetfulVoters, 11), 'one leader a term')
const names = { engine: '0.1.0', scenario: 'voters/forget' }
const failure = createFailureRecord(forgetfulVoters, plan, property, names)
const saved = { path: 'corpus/voters/forget/x.json', failure }
const held = { ...forgetfulVoters, holds: [oneLeaderATerm], violates: [] }

describe('a saved failure', () => {
  it('of an expected violation has the expected outcome while it fails', () => {
    const outcome = replaySaved(forgetfulVoters, saved)
    expect(outcome).toMatchObject({
      path: saved.path,
      property,
      outcome: 'reproduced',
      isExpected: true,
    })
    expect(hasExpectedOutcome(outcome)).toBe(true)
  })

  it('of a required property has the expected outcome once it passes', { tags: 'slow' }, () => {
    const failing = replaySaved(held, saved)
    expect(failing).toMatchObject({ outcome: 'reproduced', isExpected: false })
    expect(failing.message).toMatch(/lead in term/)
    expect(hasExpectedOutcome(failing)).toBe(false)
    const mended = { ...saved, failure: { ...failure, plan: { ...plan, faults: [] } } }
    const passing = replaySaved(held, mended)
    expect(passing).toMatchObject({ outcome: 'passes', message: null })
    expect(hasExpectedOutcome(passing)).toBe(true)
    expect(hasExpectedOutcome(replaySaved(forgetfulVoters, mended))).toBe(false)
  })

  it('fails while its shrunk or its original plan does, and says if only one of them does', {
    tags: 'slow',
  }, () => {
    const mended = { ...plan, faults: [] }
    const replayWith = (changes: Partial<typeof failure>) =>
      replaySaved(held, { ...saved, failure: { ...failure, ...changes } })
    expect(replayWith({ original: plan })).not.toHaveProperty('note')
    expect(replayWith({ plan: mended, original: mended }).outcome).toBe('passes')
    expect(replayWith({ plan: mended, original: plan })).toMatchObject({
      outcome: 'drifted',
      note: expect.stringContaining('the original plan still fails'),
    })
    expect(replayWith({ original: mended })).toMatchObject({
      outcome: 'reproduced',
      note: expect.stringContaining('Only its shrunk plan still fails'),
    })
    const unfit = { ...plan, nodes: ['removed'] }
    expect(replayWith({ plan: mended, original: unfit }).outcome).toBe('passes')
  })

  it('does not pass if its original plan violates another property now', { tags: 'slow' }, () => {
    const other = traceProperty('other', { memory: () => ({}), onSend: () => false })
    const replayWith = (changes) =>
      replaySaved(
        { ...held, holds: [oneLeaderATerm, other] },
        { ...saved, failure: { ...failure, plan: { ...plan, faults: [] }, ...changes } },
      )
    expect(replayWith({}).outcome).toBe('passes')
    expect(replayWith({ plan: planOf(held, 1) }).outcome).toBe('undecided')
    expect(replayWith({ original: { ...planOf(held, 11), faults: [] } })).toMatchObject({
      outcome: 'undecided',
      message: expect.stringContaining('another violation, other'),
    })
  })

  it('still fails if its shrunk plan throws, and its original has the violation', () => {
    const node = defineNode('node', {
      initial: () => ({}),
      boot: (_, ctx) => ctx.send('n2', { type: 'hello' }),
      on: { hello() {} },
    })
    const silent = traceProperty('silent', { memory: () => ({}), onSend: () => false })
    const pair = scenario({ title: 'Pair', nodes: cluster(2, node()), until: 9, holds: [silent] })
    const original = planOf(pair, 1)
    const record = {
      ...failure,
      property: 'silent',
      original,
      plan: { ...original, nodes: ['n1'] },
    }
    expect(replaySaved(pair, { ...saved, failure: record }).outcome).toBe('drifted')
  })

  it('is unfit, and never expected, if its nodes no longer exist', () => {
    const strangers = { ...saved, failure: { ...failure, plan: { ...plan, nodes: ['x1'] } } }
    expect(replaySaved(held, strangers)).toMatchObject({
      outcome: 'unfit',
      message: expect.stringContaining("got 'x1'"),
    })
    expect(hasExpectedOutcome(replaySaved(forgetfulVoters, strangers))).toBe(false)
  })
})

describe('a saved failure of a guided run', () => {
  /** `recover` runs when a node restarts between its write and its flush. */
  function createScenario(recover) {
    const node = defineNode('node', {
      initial: () => ({ isFresh: false, isLost: false, isDoubled: false }),
      persistent: ['isFresh'],
      boot: (state, ctx) => (state.isFresh ? recover(state, ctx) : ctx.after(ms(20), 'write')),
      timeout: {
        write(state, ctx) {
          state.isFresh = true
          ctx.after(10, 'flush')
        },
        flush: (state) => Object.assign(state, { isFresh: false }),
        spin: (_, ctx) => ctx.after(1, 'spin'),
        lose: (state) => Object.assign(state, { isLost: true }),
        double: (state) => Object.assign(state, { isDoubled: true }),
      },
    })
    return scenario({
      title: 'Writes',
      nodes: cluster(3, node()),
      faults: [crashes({ every: ms(40), downFor: [ms(1), ms(5)] })],
      healAt: ms(60),
      until: ms(100),
      holds: [
        always(
          'kept',
          node,
          each(({ isLost }) => !isLost),
        ),
        always(
          'single',
          node,
          each(({ isDoubled }) => !isDoubled),
        ),
        eventually(
          'flushed',
          node,
          each(({ isFresh }) => !isFresh),
          { within: ms(30) },
        ),
      ],
    })
  }
  const recoverBy = (timer) => createScenario((_, ctx) => ctx.after(ms(1), timer))
  function findFailure(subject) {
    const search = new GuidedSearch(subject)
    for (let number = 1; number < 200; number++) {
      const run = search.run(number).failingRun
      if (run) return createFailureRecord(subject, run.plan, run.violations[0]!.property, names)
    }
    throw new Error('Expected a guided run to fail, got none.')
  }
  const losing = createScenario((state) => Object.assign(state, { isLost: true }))
  const record = findFailure(losing)
  const replayOn = (subject, failure = record) => replaySaved(subject, { ...saved, failure })

  it('is reproduced, and passes once the bug is fixed', () => {
    expect(record.plan.until).toBeLessThan(losing.until - ms(1))
    expect(replayOn(losing).outcome).toBe('reproduced')
    expect(replayOn(recoverBy('flush')).outcome).toBe('passes')
  })

  it('still fails if the violation comes later, also as the original of a shrunk plan', () => {
    expect(replayOn(recoverBy('lose')).outcome).toBe('drifted')
    const shrunk = { ...record, plan: { ...record.plan, faults: [] }, original: record.plan }
    expect(replayOn(recoverBy('lose'), shrunk).outcome).toBe('drifted')
  })

  it('does not pass if it violates another invariant, at the same time or later', () => {
    const doubling = createScenario((state) => Object.assign(state, { isDoubled: true }))
    for (const subject of [doubling, recoverBy('double')])
      expect(replayOn(subject)).toMatchObject({
        outcome: 'undecided',
        message: expect.stringContaining('another violation, single'),
      })
  })

  it('still fails if an injected fault only postpones the violation', () => {
    const subject = recoverBy('lose')
    const failure = findFailure(subject)
    const at = failure.plan.until - 100
    const inject = ['n1', 'n2', 'n3'].map((node) => ({ at, fault: pause(node, { lasts: ms(2) }) }))
    const task = { file: { name: 'writes' }, failure, change: { without: [], inject } }
    const { violations } = compareChangedRun(subject, task).run
    expect(violations.map(({ at }) => at > failure.plan.until)).toEqual([true])
  })

  it('is undecided if the run ends in a livelock', () => {
    expect(replayOn({ ...recoverBy('spin'), events: 2000 }).outcome).toBe('undecided')
  })

  it('is not checked for liveness, which its faults may prevent', () => {
    expect(replayOn(createScenario(() => {})).outcome).toBe('passes')
  })

  it('is not extended once it is shrunk', () => {
    const shrunk = { ...record, plan: { ...record.plan, nodes: ['n1', 'n2', 'n3'] } }
    for (const timer of ['lose', 'double'])
      expect(replayOn(recoverBy(timer), shrunk).outcome).toBe('passes')
  })

  it('of liveness runs to the end, and so can pass', () => {
    const slow = createScenario((_, ctx) => ctx.after(ms(72), 'flush'))
    const missed = findFailure(slow)
    expect(missed).toMatchObject({ property: 'flushed', plan: { until: expect.any(Number) } })
    expect(replayOn(slow, missed).outcome).toBe('reproduced')
    expect(replayOn(recoverBy('flush'), missed).outcome).toBe('passes')
  })
})

describe('a saved failure whose code has a refused mistake', () => {
  /** n1 sends its log, and appends to it later without sending it again. */
  const createScenario = (copy, predicate = ([a, b]) => a.log.length === b.log.length) => {
    const replica = defineNode('replica', {
      initial: () => ({ log: [] }),
      boot(state, ctx) {
        if (ctx.self !== 'n1') return
        ctx.send('n2', { type: 'log', log: copy(state.log) })
        ctx.after(500_000, 'append')
      },
      timeout: { append: (state) => state.log.push(1) },
      on: {
        log(state, { log }) {
          state.log = log
        },
      },
    })
    const holds = [always('same length', replica, predicate)]
    return scenario({ title: 'Logs', nodes: cluster(2, replica()), until: 1_000_000, holds })
  }
  const copying = createScenario(structuredClone)
  const record = createFailureRecord(copying, planOf(copying, 1), 'same length', names)
  const replayOn = (subject, changes) =>
    replaySaved(subject, { ...saved, failure: { ...record, ...changes } })

  it('is undecided if shared memory hides it, also after another has been replayed', () => {
    const sharing = createScenario((log) => log)
    const shortPlan = { ...record.plan, until: 1000 }
    expect(replayOn(sharing, { plan: shortPlan }).outcome).toBe('passes')
    for (const changes of [{}, { plan: shortPlan, original: record.plan }])
      expect(replayOn(sharing, changes)).toMatchObject({
        outcome: 'undecided',
        message: expect.stringContaining('share no memory'),
      })
  })

  it('is undecided if its predicate throws', () => {
    expect(replayOn(createScenario(structuredClone, ([a]) => a.typo.length)).outcome).toBe(
      'undecided',
    )
    const pins = [{ from: 'n1', to: 'renamed', nth: 1, arrivals: [] }]
    expect(replayOn(copying, { plan: { ...record.plan, pins } }).outcome).toBe('unfit')
  })
})
