import { readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { expect, it } from 'vitest'
import { createSavedSteps, StepReplay } from '../../../src/failures/regression/step-replay.ts'
import { shrink } from '../../../src/failures/shrink/shrink.ts'
import { recordSteps } from '../../../src/failures/steps/record-steps.ts'
import { sliceSteps } from '../../../src/failures/steps/slice.ts'
import { SliceRun } from '../../../src/failures/steps/slice-run.ts'
import { toStepKey } from '../../../src/failures/steps/step.ts'
import { minimizeSteps } from '../../../src/failures/steps/step-minimizer.ts'
import { supportsSteps } from '../../../src/failures/trials/silence.ts'
import { restrictToProperty } from '../../../src/failures/trials/trial-runner.ts'
import type { Scenario } from '../../../src/simulator/simulation/scenario/scenario.ts'
import { selectVariant } from '../../../src/simulator/simulation/scenario/swarm.ts'
import { simulate } from '../../../src/simulator/simulation/simulate.ts'
import { writeTempFile } from '../../real-code/programs/inline-programs.ts'
import { scenarioPaths } from '../../scenarios/scenario-paths.ts'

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

it.each(paths)('the minimized failure of %s passes on the corrected code', async (path) => {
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
  const shrunk = shrink(scenario, run.plan, property, {
    stop: () => ++trials > trialsMax,
    stopSteering: () => true,
  })
  // Steering is the likeliest to lose the bug, so its plan is checked even if a report would not use it.
  const limits = { budget: 30_000, violation: shrunk.run.violations[0]!, stop: () => false }
  const { plan } = minimizeSteps(scenario, shrunk.plan, property, limits).shortest ?? shrunk
  const [buggy, fixed] = [scenario, corrected].map((each) =>
    restrictToProperty(selectVariant(each, plan), property),
  )
  expect(simulate(fixed, { plan }).violations).toEqual([])
  const recorded = supportsSteps(buggy) && recordSteps(buggy, plan)
  const slice = recorded && sliceSteps(buggy, recorded, { budget: 30_000 })
  if (!slice) return
  // A slice that omits nothing is the run of the plan, in which no further message is lost.
  if (slice.length < recorded.steps.length) {
    const runSlice = (code: Scenario) =>
      new SliceRun(code, plan, slice, {
        firesUnlisted: ({ key, delayMin, delayMax }) =>
          delayMin === delayMax && !slice.some((step) => toStepKey(step) === key),
        // The corrected code may start jobs that the slice does not list.
        completesAllWork: true,
      }).execute(recorded.run.endedAt)
    expect(runSlice(fixed), 'its slice').toBeUndefined()
    if (recorded.steps.some(({ kind }) => kind === 'work'))
      expect(runSlice(buggy)?.property, 'its slice with no job withheld').toBe(property)
  }
  const steps = createSavedSteps(buggy, recorded.run)
  const steered = steps && new StepReplay(fixed, plan, property, steps).findFailure()
  expect(steered?.violations, 'its saved steps').toBeUndefined()
})
