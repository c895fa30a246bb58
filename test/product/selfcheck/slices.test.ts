// Relation 8: corrected async code passes the shortened plan of a failed `sim.always`, and its slice.

import * as fc from 'fast-check'
import { lateMessages, ms, type Plan, partitions } from 'lightcone'
import { type Sim, simulated } from 'lightcone/inline'
import { expect, test } from 'vitest'
import { findDisallowedFault } from '../../../src/failures/regression/disallowed-fault.ts'
import { listShrunkPlans } from '../../../src/failures/shrink/shrink.ts'
import { recordSteps } from '../../../src/failures/steps/record-steps.ts'
import { sliceSteps } from '../../../src/failures/steps/slice.ts'
import { SliceRun } from '../../../src/failures/steps/slice-run.ts'
import { toStepKey } from '../../../src/failures/steps/step.ts'
import { restrictToProperty } from '../../../src/failures/trials/trial-runner.ts'
import { readCorpus } from '../../../src/platform/corpus/corpus.ts'
import { createCorpus } from '../../front-ends/testing/temporary-corpus.ts'
import { withScenario } from '../../real-code/inline/with-scenario.ts'
import { listCaseSeeds, requireNoAlarm } from './random-cases.ts'
import type { Alarm } from './relations/alarm.ts'
import { classProtocols } from './twins/class-protocols.ts'

type Protocol = keyof typeof classProtocols

const faults = [partitions({ every: ms(300), lastFor: [ms(50), ms(600)] }), lateMessages()]

/** Names what is wrong with a shortened plan and its slice. */
function checkSlice(
  protocol: Protocol,
  plan: Plan,
  original: Plan,
  needsSlice = false,
): Promise<string[]> {
  let hasBug = true
  const body = (sim: Sim) => classProtocols[protocol](sim, hasBug)
  return withScenario({ faults }, body, (inline) => {
    const scenario = restrictToProperty(inline.scenario, 'no-crash')
    if (plan.timers || findDisallowedFault(scenario, plan)) return ['the plan is impossible']
    inline.timerModels.learn(scenario, original)
    const recorded = recordSteps(scenario, plan)
    const slice = recorded && sliceSteps(scenario, recorded, { budget: 200_000, isPrinted: true })
    if (slice === null) return needsSlice ? ['it has no slice'] : []
    const fired = new Set(recorded.steps.map(toStepKey))
    // A fix may consist in a timer that fires sooner.
    const fails = () =>
      new SliceRun(scenario, plan, slice, {
        firesUnlisted: ({ key }) => hasBug === false && !fired.has(key),
      }).execute(recorded.run.endedAt)
    if (!fails()) return ['the slice passes with the bug']
    hasBug = false
    return fails() ? ['the slice fails the fix'] : []
  })
}

async function checkProtocol(protocol: Protocol, firstSeed: number) {
  const { corpus } = createCorpus()
  const run = (hasBug: boolean, seedCount: number) =>
    simulated(
      {
        title: 'slices',
        corpus,
        faults,
        save: hasBug,
        seeds: [firstSeed, firstSeed + seedCount - 1],
        diagnostics: 'off',
      },
      (sim) => classProtocols[protocol](sim, hasBug),
    ).then(
      () => undefined,
      (error: Error) => error.message,
    )
  const report = await run(true, 100)
  if (report === undefined) return { alarms: [] }
  const { plan, original = plan } = readCorpus(corpus).saved[0].failure
  const names = await checkSlice(protocol, plan, original)
  const reportOfFix = await run(false, 5)
  if (reportOfFix !== undefined) names.push('the fix fails')
  const alarms: Alarm[] = names.map((name) => ({ name, detail: [report, reportOfFix] }))
  return { report, plan, original, alarms }
}

const protocols = Object.keys(classProtocols) as Protocol[]
const slow = { tags: 'slow', timeout: 0 } as const

test('the fix of a lease passes its slice', slow, async () => {
  const { report, plan, alarms } = await checkProtocol('lease', 1)
  expect(plan).not.toHaveProperty('draws')
  expect(alarms).toEqual([])
  expect(report).toContain('suffice for the failure')
})

test('the fix of a backoff passes its slice, also of a plan that moves timers', slow, async () => {
  const { report, original, alarms } = await checkProtocol('backoff', 38)
  expect(alarms).toEqual([])
  expect(report).toContain('suffice for the failure')
  // The report takes another plan, which has fewer faults.
  const createBody = (hasBug: boolean) => (sim: Sim) => classProtocols.backoff(sim, hasBug)
  const plan = await withScenario({ faults }, createBody(true), (inline) => {
    const scenario = restrictToProperty(inline.scenario, 'no-crash')
    inline.timerModels.learn(scenario, original)
    const results = listShrunkPlans(scenario, original, 'no-crash', {})
    return results.find((result) => 'draws' in result.plan).plan
  })
  expect(await checkSlice('backoff', plan, original, true)).toEqual([])
  await simulated({ faults, plan, corpus: false, diagnostics: 'off' }, createBody(false))
})

test.for(listCaseSeeds(60))('the slice of seed %i raises no alarm', slow, (seed) =>
  requireNoAlarm(
    fc.tuple(fc.constantFrom(...protocols), fc.noShrink(fc.integer({ min: 1, max: 1_000_000 }))),
    seed,
    async (input) => (await checkProtocol(...input)).alarms,
  ),
)
