// Wherever a run that serializes every value fails, no mode may pass.

import { readFileSync } from 'node:fs'
import * as fc from 'fast-check'
import { Simulation, simulate, UsageError } from 'lightcone'
import { describe, expect, test } from 'vitest'
import { verify } from '../../../src/search/verify/verify.ts'
import { cases } from '../../cases.ts'
import { createScenario, nodeKinds, shapes } from './mistaken-scenario.ts'
import { harmlessSharing, mistakes, undetectedMistakes } from './mistakes.ts'

const runModes = {
  plain: (model, seed) => simulate(model, { seed }),
  checked: (model, seed) => simulate(model, { seed, messages: 'checked' }),
  immutable: (model, seed) => simulate(model, { seed, states: 'immutable' }),
  recorded: (model, seed) => new Simulation(model, { seed, record: true }).run(),
}

const smallest = { nodes: 3, writes: 3, latencyMax: 2_000, duplication: 0, persist: 0, seed: 1 }

function getOutcome(execute): string {
  try {
    return execute().verdict
  } catch (error) {
    if (!(error instanceof UsageError)) throw error
    expect(error.message).toMatch(/share no memory|to be synchronous|that the node owns|mutate/)
    return 'refused'
  }
}

const runOracle = (mistake, kind, shape) =>
  simulate(createScenario(mistake, kind, shape, true), { seed: shape.seed, messages: 'trusted' })

const shapeRuns = { numRuns: cases(25, 2), examples: [[smallest]] }

describe.for(Object.keys(nodeKinds))('%s', { tags: 'slow' }, (kind) => {
  test.for(Object.entries(mistakes))('no mode passes if %s', async ([, mistake]) => {
    const { isFalseAlarm, isInvisibleToOracle } = mistake()
    const property = fc.property(shapes, (shape) => {
      if (!isInvisibleToOracle)
        expect(runOracle(mistake, kind, shape).verdict).toBe(isFalseAlarm ? 'passed' : 'violated')
      for (const [name, run] of Object.entries(runModes)) {
        const outcome = getOutcome(() => run(createScenario(mistake, kind, shape), shape.seed))
        expect(['violated', 'refused'], name).toContain(outcome)
      }
    })
    await fc.assert(property, shapeRuns)
    const outcome = getOutcome(() => verify(createScenario(mistake, kind, smallest)))
    expect(['violated', 'refused']).toContain(outcome)
  })

  test.for(Object.entries(harmlessSharing))('every run passes alike if %s', async ([, code]) => {
    const property = fc.property(shapes, (shape) => {
      const { verdict, hash } = runOracle(code, kind, shape)
      expect(verdict).toBe('passed')
      for (const [name, run] of Object.entries(runModes))
        expect(run(createScenario(code, kind, shape), shape.seed), name).toMatchObject({
          verdict,
          hash,
        })
    })
    await fc.assert(property, shapeRuns)
  })
})

test.for(Object.entries(undetectedMistakes))('the manual warns of %s', ([name, mistake]) => {
  expect(runOracle(mistake, 'handlers', smallest).verdict).toBe('violated')
  expect(simulate(createScenario(mistake, 'handlers', smallest), { seed: 1 }).verdict).toBe(
    'passed',
  )
  expect(readFileSync('docs/semantics.md', 'utf8')).toContain(name)
})
