// The reports on the bugs of the sharded bank, from plans that are already shrunk.

import { readFileSync } from 'node:fs'
import { explanationText, simulate } from 'lightcone'
import { expect, it } from 'vitest'
import bank from '../../../../scenarios/sharded-bank/a-shard-joins-under-chaos.ts'
import { bugs } from '../../../../scenarios/sharded-bank/planted-bugs.ts'
import { explainWithinBudget } from '../../../../src/platform/runner/reports/budgeted-explanation.ts'
import { withParameters } from '../../../../src/simulator/simulation/scenario/parameters.ts'
import type { StoredPlan } from '../stored-failures.ts'
import { listTexts } from './accounts.ts'

const plans: (Omit<StoredPlan, 'scenario'> & { bug: string })[] = readFileSync(
  new URL('user-view/bank-plans.jsonl', import.meta.url),
  'utf8',
)
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line))

const faultySteps: Record<(typeof bugs)[number], RegExp> = {
  'install-twice': /applies {type: "install".*balances\.cat: 2 → 10/,
  'early-ack': /gwB gets commit .*sends .*ack to coord/,
  'prepare-twice': /applies {type: "commit".*balances\.cat: 18 → 22/,
  'no-recovery': /gwB gets result .*inDoubt: \["coord\.1\.1"\](?!.*sends)/,
  'ignore-locks': /applies {type: "release".*balances\.fay: 10 → undefined/,
}

/** The command line adds the lines that say how to replay. */
const linesMax = 290

it.each(bugs)('the report on %s is short, and prints the faulty step', { tags: 'slow' }, (bug) => {
  const { plan, property } = plans.find((each) => each.bug === bug)!
  const buggy = withParameters(bank, { bug })
  const explanation = explainWithinBudget(buggy, plan, property, { isShrunk: true })
  expect(listTexts(explanation, faultySteps[bug])).not.toEqual([])
  expect(listTexts(explanation, /appendEntries|requestVote|acceptSlot|heartbeat/)).toEqual([])
  expect(explanationText(explanation).split('\n').length).toBeLessThanOrEqual(linesMax)
  expect(simulate(bank, { plan }).violations.filter((it) => it.property === property)).toEqual([])
})
