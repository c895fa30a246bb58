// Reports on models of published bugs. The plans are stored, because guided runs change their numbers.

import { readFileSync } from 'node:fs'
import { withParameters } from 'lightcone'
import { expect, it } from 'vitest'
import epochs from '../../../bench/search-targets/tuned/epochs.js'
import members from '../../../bench/search-targets/tuned/members.js'
import { explanationText } from '../../../src/failures/explain/explanation-text.ts'
import { explainWithinBudget } from '../../../src/platform/runner/reports/budgeted-explanation.ts'
import { checkPrintedPlan } from '../../product/selfcheck/relations/printed-plan.ts'
import sync from './investigation/sync.ts'
import { unwrap } from './unwrap.ts'

const scenarios = {
  epochs: withParameters(epochs, { bug: 'epoch-before-history' }),
  members: withParameters(members, { bug: 'campaigns-before-applying' }),
  sync,
}

function explainStored(name: keyof typeof scenarios): string {
  const { plan, property } = readFileSync(
    new URL('investigation/plans.jsonl', import.meta.url),
    'utf8',
  )
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line))
    .find((failure) => failure.name === name)
  const report = explainWithinBudget(scenarios[name], plan, property, {})
  // This ignores the other property of `members`.
  expect([...checkPrintedPlan(scenarios[name], report)]).toEqual([])
  return unwrap(explanationText(report)).replace(/\n {4,}/g, ' ')
}

it('a write that a crash interrupts has a slice, and needs only crashes', { tags: 'slow' }, () => {
  const text = explainStored('epochs')
  expect(text).toMatch(
    /needs \d faults:( at [\d.]+\sms crash n\d for 1\sms[;.])+ It depends on the timing/,
  )
  expect(text).toContain('These steps suffice')
  expect(text).toMatch(/n2 has done written .*history \+ 1/)
  expect(text).toMatch(/n1 crashes .*loses the unfinished work written/)
})

it('a campaign during a backlog of work has a complete slice', {
  tags: 'slow',
  timeout: 600_000,
}, () => {
  const text = explainStored('members')
  expect(text).toMatch(/needs 1 fault: .* crash n2/)
  expect(text).toContain('These steps, with those that they count, suffice')
  expect(text).toMatch(/has done apply \(16 times, until .*\): applied: 0 → 16; at .* voters/)
})

it('editors that diverge are shown with what was lost, and what followed', { tags: 'slow' }, () => {
  const text = explainStored('sync')
  expect(text).toMatch(
    /e2 never gets changes .*\n(.*\n)*.* server gets join \{has: \{e2: 3.* from e2/,
  )
  expect(text).toContain('The property read e1 {doc.e1: 11}; e2 {doc.e1: 1}.')
  expect(text).not.toMatch(/keeps sending|repeat until|Not shown/)
})
