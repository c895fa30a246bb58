// The generator finds faults only among the features that it uses. So each part of the API is either
// seen in a generated scenario, or listed here with the reason why it is not.

import { readFileSync } from 'node:fs'
import { simulate } from 'lightcone'
import { expect, test } from 'vitest'
import { faultTraits } from '../../../src/simulator/faults/traits.ts'
import { parseSource, type SyntaxNode } from '../../tidy/syntax.ts'
import { assemble, listDefinitions } from './generator/draft.ts'
import { faultNames } from './generator/faults.ts'
import { type ProtocolName, protocols } from './generator/protocols.ts'
import {
  buildScenario,
  createDraft,
  featureNames,
  type Specification,
} from './generator/specification.ts'

const plain: Specification = { protocol: 'counter', depth: 1, faults: [], features: [] }

const specifications: Specification[] = [
  ...Object.keys(protocols).map((protocol) => ({ ...plain, protocol: protocol as ProtocolName })),
  ...faultNames.map((fault) => ({ ...plain, depth: 5, faults: [fault] })),
  ...featureNames.map((feature) => ({ ...plain, features: [feature] })),
]

const drafts = specifications.map((specification) => createDraft(specification, 'fix'))
const scenarioOptions = drafts.map((draft) => assemble(draft))
const properties = scenarioOptions.flatMap(({ holds = [], reaches = [] }) => [...holds, ...reaches])

const getName = (identifier: unknown) => String((identifier as SyntaxNode | undefined)?.name)

function parseSimulatorFile(path: string): readonly SyntaxNode[] {
  return parseSource(path, readFileSync(`src/simulator/${path}`, 'utf8')).nodes
}

/** Lists the fields of the interfaces in a file whose names match. */
function listFields(path: string, names: RegExp): string[] {
  return parseSimulatorFile(path)
    .filter(({ type, id }) => type === 'TSInterfaceDeclaration' && names.test(getName(id)))
    .flatMap(({ body }) => (body as SyntaxNode).body as SyntaxNode[])
    .map(({ key }) => getName(key))
}

/** Lists the values of `type` in `Property` and in its `Rule`. */
function listPropertyTypes(): string[] {
  const nodes = parseSimulatorFile('properties/property.ts')
  const fields = nodes.filter(
    ({ type, key }) => type === 'TSPropertySignature' && getName(key) === 'type',
  )
  return nodes
    .filter(
      ({ type, start }) =>
        type === 'Literal' && fields.some((it) => it.start < start && start < Number(it.end)),
    )
    .map(({ value }) => String(value))
}

function listFaultTypes(specification: Specification): string[] {
  const scenario = buildScenario(specification, 'fix')
  if (scenario.faults.length === 0) return []
  return [1, 2, 3, 4, 5, 6, 7, 8].flatMap((seed) => {
    const { plan, triggered = [] } = simulate(scenario, { seed })
    return [...plan.faults, ...triggered].map(({ fault }) => fault.type)
  })
}

const realCodeOnly = 'It acts only on programs and async nodes.'

test.each([
  {
    subject: 'option of a scenario',
    listAll: () => listFields('simulation/scenario/scenario.ts', /^ScenarioParts$/),
    listUsed: () => scenarioOptions.flatMap(Object.keys),
    reasons: {
      continuations: realCodeOnly,
      endCondition: 'It is internal.',
      prefixChecks: 'It is internal.',
      unboundedOutages: 'It allows more faults, and so may change a verdict.',
    },
  },
  {
    subject: 'option of a node',
    listAll: () => listFields('node/definition-fields.ts', /./),
    listUsed: () =>
      drafts.flatMap((draft) => Object.values(listDefinitions(draft))).flatMap(Object.keys),
    reasons: { parts: 'The features `part` and `keyedPart` pass it to a host, which is no role.' },
  },
  {
    subject: 'type of fault',
    listAll: () => Object.keys(faultTraits),
    listUsed: () => specifications.flatMap(listFaultTypes),
    reasons: {
      database: 'It needs a real server.',
      disconnect: 'The inline services get it, from `serviceFaults`.',
      runtime: realCodeOnly,
    },
  },
  {
    subject: 'type of property',
    listAll: listPropertyTypes,
    listUsed: () => properties.flatMap(({ type, rule }) => [type, rule?.type]),
    reasons: { progress: 'Only `nonBlocking` has it, which is for commit protocols.' },
  },
])('each $subject is generated, or has a reason', ({ listAll, listUsed, reasons }) => {
  const used = new Set(listUsed())
  const unused = new Set(listAll().filter((name) => !used.has(name)))
  expect([...unused].sort()).toEqual(Object.keys(reasons).sort())
})
