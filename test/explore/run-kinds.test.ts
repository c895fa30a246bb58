import { describe, expect, it } from 'vitest'
import { listCheckDiagnostics } from '../../src/explore/batch-diagnostics.ts'
import { listSeeds, runCampaign } from '../../src/explore/campaign.ts'
import { countRuns, searchKinds, searchTraits } from '../../src/explore/run-kinds.ts'
import { listKeys } from '../simulator/kernel/emitted-diagnostics.ts'
import { createProbe, getKind, runInTasks } from './probe-scenario.ts'

const seeds = 12

describe.each(searchKinds)('a %s run', (kind) => {
  const undecidedKey = `${kind === 'long' ? 'not-explored' : 'not-checked'}:${kind}-runs`

  function createSubject(...behaviours) {
    const { scenario, flawless } = createProbe({
      isReal: true,
      hasFullDisk: kind === 'short-write',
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
      const count = countRuns(batch, kind)
      expect(warnings[0]!.message).toContain(`${count} of ${count} ${kind} runs`)
    })
  })

  it('is repeated by --check-determinism', async () => {
    const run = (checkDeterminism: boolean) =>
      runInTasks(createSubject('nondeterminism'), seeds, { checkDeterminism })
    expect((await run(false)).runError).toBeNull()
    expect((await run(true)).runError).toMatchObject({
      type: 'difference',
      seed: searchTraits[kind].formatSeed(1),
    })
  })

  it('that shows an expected violation blames no other property, and says so', () => {
    const { batch } = runInTest(createSubject('flaw', 'bug'))
    expect(batch.failed).toBe(0)
    expect(batch.ignoredViolations).toEqual({ correct: countRuns(batch, kind) })
    expect(listKeys(listCheckDiagnostics(batch))).toEqual(['ignored-violation:correct'])
  })

  it('that shows an expected violation can still be undecided', () => {
    const { batch } = runInTest(createSubject('flaw', 'livelock'))
    expect(listKeys(listCheckDiagnostics(batch))).toEqual([undecidedKey])
  })
})

it('--check-determinism accepts deterministic runs of every kind', async () => {
  const scenario = {
    ...createProbe({ isReal: true, hasFullDisk: true }).scenario,
    drawOperations: () => [1],
  }
  const { batch, runError } = await runInTasks(scenario, seeds, { checkDeterminism: true })
  expect(runError).toBeNull()
  expect(searchKinds.filter((kind) => countRuns(batch, kind) === 0)).toEqual([])
})
