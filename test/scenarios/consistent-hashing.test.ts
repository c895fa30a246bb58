import { readdirSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { consistentHashingBugs, type Scenario, simulate } from '../../src/lightcone.ts'
import { isScenario } from '../../src/simulator/simulation/scenario/scenario.ts'
import { cases } from '../cases.ts'
import { correctTwin } from './correct-twin.ts'

const folder = new URL('../../scenarios/consistent-hashing/', import.meta.url)

async function load(file: string): Promise<Scenario> {
  const { default: loaded } = (await import(new URL(file, folder).href)) as { default: unknown }
  if (!isScenario(loaded)) throw new Error(`${file} exports no scenario`)
  return loaded
}

/**
 * Collects what the first seeds violate and reach. May stop early once everything expected has been
 * seen.
 */
function runSeeds(scenario: Scenario, seeds: number) {
  const undeclared: string[] = []
  const shown = new Map<string, number>()
  const reached = new Set<string>()
  const isEnough = (seed: number) =>
    seed >= cases(seeds) &&
    shown.size + reached.size === scenario.violates.length + scenario.reaches.length
  for (let seed = 0; seed < seeds && !isEnough(seed); seed++) {
    const { violations, properties } = simulate(scenario, { seed })
    for (const { property, message } of violations) {
      if (!scenario.violates.some(({ name }) => name === property))
        undeclared.push(`seed ${seed}: ${property}: ${message}`)
      else if (!shown.has(property)) shown.set(property, seed)
    }
    for (const { name, type, exercised } of properties)
      if (type === 'sometimes' && exercised > 0) reached.add(name)
  }
  return { undeclared, shown, reached }
}

const files = readdirSync(folder).filter((name) => name.endsWith('.ts'))

describe.each(files)('%s', (file) => {
  it('holds, violates and reaches what it declares', { tags: 'slow' }, async () => {
    const scenario = await load(file)
    const { undeclared, shown, reached } = runSeeds(scenario, 10)
    expect(undeclared).toEqual([])
    expect([...shown.keys()].sort()).toEqual(scenario.violates.map(({ name }) => name).sort())
    expect([...reached].sort()).toEqual(scenario.reaches.map(({ name }) => name).sort())
  })
})

describe.each(Object.entries(consistentHashingBugs))('bugs/%s', (bug, { violates }) => {
  it(`is caught by the property '${violates}' within 10 seeds, and by no other`, {
    tags: 'slow',
  }, async () => {
    const scenario = await load(`bugs/${bug}.ts`)
    expect(scenario.violates.map(({ name }) => name)).toEqual([violates])
    const { undeclared, shown } = runSeeds(scenario, 10)
    expect(undeclared).toEqual([])
    expect(shown.get(violates)).toBeLessThan(10)
  })

  it('has a correct twin that no seed catches', async () => {
    const scenario = await load(`bugs/${bug}.ts`)
    for (const { kind, options } of Object.values(scenario.nodes))
      if (kind === 'store-node') expect(options).toMatchObject({ bug })
    const twin = correctTwin(scenario)
    expect(runSeeds(twin, 15).undeclared).toEqual([])
  })
})
