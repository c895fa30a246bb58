// The command line, with its threads, agrees with `simulate` and `verify` on generated scenarios.

import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { type Run, simulate, verify } from 'lightcone'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { exitCodes } from '../../../src/front-ends/cli/exit-codes.ts'
import { listSeeds, runCampaign } from '../../../src/search/campaign/campaign.ts'
import { BuiltCommand } from '../../front-ends/cli/built-command.ts'
import {
  buildScenario,
  filterFeatures,
  type Specification,
  type Version,
} from './generator/specification.ts'
import { drawCase, listCaseSeeds } from './random-cases.ts'
import { measureBounds } from './relations/model-checking.ts'
import { findFailingRun, getPropertyName } from './relations/seeds.ts'
import { scenarioCases } from './scenario-cases.ts'

/** More than the first block. */
const seeds = [...listSeeds(1, 20)]

const versions: Version[] = ['bug', 'fix']

const hasFault = ({ stats }: Run) => stats.dropped.loss > 0 || Object.keys(stats.faults).length > 0

describe('the command line', { tags: 'slow' }, () => {
  let command: BuiltCommand
  beforeAll(() => {
    command = new BuiltCommand()
    cpSync(join(import.meta.dirname, 'generator'), join(command.folder, 'generator'), {
      recursive: true,
    })
  })
  afterAll(() => command.remove())

  /** Runs a command on the bug and the fix, and returns the lines of each. */
  async function runCommand(args: string[], specification: Specification, overrides = {}) {
    for (const version of versions)
      command.write(
        `${version}.ts`,
        `import { buildScenario } from './generator/specification.ts'
        export default { ...buildScenario(${JSON.stringify(specification)}, '${version}'), ...${JSON.stringify(overrides)} }`,
      )
    const { code, out, err } = await command.run([
      ...args,
      'bug.ts',
      'fix.ts',
      '--json',
      '--jobs',
      '2',
    ])
    expect(code, err).toBeLessThanOrEqual(exitCodes.undecided)
    const lines = out
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line))
    return {
      code,
      listLines: (version: Version) => lines.filter(({ scenario }) => scenario === version),
    }
  }

  /** Compares `run` with a test on the bug and the fix, and returns the command's exit code. */
  async function compareRuns(specification: Specification) {
    const { code, listLines } = await runCommand(
      ['run', '--seeds', `${seeds.length}`, '--no-corpus'],
      specification,
    )
    for (const version of versions) {
      const hint = `${version} of ${JSON.stringify(specification)}`
      const scenario = buildScenario(specification, version)
      const { batch } = runCampaign(scenario, { seeds, firstGuidedRun: 1 })
      const summary = listLines(version).find(({ type }) => type === 'scenario')
      // A test is undecided if none of its runs, which include the searches, has a declared fault.
      const missesFaults =
        (scenario.faults.length > 0 || specification.faults.includes('rareLoss')) &&
        !seeds.some((seed) => hasFault(simulate(scenario, { seed })))
      const verdictOfPass = missesFaults ? expect.toBeOneOf(['passed', 'undecided']) : 'passed'
      expect(summary, hint).toMatchObject({
        seeds: batch.seeds,
        passed: batch.passed,
        verdict: batch.failed === 0 ? verdictOfPass : 'failed',
      })
      if (summary.verdict === 'undecided')
        for (const { level, message } of summary.diagnostics)
          if (level === 'error') expect(message, hint).toContain('injected any fault')
      // Threads finish the batch of a failing search, whereas a test stops within it.
      if (batch.failed === 0)
        expect(summary, hint).toMatchObject({ guidedRuns: batch.guidedRuns, hash: batch.hash })
      else expect(code, hint).toBe(exitCodes.violated)
      for (const { type, seed, hash, property } of listLines(version))
        if (type === 'failure' && seeds.includes(seed))
          expect([property, hash], hint).toEqual([
            getPropertyName(scenario),
            simulate(scenario, { seed }).hash,
          ])
    }
    return code
  }

  test.for(listCaseSeeds(30))('runs the scenario of seed %i as a test does', async (caseSeed) => {
    await compareRuns((await drawCase(scenarioCases, caseSeed)).value)
  })

  test('is undecided if no declared fault takes effect', async () => {
    const code = await compareRuns({
      protocol: 'archive',
      depth: 1,
      faults: ['conditionalCrash'],
      features: ['writeBack'],
    })
    expect(code).toBe(exitCodes.undecided)
  })

  test.for(listCaseSeeds(30))(
    'verifies the scenario of seed %i as a test does',
    async (caseSeed) => {
      const specification = filterFeatures(
        (await drawCase(scenarioCases, caseSeed)).value,
        ({ isUnverifiable }) => !isUnverifiable,
      )
      const bug = buildScenario(specification, 'bug')
      const bounds = measureBounds(
        specification,
        bug,
        findFailingRun(bug) ?? simulate(bug, { seed: 1 }),
      )
      const { listLines } = await runCommand(['verify'], specification, { verify: bounds })
      for (const version of versions) {
        const { verdict, states } = verify(buildScenario(specification, version), { bounds })
        expect(listLines(version), `${version} of ${JSON.stringify(specification)}`).toMatchObject([
          { verdict, ...(verdict === 'verified' && { states }) },
        ])
      }
    },
  )
})
