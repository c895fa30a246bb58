import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { afterAll, describe, expect, it, onTestFinished } from 'vitest'
import '../../../../src/front-ends/testing/vitest.ts'
import forgetsItsVote from '../../../../scenarios/raft/bugs/forgets-its-vote.ts'
import leaderCrashes from '../../../../scenarios/raft/leader-crashes.ts'
import allVoteYes from '../../../../scenarios/two-phase-commit/all-vote-yes.ts'
import {
  type CheckOptions,
  check,
  faultSchedules,
  plans,
} from '../../../../src/front-ends/testing/fast-check.ts'
import { readCorpus, type SavedFailure } from '../../../../src/platform/corpus/corpus.ts'
import { parseToken } from '../../../../src/platform/corpus/token.ts'
import { electionSafety } from '../../../../src/protocols/raft/properties/properties.ts'
import { seconds } from '../../../../src/simulator/kernel/time.ts'
import { defineNode } from '../../../../src/simulator/node/define-node.ts'
import { mean } from '../../../../src/simulator/properties/distribution.ts'
import { noCrash } from '../../../../src/simulator/simulation/properties/property-checker.ts'
import { scenario } from '../../../../src/simulator/simulation/scenario/define-scenario.ts'
import { simulate } from '../../../../src/simulator/simulation/simulate.ts'
import type { Run } from '../../../../src/simulator/simulation/simulation.ts'
import { forgetfulVoters, oneLeaderATerm } from '../../../failures/shrink/forgetful-voters.ts'
import lock, { mutualExclusion, persistentLock } from '../lock-server.ts'
import { messageOf, withoutTokens } from '../vitest/message-of.ts'

const budget = seconds(60)
const usual = (scenario: typeof lock) =>
  plans(scenario, {
    faults: faultSchedules(['n1', 'n2', 'n3'], { until: scenario.healAt ?? scenario.until }),
  })

