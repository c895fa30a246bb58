// Tests each cell of the table of front ends and their runs in docs/combinations.md.

import { readFileSync } from 'node:fs'
import * as fc from 'fast-check'
import { simulated } from 'lightcone/inline'
import { describe, expect, it, onTestFinished } from 'vitest'
import { at, diskFault, ms, type Scenario } from '../../../src/engine.ts'
import { runTrials } from '../../../src/front-ends/learn/exercises/trials.ts'
import { check, plans } from '../../../src/front-ends/testing/fast-check.ts'
import { testSuite } from '../../../src/front-ends/testing/vitest.ts'
import { createRunner } from '../../../src/platform/runner/workers/mutate-worker.ts'
import { searchKinds } from '../../../src/search/runs/run-kinds.ts'
import { inlineProgram } from '../../real-code/programs/inline-programs.ts'
import { createProbe, probeFaults, type RunLog, runInTasks } from '../../search/probe-scenario.ts'

const operations = fc.array(fc.constant(1), { minLength: 1, maxLength: 2 })

/** Registers the tests that run a scenario's campaign. */
type FrontEnd = (scenario: Scenario, seeds: number, log: RunLog) => void

const inTest =
  (run: (...args: Parameters<FrontEnd>) => unknown): FrontEnd =>
  (...args) =>
    it('passes', async () => {
      await run(...args)
    })

const frontEnds: Record<string, FrontEnd> = {
  '`lightcone run`': inTest((scenario, seeds) =>
    runInTasks(scenario, seeds, { endsAtFailure: true }),
  ),
  '`lightcone run` with all seeds': inTest((scenario, seeds) => runInTasks(scenario, seeds)),
  '`toUphold`': inTest((scenario, seeds) =>
    expect({ ...scenario, seeds }).toUphold({ corpus: false }),
  ),
  '`toUphold` with all seeds': inTest((scenario, seeds) =>
    expect(scenario).toUphold({ seeds, corpus: false }),
  ),
  '`testSuite`': (scenario, seeds) => testSuite(scenario, { seeds, corpus: false }),
  '`check`': inTest((scenario, runs) => {
    const plan = plans(scenario, { operations: { client: operations } })
    check(scenario, { plan, runs, seed: 1, corpus: false })
  }),
  '`simulated`': inTest((_scenario, seeds, log) => {
    const writer = inlineProgram(`fs.mkdir('a', () => {})`)
    const faults = [...probeFaults, at(0, diskFault('writer', 'full'))]
    const options = { seeds, operations, faults, healAt: ms(50) }
    return simulated({ ...options, corpus: false, diagnostics: 'off' }, async (sim) => {
      log.add()
      sim.node('writer', writer)
      sim.node('server', (node) => node.onMessage(() => 1))
      await sim.call('server', { type: 'get' }, ms(20)).catch(() => undefined)
    })
  }),
  grader: inTest((scenario, seeds) => runTrials(scenario, { seeds }, { salt: null, effort: 0 })),
  '`mutate`': inTest(async (scenario, last) => {
    // The worker evaluates its code as a script, and takes over the console.
    const original = { console }
    Object.assign(globalThis, { probeScenario: scenario, console: Object.create(console) })
    onTestFinished(() => {
      Object.assign(globalThis, original)
      Reflect.deleteProperty(globalThis, 'probeScenario')
    })
    const runner = await createRunner({
      code: 'const scenarios = [globalThis.probeScenario]; export { scenarios }',
      mutants: 0,
    })
    runner.runBaseline({
      scenario: 0,
      seeds: { first: 1, last },
      addsGuidedRuns: true,
      vitals: new Int32Array(64),
    })
  }),
}

const [header, _rule, ...rows] = /^\| Front end \| Systematic.*?\n\n/ms
  .exec(readFileSync('docs/combinations.md', 'utf8'))![0]
  .trim()
  .split('\n')
  .map((line) => line.slice(2, -2).split(' | '))

it('the table has every front end and every search', () => {
  expect(rows.map(([name]) => name)).toEqual(Object.keys(frontEnds))
  expect(header!.slice(1).map((name) => name.toLowerCase())).toEqual([
    ...searchKinds,
    'turns',
    'with one seed',
  ])
})

describe.each(rows)('%s', { tags: 'slow' }, (name, ...cells) => {
  const listed = searchKinds.filter((_kind, index) => cells[index] === 'yes')
  const register = (isReal: boolean, seeds: number) => {
    const { scenario, log } = createProbe({ isReal, hasFullDisk: isReal, isContested: true })
    frontEnds[name]!(scenario, seeds, log)
    return log
  }

  describe('with real code', () => {
    const log = register(true, 31)
    it('has the listed searches', () => {
      expect(new Set(log.order)).toEqual(new Set(['seed', ...listed]))
    })
  })

  describe('with one seed', () => {
    const log = register(true, 1)
    it('keeps its searches if that is listed', () => {
      const kept = cells.at(-1) === 'no' ? [] : listed
      // One seed pays for no guided, rough or contested run.
      const kinds = kept.filter((kind) => !['guided', 'rough', 'contested'].includes(kind))
      expect(new Set(log.order)).toEqual(new Set(['seed', ...kinds]))
    })
  })

  describe('with more than two blocks of seeds', () => {
    const log = register(false, 40)
    it('has turns if they are listed', () => {
      const hasTurns = log.order.indexOf('guided') < log.order.lastIndexOf('seed')
      expect(hasTurns ? 'yes' : 'no').toBe(cells.at(-2))
    })
  })
})
