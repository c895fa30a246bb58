// Whole reports, as files in `explain/explanation-text`. After a change, run vitest with `-u`, and
// read the differences: each report must still show the cause of its failure.

import { constant, explanationText, ms } from 'lightcone'
import { describe, expect, it } from 'vitest'
import { cases } from '../cases.ts'
import { catchFailure, runOnce } from '../real-code/inline/run-once.ts'
import {
  explainUnchanged,
  inlineFailures,
  loadScenario,
  storedPlans,
} from './explain/stored-failures.ts'

async function expectReport(name: string, report: string) {
  // The source of a condition depends on how its module was compiled.
  const stable = report.replace(/(condition#\d+: when) .*/g, '$1 …')
  await expect(`${stable}\n`).toMatchFileSnapshot(`explain/explanation-text/${name}.txt`)
}

describe('the report is unchanged', { tags: 'slow' }, () => {
  // The plans are sorted from the cheapest.
  it.each(storedPlans.slice(0, cases(storedPlans.length, 8)))(
    'for $scenario',
    async ({ scenario, plan, property }) => {
      const explanation = explainUnchanged(await loadScenario(scenario), plan, property)
      await expectReport(scenario.replace(/\/(bugs\/)?/, '-'), explanationText(explanation))
    },
  )

  it.each(Object.entries(inlineFailures))('for real code: %s', async (name, { body, ...more }) => {
    const options = { network: { latency: constant(ms(1)) }, ...more }
    const { message } = await catchFailure(runOnce(body, options))
    await expectReport(`inline-${name}`, message.slice(0, message.indexOf('\n\nFound ')))
  })
})
