import { describe, expect, it } from 'vitest'
import { listCheckDiagnostics } from '../../../src/search/campaign/batch-diagnostics.ts'
import '../../../src/front-ends/testing/vitest.ts'
import { ms, noCrash, withParameters } from '../../../src/engine.ts'
import { check } from '../../../src/front-ends/testing/fast-check.ts'
import { listKeys } from '../../simulator/kernel/emitted-diagnostics.ts'
import { createProbe, getKind, runInTasks } from '../probe-scenario.ts'

const seeds = 12
const options = { corpus: false, budget: ms(1) } as const

/** Every seed shows the expected violation, and only runs of one kind have a bug. */
function createKnownFlaw(buggyKind?: string, flaw = 'flaw') {
  const { scenario, flawless, log } = createProbe({
    behave: (label) => ({ seed: [flaw], [`${buggyKind}`]: ['bug'] })[getKind(label)] ?? [],
  })
  return { scenario: { ...scenario, violates: [flaw === 'crash' ? noCrash : flawless] }, log }
}

describe.each([
  [
    'toUphold',
    (scenario, name?: string) =>
      expect(scenario).toUphold(...(name ? [name] : []), { ...options, seeds }),
  ],
  [
    'check',
    (scenario, assert?: string) =>
      check(scenario, { ...options, runs: seeds, seed: 1, ...(assert && { assert }) }),
  ],
])('beside violates, %s', (_name, test) => {
  it('makes systematic runs', { tags: 'slow' }, () => {
    expect(() => test(createKnownFlaw('systematic').scenario)).toThrow('correct')
  })

  it('names the searches that it leaves out', { tags: 'slow' }, () => {
    const { scenario, log } = createKnownFlaw()
    const diagnostics = { ...scenario.diagnostics, 'not-searched:violates': 'error' }
    expect(() => test({ ...scenario, diagnostics })).toThrow('guided and rough runs were left out')
    expect(log.order).toEqual(['systematic', 'race', 'seed'])
  })

  it.each(['flaw', 'crash'])(
    'has all searches for one property, despite a known %s',
    { tags: 'slow' },
    (flaw) => {
      const { scenario, log } = createKnownFlaw(undefined, flaw)
      test(scenario, 'correct')
      expect(log.order).toEqual(['systematic', 'race', 'seed', 'guided', 'rough'])
    },
  )
})

describe('lightcone run', () => {
  const listNotes = async (...args: Parameters<typeof runInTasks>) =>
    listKeys((await runInTasks(...args)).batch.diagnostics)

  it('makes systematic runs beside violates', async () => {
    const { batch } = await runInTasks(createKnownFlaw('systematic').scenario, seeds)
    expect(batch.failures).toMatchObject([{ seed: 'systematic 1', property: 'correct' }])
  })

  it('goes on with the systematic runs if each shows the expected violation', async () => {
    const { scenario, flawless } = createProbe({ behave: () => ['flaw'] })
    const { batch } = await runInTasks({ ...scenario, violates: [flawless] }, seeds)
    expect(batch.callCoverage!.singleFaults).toBeGreaterThan(0)
    expect(batch.callCoverage).toEqual((await runInTasks(scenario, seeds)).batch.callCoverage)
  })

  it('fails at a seed with both violations, and then calls none ignored', async () => {
    const { scenario, flawless } = createProbe({ behave: () => ['flaw', 'bug'] })
    const { batch } = await runInTasks({ ...scenario, violates: [flawless] }, seeds)
    expect(batch).toMatchObject({
      failed: seeds,
      ignoredViolations: { correct: 1 + batch.raceRuns! },
    })
    expect(listCheckDiagnostics(batch)).toEqual([])
  })

  it('notes the omissions that were not asked for', async () => {
    const copy = { ...createProbe().scenario, until: ms(200) }
    expect(await listNotes(createKnownFlaw().scenario, seeds)).toEqual(['not-searched:violates'])
    expect(await listNotes(copy, 1)).toEqual(['not-searched:one-seed'])
    expect(await listNotes(copy, seeds)).toEqual(['not-searched:scenario-copy'])
  })

  it('notes no omission that was asked for', async () => {
    const { scenario } = createKnownFlaw()
    const smooth = withParameters(createProbe().scenario, { rough: false })
    expect(await listNotes(scenario, seeds, { strategy: 'random' })).toEqual([])
    expect(await listNotes(smooth, seeds)).toEqual([])
  })

  it('has only the searches of serviceFaults() if all properties are under violates', async () => {
    const { scenario, log } = createKnownFlaw()
    expect(await listNotes({ ...scenario, holds: [] }, seeds)).toEqual([])
    expect(log.order).toEqual(['systematic', 'race', 'seed'])
  })
})

it('check names the short-write runs that it leaves out', { tags: 'slow' }, () => {
  const { scenario } = createProbe({ isReal: true, hasFullDisk: true })
  const strict = { ...scenario, diagnostics: { ...scenario.diagnostics, 'not-checked': 'error' } }
  expect(() => check(strict, { ...options, runs: seeds, seed: 1, assert: () => true })).toThrow(
    /short-write.* runs were left out/,
  )
})

it('toUphold runs a seed alone that a range names', () => {
  const { scenario, log } = createProbe()
  expect({ ...scenario, diagnostics: { 'not-searched': 'error' } }).toUphold({
    ...options,
    seeds: [7, 7],
  })
  expect([...log.labels]).toEqual(['7'])
})
