import { readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { expect, it } from 'vitest'
import { shrink } from '../../src/explore/shrink/shrink.ts'
import { restrictToProperty } from '../../src/explore/shrink/trial-runner.ts'
import type { Scenario } from '../../src/simulator/simulation/scenario/scenario.ts'
import { simulate } from '../../src/simulator/simulation/simulate.ts'
import { writeTempFile } from '../runtime/inline-programs.ts'
import { scenarioPaths } from '../scenarios/scenario-paths.ts'

const seedsMax = 100
const trialsMax = 100

const bugOption = /\bbug: '[^']+',?/g
const readSource = (path: string) => readFileSync(path, 'utf8')
const load = async (path: string) =>
  ((await import(resolve(path))) as { default: Scenario }).default

/** The scenarios that plant a bug by an option, and can be loaded from another folder. */
const paths = scenarioPaths.filter(
  (path) =>
    path.includes('/bugs/') &&
    // Without the option, its quorums are refused.
    !path.endsWith('quorums/bugs/sizes-add-up-to-all.ts') &&
    readSource(path).match(bugOption) !== null &&
    !/from '\.|import\.meta/.test(readSource(path)),
)

it.each(paths)('the shrunk plan of %s passes on the corrected code', async (path) => {
  const scenario = await load(path)
  const corrected = await load(writeTempFile(readSource(path).replace(bugOption, ''), 'fixed.ts'))
  let run = simulate(scenario, { seed: 1 })
  for (let seed = 2; run.violations.length === 0 && seed <= seedsMax; seed++)
    run = simulate(scenario, { seed })
  if (run.violations.length === 0) {
    // No single run violates a bound on a statistic.
    expect(scenario.violates.map(({ type }) => type)).toContain('distribution')
    return
  }
  const { property } = run.violations[0]!
  let trials = 0
  const { plan } = shrink(scenario, run.plan, property, { stop: () => ++trials > trialsMax })
  expect(simulate(restrictToProperty(corrected, property), { plan }).violations).toEqual([])
})
