// A property that cannot fail gives false passes, so every exported one needs a test in which it
// fails. That is a planted bug or a scenario that violates it, a counterexample in this file, or a
// test that is listed in failing-properties/tested-elsewhere.ts.

import { readdirSync, readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import type { Property } from '../../src/engine.ts'
import type { PlantedBug } from '../../src/protocols/problems/planted-bug.ts'
import { entryPoints } from '../entries/entry-points.ts'
import { counterexamples } from './failing-properties/counterexamples.ts'
import { testedElsewhere } from './failing-properties/tested-elsewhere.ts'

const readSources = (folder: string) =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.ts'))
    .map((path) => readFileSync(`${folder}/${path}`, 'utf8'))
    .join('\n')

/** The functions that are declared to return a property. */
const factories = new Set(
  [
    ...readSources('src').matchAll(
      /export (?:function (\w+)|const (\w+) = )(?:<[^(]*>)?\((?:(?!\n\S).)*?\n?\): Property(?: \{| =>|\n)/gs,
    ),
  ].map(([, declared, assigned]) => declared ?? assigned),
)

/** The identifiers in the `violates` lists of shipped scenarios. */
const violatedInScenarios = new Set(
  [...readSources('scenarios').matchAll(/violates: \[([^\]]*)/g)].flatMap(
    ([, list]) => list!.match(/\w+/g) ?? [],
  ),
)

/** A property's name in reports; `undefined` for a factory that needs arguments. */
function getReportedName(value: Property | (() => Property)): string | undefined {
  if (typeof value !== 'function') return value.name
  try {
    return value().name
  } catch {
    return undefined
  }
}

/** The exported properties and their factories, each under the first name that exports it. */
const exported = new Map<unknown, { id: string; name: string | undefined; hasBug: boolean }>()
for (const file of entryPoints) {
  const module = Object.entries<Property>(await import(file))
  const violatedByBugs = module
    .filter(([id]) => id.endsWith('Bugs'))
    .flatMap(([, bugs]) => Object.values(bugs as object).map((bug: PlantedBug) => bug.violates))
  for (const [id, value] of module) {
    if (typeof value === 'function' ? !factories.has(id) : value?.monitor === undefined) continue
    const known = exported.get(value) ?? { id, name: getReportedName(value), hasBug: false }
    known.hasBug ||= violatedByBugs.includes(known.name!)
    exported.set(value, known)
  }
}
const properties = [...exported.values()]
const listed = Object.entries(testedElsewhere).flatMap(([file, ids]) =>
  ids.split(/\s+/).map((id) => [id, file] as const),
)

it('every exported property has a test in which it fails', () => {
  const covered = new Set([
    ...violatedInScenarios,
    ...Object.keys(counterexamples),
    ...listed.map(([id]) => id),
  ])
  expect(properties.length).toBeGreaterThan(150)
  expect(properties.filter(({ id, hasBug }) => !hasBug && !covered.has(id))).toEqual([])
})

it('the listed tests refer to their properties', () => {
  const outdated = listed.filter(([id, file]) => {
    const text = readFileSync(`test/${file}.test.ts`, 'utf8')
    const property = properties.find((each) => each.id === id)
    return property === undefined || !(text.includes(id) || text.includes(`'${property.name}'`))
  })
  expect(outdated).toEqual([])
})

it.each(Object.entries(counterexamples))('%s can fail', async (_id, isViolated) => {
  expect(await isViolated()).toBe(true)
})
