// A planted bug is known to cause its failure, so a report without a departure has lost the cause.

import { resolve } from 'node:path'
import { explain, type Scenario, simulate } from 'lightcone'
import { expect, it } from 'vitest'
import { scenarioPaths } from '../../scenarios/scenario-paths.ts'

const seedsMax = 100

const paths = scenarioPaths.filter((path) => /\/(raft|paxos|two-phase-commit)\/bugs\//.test(path))

it.each(paths)('the report of %s prints a departure', { timeout: 600_000 }, async (path) => {
  const { default: scenario } = (await import(resolve(path))) as { default: Scenario }
  let run = simulate(scenario, { seed: 1 })
  for (let seed = 2; run.violations.length === 0 && seed <= seedsMax; seed++)
    run = simulate(scenario, { seed })
  const { overview } = explain(scenario, run.plan, run.violations[0]!.property)
  const marked = overview.steps.filter(({ departure }) => departure !== undefined)
  expect(marked[0]?.departure).toMatch(/^(a )?correct [\w -]+ would /)
  expect(overview.departures).toEqual([expect.stringMatching(/^◆ .* in steps? \d/)])
})
