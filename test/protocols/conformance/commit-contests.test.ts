import { describe, expect, it } from 'vitest'
import {
  defineNode,
  ms,
  type NodeSpec,
  type Scenario,
  simulate,
  traceProperty,
  withParameters,
} from '../../../src/engine.ts'
import { atomicCommitSuite } from '../../../src/entries/conformance.ts'
import { coordinator, participant } from '../../../src/entries/two-phase-commit.ts'
import { check } from '../../../src/front-ends/testing/fast-check.ts'
import { testSuite } from '../../../src/front-ends/testing/vitest.ts'
import naive from '../../../templates/atomic-commit.ts'
import { listFaults, listRuns, listVerdicts, planPass, planWithout } from './contested-runs.ts'
import { createRecoverySuite } from './planted-commit.ts'

describe('a race of recovery', { tags: 'slow' }, () => {
  it('is found by check', () => {
    expect(() => check(createRecoverySuite(true), { seed: 1, runs: 100, corpus: false })).toThrow(
      'a search of slow links around a decision',
    )
  })

  it('passes the same run once it is corrected', () => {
    const failing = listRuns(createRecoverySuite(true), 1_000).filter((run) => run.violations[0])
    expect(failing).not.toEqual([])
    for (const { plan } of failing)
      expect(simulate(createRecoverySuite(false), { plan }).verdict).toBe('passed')
  })
})

describe('testSuite has a test for them', { tags: 'slow' }, () => {
  testSuite(createRecoverySuite(false), { seeds: 2, corpus: false })
})

it.each([1, 2, 3])('two-phase commit passes with %i participants', (size) => {
  const suite = atomicCommitSuite({ coordinator, participant }, { servers: [size] })
  expect(listVerdicts(suite, 5)).toEqual(['passed'])
})

it('a run is as long as a lossy one, and checks only safety', () => {
  const [contested, lossy] = ['contested', 'lossy'].map((faults) =>
    withParameters(naive, { faults }),
  )
  expect(contested).toMatchObject({ healAt: lossy.healAt, until: lossy.until })
  expect(contested.holds.map(({ name }) => name)).toEqual([
    'agreement',
    'commit only if all voted yes',
    'outcomes match the decisions',
  ])
  expect(listRuns(naive, 1)[0].plan.parameters.faults).toBe('contested')
})

it.each([
  ['commit only if all voted yes', { canPromise: () => true }],
  ['outcomes match the decisions', { apply() {} }],
])("a run makes the final check '%s'", (property, change) => {
  const suite = atomicCommitSuite({
    coordinator,
    participant: ({ resource }) => participant({ resource: { ...resource, ...change } }),
  })
  expect(listVerdicts(suite, 10)).toContain(property)
})

it('a run ends if the traffic keeps growing', { tags: 'slow' }, () => {
  const repeat = (_state, _message, ctx) => {
    for (const _copy of [1, 2]) ctx.send('coordinator', { type: 'begin' })
  }
  const echo = defineNode('echo', { initial: () => ({}), on: { begin: repeat } })
  const [run] = listRuns(atomicCommitSuite({ coordinator: echo, participant }), 1)
  expect(run).toMatchObject({ verdict: 'passed', events: 100_000 })
})

it('a run skips a final check that the user has added, which may expect progress', () => {
  const suite = createRecoverySuite(false)
  const added = traceProperty('added', { memory: () => ({}), atEnd: () => false })
  const copy = { ...suite, holds: [...suite.holds, added] }
  expect(listVerdicts(copy, 2)).toEqual(['passed'])
  expect(simulate(copy, { seed: 1 }).violations).toMatchObject([{ property: 'added' }])
})

describe('the faults', () => {
  it.each([
    [{}, ['duplication', 'latency', 'loss']],
    [{ loss: false }, ['duplication', 'latency']],
    [{ duplicates: false }, ['latency', 'loss']],
    [{ loss: false, duplicates: false }, ['latency']],
  ])('with tolerates %j change %j', (tolerates, expected) => {
    const faults = listFaults(createRecoverySuite(false, { tolerates }), 3)
    const changed = faults.flatMap(({ type, change }) =>
      type === 'degrade' ? Object.keys(change).filter((key) => change[key]) : type,
    )
    expect([...new Set(changed)].sort()).toEqual(expected)
  })

  it("delay the coordinator's messages by up to ten timeouts, and no more", () => {
    const sender = defineNode('sender', {
      initial: () => ({}),
      boot: (_state, ctx) => ctx.after(ms(1), 'send'),
      timeout: {
        send(_state, ctx) {
          for (let count = 0; count < 2_000; count++) ctx.send('n1', { type: 'ping' })
        },
      },
      on: { begin() {} },
    })
    const receiver = defineNode('receiver', {
      initial: () => ({ latest: 0 }),
      on: {
        ping(state, _message, ctx) {
          state.latest = ctx.now
        },
      },
    })
    const [run] = listRuns(atomicCommitSuite({ coordinator: sender, participant: receiver }), 1)
    expect(run.states.n1.latest).toBe(ms(1 + 10 * 300))
  })
})

describe('the number of runs', () => {
  const suite = createRecoverySuite(false)

  it('is added to the guided and rough runs', () => {
    const { guided, rough } = planWithout(suite)
    expect(planPass(suite)).toMatchObject({ guided, rough, contested: 1_000 })
  })

  it.each([
    ['quick', 1, 0],
    ['quick', 20, 40],
    ['quick', 100, 1_000],
    ['quick', 3_000, 2_000],
    // The command line budgets each block of 1,000 seeds by itself.
    ['full', 1_000, 666],
    ['full', 500, 333],
  ])('with the effort %s and %i seeds is %i', (effort, seeds, contested) => {
    expect(planPass(suite, { effort, seedCount: seeds })).toMatchObject({ contested })
  })

  it('is small for external nodes', () => {
    const spec: NodeSpec = coordinator()
    const definition = { ...spec.definition, isExternal: true }
    const external = atomicCommitSuite({
      coordinator: () => ({ ...spec, definition }),
      participant,
    })
    expect(planPass(external).contested).toBe(33)
  })

  it.each<[string, () => Scenario]>([
    ['delays: false', () => createRecoverySuite(false, { tolerates: { delays: false } })],
    ['a chosen profile', () => withParameters(suite, { faults: 'lossy' })],
    ['rough=false', () => withParameters(suite, { rough: false })],
  ])('is zero with %s', (_name, create) => {
    expect(planPass(create()).contested).toBe(0)
  })
})