describe('check', () => {
  it('explains a failure with a minimal script', { tags: 'slow' }, async () => {
    const text = messageOf(() => check(lock, { seed: 1, runs: 100, budget }))
    await expect(withoutTokens(text)).toMatchFileSnapshot('lock-check.txt')
  })

  it('passes when every run does, and runs the requested number of plans', { tags: 'slow' }, () => {
    let runs = 0
    check(persistentLock, { runs: 7, assert: () => ++runs > 0 })
    expect(runs).toBe(7)
    check(persistentLock, { runs: 20, assert: mutualExclusion })
  })

  it('checks a single property or a function of each run, and resumes from a failing path', {
    tags: 'slow',
  }, () => {
    const byProperty = messageOf(() => check(lock, { seed: 1, budget, assert: mutualExclusion }))
    expect(byProperty).toMatch(/^✗ mutual exclusion is violated at c\d after /)
    const byRun = messageOf(() =>
      check(lock, { seed: 1, path: '0', assert: (run) => run.violations.length === 0 }),
    )
    expect(byRun).toMatch(
      /^✗ mutual exclusion is violated at c\d after [\s\S]*\n\nFound with seed 1\./,
    )
  })

  it('reports the message of the assertion along with the violation', { tags: 'slow' }, () => {
    const assert = (run: Run) => expect(run.violations, 'what is violated').toEqual([])
    const text = messageOf(() => check(lock, { seed: 1, assert }))
    expect(text).toMatch(
      /^✗ The assertion fails: what is violated: [\s\S]*\n\n✗ mutual exclusion is violated at c\d /,
    )
    const upholding = (run: Run) => expect(run).toUphold(mutualExclusion)
    expect(messageOf(() => check(lock, { seed: 1, assert: upholding }))).toMatch(
      /^✗ mutual exclusion is violated/,
    )
  })

  it('gives a minimal script and a replay command for an assertion that no property expresses', {
    tags: 'slow',
  }, () => {
    const assert = ({ stats }: Run) => {
      if ((stats.faults.crash ?? 0) > 2) throw new Error('too many crashes')
    }
    const text = messageOf(() =>
      check(persistentLock, { seed: 1, runs: 100, assert, file: 'lock' }),
    )
    expect(withoutTokens(text)).toMatch(
      /^✗ The assertion fails: too many crashes\n(?:[ !] .*\n)+\nInputs of this run:\n( {2}fault#\d: at [^\n]* crash server for [^\n]*\n){3}\nFound with seed 1\. .*\nReplay: …\nDebug: .*\nKeep: .*\nViewer: …$/,
    )
    expect(text.match(/^! +\d+\. .* server crashes/gm)).toHaveLength(3)
    const { plan, hash, failsAssertion } = parseToken(/lc1_\S+/.exec(text)![0])
    expect(failsAssertion).toBe(true)
    expect(simulate({ ...persistentLock, holds: [], reaches: [] }, { plan }).hash).toBe(hash)
  })

  it('fails where a run is undecided', { tags: 'slow' }, () => {
    expect(messageOf(() => check({ ...persistentLock, events: 9 }, { seed: 1 }))).toMatch(
      /^✗ The assertion fails: it returned false\./,
    )
  })

  it.each([
    ['async', async () => true, /to be synchronous/],
    ['async and throws', () => Promise.reject(new Error('late')), /to be synchronous/],
    ['a count', () => 0, /got 0\./],
    ['a message', () => 'two holders', /got 'two holders'/],
    ['null', () => null, /got null/],
    ['no function', 'mutual exlcusion', /Did you mean 'mutual exclusion'/],
    ['a distribution', mean('small', 'value', { below: 1 }), /cannot decide the distribution/],
  ])('refuses an assertion that is %s', (_kind, assert, message) => {
    expect(() => check(persistentLock, { assert: assert as never })).toThrow(message)
  })

  it('takes an expectation without braces', () => {
    check(persistentLock, { runs: 1, assert: (run) => expect(run.violations).toEqual([]) })
  })

  it('takes the number of runs from fc.configureGlobal', () => {
    let runs = 0
    check(persistentLock, { assert: () => ++runs > 0 })
    expect(runs).toBe(fc.readConfigureGlobal().numRuns)
  })

  it('notes that it makes fewer plans than the scenario has seeds, unless that was chosen', () => {
    const configured = fc.readConfigureGlobal()
    onTestFinished(() => fc.configureGlobal(configured))
    fc.resetConfigureGlobal()
    const nodes = { idle: defineNode('idle', { initial: () => ({}) })() }
    const diagnostics = { 'few-plans:runs': 'error', 'identical-runs': 'off' } as const
    const create = (seeds: number) =>
      scenario({ title: 'idle', nodes, holds: [noCrash], until: 1, seeds, diagnostics })
    expect(() => check(create(101))).toThrow('{ runs: 101 }')
    check(create(100))
    check(create(101), { runs: 100 })
    fc.configureGlobal({ numRuns: 5 })
    check(create(101))
  })

  it('runs until a failure if the number of runs is unlimited', { tags: 'slow' }, () => {
    const options = { assert: () => false, corpus: false, budget: 1 } as const
    expect(() => check(lock, { ...options, runs: Number.POSITIVE_INFINITY })).toThrow(/^✗/)
  })

  it('reports a counterexample that meets fc.pre', { tags: 'slow' }, () => {
    const assert = (run: Run) => {
      fc.pre(run.plan.faults.length >= 3)
      return run.violations.length === 0
    }
    const text = messageOf(() => check(lock, { assert, seed: 1, budget }))
    expect(parseToken(/lc1_\S+/.exec(text)![0]).plan.faults).toHaveLength(3)
  })

  it('refuses options that would make it run nothing, or that it does not have', () => {
    expect(() => check(lock, { runs: 0 })).toThrow(/runs.*1 or more/)
    expect(() => check(lock, { numRuns: 5 } as never)).toThrow("Did you mean 'runs'?")
  })

  it('fails if fc.pre rejects every plan', { tags: 'slow' }, () => {
    expect(() => check(persistentLock, { runs: 1, assert: () => fc.pre(false) })).toThrow(
      /too many pre-condition failures/,
    )
  })
})

it('names the scenario file that the test imports, or the one in the file option', {
  tags: 'slow',
}, () => {
  const scenarioOf = (options: CheckOptions) =>
    parseToken(/(lc1_[\w-]+)/.exec(messageOf(() => check(lock, { seed: 1, ...options })))![1]!)
      .scenario
  expect(scenarioOf({})).toBe('test/front-ends/testing/lock-server')
  expect(scenarioOf({ file: 'lock' })).toBe('lock')
})

describe('the corpus', () => {
  const corpus = mkdtempSync(join(tmpdir(), 'lightcone-corpus-'))
  afterAll(() => rmSync(corpus, { recursive: true }))

  it('saves a new failure on request, and is replayed before any plan', { tags: 'slow' }, () => {
    check(persistentLock, { runs: 1, corpus, file: 'lock' })
    const saving = messageOf(() => check(lock, { seed: 1, corpus, file: 'lock', save: true }))
    const [{ path }] = readCorpus(corpus).saved as [SavedFailure]
    expect(saving).toContain('Keep:   commit')
    expect(saving.split(path)).toHaveLength(2)
    const again = messageOf(() =>
      check(lock, { runs: 1, corpus, file: 'lock', assert: mutualExclusion }),
    )
    expect(again).toContain(`The saved failure ${path} still fails.`)
    check(persistentLock, { runs: 1, corpus, file: 'lock' })
  })

  it('fails a test whose own assertion holds, but not one where the scenario declares the failure', {
    tags: 'slow',
  }, () => {
    expect(() => check(lock, { runs: 1, corpus, file: 'lock', assert: () => true })).toThrow(
      'The saved failure',
    )
    check({ ...lock, holds: [], violates: lock.holds }, { runs: 1, corpus, file: 'lock' })
  })

  it('refuses to save a failure without a corpus', () => {
    expect(() => check(lock, { save: true, corpus: false })).toThrow(
      /^Expected a corpus to save failures in/,
    )
  })
})

it('passes if a scenario behaves as it declares', () => {
  check(allVoteYes, { seed: 1, runs: 20 })
  check(leaderCrashes, { seed: 1, runs: 5 })
})

describe('the default faults find', () => {
  it('voters that forget their vote when they crash', { tags: 'slow' }, () => {
    const text = messageOf(() =>
      check(forgetfulVoters, {
        seed: 1,
        runs: 300,
        plan: usual(forgetfulVoters),
        assert: oneLeaderATerm,
        budget: seconds(1),
      }),
    )
    expect(text).toMatch(/^✗ one leader a term is violated/)
  })

  it('that a Raft server which does not persist its vote elects two leaders (§5.2)', {
    tags: 'slow',
  }, () => {
    const plan = usual(forgetsItsVote)
    const text = messageOf(() =>
      check(forgetsItsVote, {
        seed: 14,
        runs: 300,
        plan,
        assert: electionSafety,
        budget: seconds(1),
      }),
    )
    expect(text).toMatch(/^✗ election safety is violated[\s\S]*: at \S+ \S+ crash n\d/)
    expect(text).toMatch(/Replay: .*lc1_/)
  })
})
