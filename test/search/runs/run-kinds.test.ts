import { describe, expect, it } from 'vitest'
import { formatRunTotals } from '../../../src/front-ends/cli/output/run-report.ts'
import { listCheckDiagnostics } from '../../../src/search/campaign/batch-diagnostics.ts'
import { listSeeds, runCampaign } from '../../../src/search/campaign/campaign.ts'
import { decideCampaign } from '../../../src/search/campaign/verdict.ts'
import {
  countEvents,
  countRuns,
  kindsBeforeSeeds,
  searchKinds,
  searchTraits,
} from '../../../src/search/runs/run-kinds.ts'
import { listKeys } from '../../simulator/kernel/emitted-diagnostics.ts'
import { createProbe, getKind, runInTasks } from '../probe-scenario.ts'

const seeds = 12
/** Rough runs that share their budget with contested runs need more. */
const seedsForAllKinds = 31

describe.each(searchKinds)('a %s run', (kind) => {
  const undecidedKey = `${kind === 'long' ? 'not-explored' : 'not-checked'}:${kind}-runs`

  function createSubject(...behaviours) {
    const { scenario, flawless } = createProbe({
      isReal: true,
      hasFullDisk: kind === 'short-write',
      isContested: kind === 'contested',
      behave: (label) => (getKind(label) === kind ? behaviours : []),
    })
    const violates = behaviours.includes('flaw') ? [flawless] : []
    return { ...scenario, violates, drawOperations: () => [1] }
  }

  const runInTest = (scenario) =>
    runCampaign(scenario, { seeds: listSeeds(1, seeds), firstGuidedRun: 1, isOfOneProperty: true })

  describe.each([
    ['a test', runInTest],
    ['lightcone run', (scenario) => runInTasks(scenario, seeds)],
  ])('of %s', (_name, run) => {
    it('fails under its label', async () => {
      const { batch } = await run(createSubject('bug'))
      expect(batch.failures[0]!.seed).toBe(searchTraits[kind].formatSeed(1))
    })

    it('is counted in a diagnostic if it is undecided', async () => {
      const { batch } = await run(createSubject('livelock'))
      const warnings = listCheckDiagnostics(batch)
      expect(batch).toMatchObject({ passed: seeds, failed: 0, undecided: 0 })
      expect(listKeys(warnings)).toEqual([undecidedKey])
      expect(decideCampaign(createSubject('livelock'), batch, { extent: 'sample' }).verdict).toBe(
        kind === 'long' ? 'passed' : 'undecided',
      )
      const count = countRuns(batch, kind)
      expect(warnings[0]!.message).toContain(`${count} of ${count} ${kind} runs`)
    })
  })

  it('is repeated by --check-determinism', { tags: 'slow' }, async () => {
    const run = (checkDeterminism: boolean) =>
      runInTasks(createSubject('nondeterminism'), seeds, { checkDeterminism })
    expect((await run(false)).runError).toBeNull()
    expect((await run(true)).runError).toMatchObject({
      type: 'difference',
      seed: searchTraits[kind].formatSeed(1),
    })
  })

  it('that shows an expected violation blames no other property, and says so', {
    tags: 'slow',
  }, () => {
    const { batch } = runInTest(createSubject('flaw', 'bug'))
    expect(batch.failed).toBe(0)
    expect(batch.ignoredViolations).toEqual({ correct: countRuns(batch, kind) })
    expect(listKeys(listCheckDiagnostics(batch))).toEqual(['ignored-violation:correct'])
  })

  it('that shows an expected violation can still be undecided', { tags: 'slow' }, () => {
    const { batch } = runInTest(createSubject('flaw', 'livelock'))
    expect(listKeys(listCheckDiagnostics(batch))).toEqual([undecidedKey])
  })
})

function createWithAllKinds() {
  const { scenario } = createProbe({ isReal: true, hasFullDisk: true, isContested: true })
  return { ...scenario, drawOperations: () => [1] }
}

it('--check-determinism accepts deterministic runs of every kind', { tags: 'slow' }, async () => {
  const options = { checkDeterminism: true }
  const { batch, runError } = await runInTasks(createWithAllKinds(), seedsForAllKinds, options)
  expect(runError).toBeNull()
  expect(searchKinds.filter((kind) => countRuns(batch, kind) === 0)).toEqual([])
})

it('the totals of lightcone run have the runs and the events of every kind', async () => {
  const outcome = await runInTasks(createWithAllKinds(), seedsForAllKinds)
  const { batch } = outcome
  const decided = { ...outcome, decision: decideCampaign(outcome.scenario, batch) }
  const totals = formatRunTotals({
    verbose: true,
    scenarios: [outcome],
    outcomes: [decided],
    saved: [],
  })
  for (const kind of searchKinds) expect(totals).toContain(`, ${countRuns(batch, kind)} ${kind}`)
  const events = searchKinds.reduce((sum, kind) => sum + countEvents(batch, kind), batch.events)
  expect(totals).toContain(`(${events.toLocaleString('en-US')} events)`)
})

it('the progress of lightcone run advances with the runs of every kind', {
  tags: 'slow',
}, async () => {
  const advances = new Map<string, number>()
  await runInTasks(createWithAllKinds(), seedsForAllKinds, {
    taskSize: 1,
    progress(increment, _file, { advance }) {
      for (const kind of searchKinds.filter((kind) => countRuns(increment, kind) > 0))
        advances.set(kind, (advances.get(kind) ?? 0) + advance)
    },
  })
  // Until a seed has run, there is nothing by which to estimate the whole.
  const laterKinds = searchKinds.filter((kind) => !kindsBeforeSeeds.includes(kind))
  expect(laterKinds.filter((kind) => !(advances.get(kind)! > 0))).toEqual([])
})
