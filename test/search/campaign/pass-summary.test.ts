import { expect, test } from 'vitest'
import { mergeBatches } from '../../../src/search/campaign/batch.ts'
import { formatPass, needsSummary } from '../../../src/search/campaign/pass-summary.ts'
import { searchKinds, searchTraits } from '../../../src/search/runs/run-kinds.ts'

const batch = { ...mergeBatches(), seeds: 100, passed: 100 }

const callCoverage = {
  runs: 93,
  calls: ['api → db: insert', 'api → payments: charge'],
  singleFaults: 62,
  pairs: 30,
  skipped: { calls: [], singleFaults: 0, pairs: 2 },
  omittedFaults: 22,
  hasUntriedChanges: true,
  unusedKinds: ['error-reply', 'half-open'],
}

test('a summary says what ran, what was not tried and what is off, with the options', () => {
  const summary = formatPass({ ...batch, raceRuns: 111, callCoverage }, { seedOption: '--seeds' })
  expect(summary.split('\n')).toEqual([
    'Passed: 100 seeds; 62 faults and 30 pairs of faults at 2 calls; 111 runs with other orders of calls.',
    'Not tried: 22 faults at repeated calls; 2 pairs of faults and more orders of calls (raise --seeds).',
    'Off by default: error-reply and half-open (add to include in serviceFaults).',
  ])
})

test.for(searchKinds.filter((kind) => kind !== 'systematic'))(
  'it counts the %s runs that passed, without their label',
  (kind) => {
    const { runs, undecided } = searchTraits[kind].counters
    const summary = formatPass({ ...batch, [runs]: 9, [undecided]: 2 })
    expect(summary).toMatch(/^Passed: 100 seeds; 7 runs [\w ]+\.$/)
    expect(summary).not.toContain(`${kind} run`)
  },
)

test('it names the calls that only a fault revealed, and the faults that a test accepted', () => {
  const coverage = { ...callCoverage, omittedCalls: ['api → db: rollback'], acceptedFaults: 1 }
  expect(formatPass({ ...batch, callCoverage: coverage })).toMatch(
    /^Not checked: 1 fault that led to a known failure\.\nNot tried: .*1 call \[api → db: rollback\]/m,
  )
})

test('a test with only seeds and guided runs passes silently', () => {
  expect(needsSummary({ ...batch, guidedRuns: 32 })).toBe(false)
  expect(needsSummary({ ...batch, longRuns: 1 })).toBe(true)
  expect(needsSummary({ ...batch, callCoverage })).toBe(true)
})
