// Relations 1, 2, 4, 5 and 6 for inline tests with HTTP calls and fakes.

import * as fc from 'fast-check'
import type { Plan } from 'lightcone'
import { type SimulatedOptions, simulated } from 'lightcone/inline'
import { expect, test } from 'vitest'
import { readCorpus } from '../../../src/platform/corpus/corpus.ts'
import { createCorpus } from '../../front-ends/testing/temporary-corpus.ts'
import type { Version } from './generator/specification.ts'
import { listCaseSeeds, requireNoAlarm } from './random-cases.ts'
import type { Alarm } from './relations/alarm.ts'
import {
  buildInlineTest,
  failureMessage,
  type ServiceCase,
  serviceFeatures,
} from './services/inline-test.ts'
import { services } from './services/services.ts'

/** So few that it is the systematic runs that must find the bug. */
const seeds = 3

const serviceCases: fc.Arbitrary<ServiceCase> = fc.record({
  service: fc.constantFrom(...(Object.keys(services) as ServiceCase['service'][])),
  features: fc.subarray(serviceFeatures, { maxLength: 6 }),
  depth: fc.integer({ min: 1, max: 3 }),
})

/** @throws Any error but the failure of the test's own check. */
async function runTest(input: ServiceCase, version: Version, overrides: SimulatedOptions) {
  const { options, body, observed } = buildInlineTest(input, version)
  try {
    return { observed, result: await simulated({ ...options, corpus: false, ...overrides }, body) }
  } catch (error) {
    const { message } = error as Error
    if (!message.includes(failureMessage) || message.includes('Internal error')) throw error
    return { report: message }
  }
}

async function* checkRelations(input: ServiceCase): AsyncGenerator<Alarm> {
  const fails = async (version: Version, options: SimulatedOptions) =>
    (await runTest(input, version, { budget: 0, ...options })).report !== undefined
  const { corpus } = createCorpus()
  const { result, report: detail } = await runTest(input, 'bug', { seeds, corpus, save: true })
  if (result !== undefined) {
    const { callCoverage } = result
    if (!callCoverage?.skipped.singleFaults)
      yield { name: 'the bug passes, although the budget sufficed', detail: callCoverage }
    return
  }
  const [saved] = readCorpus(corpus).saved
  if (saved === undefined) {
    yield { name: 'a failure is not saved', detail }
    return
  }
  const { plan } = saved.failure
  if (!(await fails('bug', { plan }))) yield { name: 'the printed plan does not fail', detail }
  for (const index of plan.faults.keys()) {
    const { until: _until, ...smaller }: Plan = { ...plan, faults: plan.faults.toSpliced(index, 1) }
    if (await fails('bug', { plan: smaller }))
      yield { name: 'the plan fails without a printed fault', detail }
  }
  if (!(await fails('bug', { replay: saved.path })))
    yield { name: 'a saved failure passes the bug', detail }
  const { report } = await runTest(input, 'fix', { seeds, corpus, save: false })
  if (report !== undefined)
    yield { name: 'the fix fails, in its saved failure or a new run', detail: report }
  if (!input.features.includes('undo')) return
  // Without the saved failure, whose replay has the label of a systematic run but is not counted.
  const { result: pass, observed } = await runTest(input, 'fix', { seeds })
  if (observed?.hasSystematicUndo) {
    const { calls, skipped, omittedCalls = [] } = pass.callCoverage!
    if (![...calls, ...skipped.calls, ...omittedCalls].some((call) => call.endsWith('undo')))
      yield { name: 'a revealed call is neither failed nor counted', detail: pass.callCoverage }
  }
}

async function checkService(input: ServiceCase): Promise<Alarm[]> {
  const alarms: Alarm[] = []
  try {
    for await (const alarm of checkRelations(input)) alarms.push(alarm)
  } catch (error) {
    alarms.push({ name: 'simulated throws', detail: (error as Error).stack })
  }
  return alarms
}

test.for(Object.keys(services) as ServiceCase['service'][])(
  'the bug of %s fails without any feature',
  { tags: 'slow' },
  async (service) => {
    const { report } = await runTest({ service, depth: 1, features: [] }, 'bug', {
      seeds,
      budget: 0,
    })
    expect(report).toContain(failureMessage)
  },
)

test.for<[string, ServiceCase]>([
  ['a later write to one path', { service: 'documents', depth: 2, features: [] }],
  [
    'a reply that waits for the network card',
    { service: 'documents', depth: 1, features: ['networkCard', 'handling'] },
  ],
])('a callee is killed after %s', { tags: 'slow' }, async ([_title, input]) => {
  const { report } = await runTest(input, 'bug', { seeds, budget: 0 })
  expect(report).toContain(failureMessage)
})

test.for<ServiceCase>([
  { service: 'payments', depth: 2, features: ['fakeStore', 'networkCard', 'handling'] },
  { service: 'payments', depth: 1, features: ['fakeStore', 'undo'] },
  { service: 'orders', depth: 2, features: ['fakeStore', 'gateway'] },
])('$service on a fake raises no alarm', { tags: 'slow' }, async (input) => {
  expect(await checkService(input)).toEqual([])
})

test('a call that only a saved failure reveals raises no alarm', { tags: 'slow' }, async () => {
  const input: ServiceCase = { service: 'documents', depth: 2, features: ['httpRequest', 'undo'] }
  expect(await checkService(input)).toEqual([])
})

test.for(listCaseSeeds(20))(
  'the service of seed %i raises no alarm',
  { tags: 'slow', timeout: 0 },
  (seed) => requireNoAlarm(serviceCases, seed, checkService),
)
