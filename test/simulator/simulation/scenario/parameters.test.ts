import { expect, it } from 'vitest'
import {
  always,
  cluster,
  defineNode,
  type Parameters,
  planOf,
  scenario,
  simulate,
  verify,
  withParameters,
} from '../../../../src/engine.ts'
import { prepareSearch } from '../../../../src/search/verify/requirements.ts'
import { pinParameters } from '../../../../src/simulator/simulation/scenario/parameters.ts'
import { listCopyWarnings } from '../../../../src/simulator/simulation/scenario/validate-scenario.ts'
import { listKeys } from '../../kernel/emitted-diagnostics.ts'

const node = defineNode('node', { initial: () => ({}) })
const varied = scenario({ servers: 3, name: 'n' }, ({ servers }) => ({
  title: 'Some servers',
  nodes: cluster(servers, node()),
  until: 1,
}))
const plain = scenario({ title: 'One server', nodes: { n1: node() }, until: 1 })

it('builds the scenario with default and with overridden values', () => {
  expect(Object.keys(varied.nodes)).toEqual(['n1', 'n2', 'n3'])
  const larger = withParameters(varied, { servers: 4 })
  expect(Object.keys(larger.nodes)).toHaveLength(4)
  expect(larger.variable!.parameters).toEqual({ servers: 4, name: 'n' })
})

it('keeps the overrides of a copy, and rebuilds the properties that it kept', () => {
  const property = (name) => always(name, node, () => true)
  const base = scenario({ servers: 3 }, ({ servers }) => ({
    title: 'Some servers',
    nodes: cluster(servers, node()),
    until: 1,
    holds: [property('kept'), property('removed'), ...(servers > 3 ? [property('large')] : [])],
  }))
  const own = property('own')
  const larger = withParameters({ ...base, until: 2, holds: [base.holds[0], own] }, { servers: 4 })
  expect(larger.until).toBe(2)
  expect(larger.holds.map(({ name }) => name)).toEqual(['kept', 'own', 'large'])
  expect(larger.holds).not.toContain(base.holds[0])
  expect(withParameters(larger, { servers: 5 }).holds).toContain(own)
})

it('warns that parameters do not reach the nodes of a copy', () => {
  const swarm = { servers: [2, 3] }
  const copy = { ...varied, nodes: { ...varied.nodes, client: node() } }
  expect([copy, { ...varied, swarm }].flatMap((it) => listCopyWarnings(it))).toEqual([])
  for (const variant of [{ ...copy, swarm }, pinParameters(copy, { servers: 2 })])
    expect(listKeys(listCopyWarnings(variant))).toEqual(['ignored-input:parameters'])
})

it.each<[typeof plain, Parameters, string]>([
  [varied, { server: 4 }, "got 'server'. Did you mean 'servers'?"],
  [
    varied,
    { servers: 'four' },
    'the parameter servers of the scenario \'Some servers\' to be a number, such as 3, got "four"',
  ],
  [plain, { servers: 4 }, "Expected the scenario 'One server' to declare parameters"],
])('rejects invalid parameters', (testScenario, parameters, message) => {
  expect(() => withParameters(testScenario, parameters)).toThrow(message)
})

it('refuses parameters without values', () => {
  const build = () => ({ title: 'x', nodes: { n1: node() }, until: 1 })
  expect(() => scenario({}, build)).toThrow(
    "scenario(parameters, define) with default values, such as { servers: 4, policy: 'random' }, got {}.",
  )
})

it('uses the swarm that the fixed values select', () => {
  const subject = scenario({ isBig: false, size: 1 }, ({ isBig }) => ({
    title: 'Sizes',
    nodes: { a: node() },
    until: 1,
    swarm: { size: isBig ? [4, 5] : [1, 2] },
  }))
  expect(withParameters(subject, { isBig: true }).swarm).toEqual({ size: [4, 5] })
})

const limits = scenario({ limit: 9, size: 1, extra: 0 }, ({ limit, size, extra }) => ({
  title: 'Limits',
  nodes: cluster(size, node()),
  until: 1,
  swarm: { limit: [8, 9], size: [extra + 1, extra + 2] },
  verify: { parameters: { limit: 4, size: 3 }, crashes: size + extra },
  holds: [always('few', node, (all) => all.length <= limit)],
}))

it('takes precedence over verify.parameters, and keeps the bounds that depend on the others', () => {
  expect(verify(limits).verdict).toBe('verified')
  expect(verify(withParameters(limits, { limit: 2 })).verdict).toBe('violated')
  expect(prepareSearch(withParameters(limits, { limit: 3 }), 1).bounds.crashes).toBe(3)
  const copy = { ...limits, verify: { parameters: { limit: 4, size: 3 } } }
  expect(verify(withParameters(copy, { limit: 2 })).verdict).toBe('violated')
})

it('gives the same scenario whether values are fixed at once or one after the other', () => {
  const { swarm, verify: bounds } = withParameters(withParameters(limits, { limit: 2 }), {
    extra: 5,
  })
  expect(swarm).toEqual({ size: [6, 7] })
  expect(bounds).toEqual({ parameters: { size: 3 }, crashes: 6 })
})

it('keeps a declared bound whose override is undefined', () => {
  expect(prepareSearch(limits, 1, { bounds: { crashes: undefined } }).bounds.crashes).toBe(3)
})

it('rebuilds a property that a copy has renamed', () => {
  const renamed = { ...limits, holds: [{ ...limits.holds[0], name: 'renamed' }] }
  const { violations } = verify(withParameters(renamed, { limit: 2 }))
  expect(violations).toMatchObject([{ property: 'renamed' }])
})

it('keeps an added property that differs from a declared one in more than its name', () => {
  const added = { ...limits.holds[0], name: 'added', rule: undefined }
  expect(withParameters({ ...limits, holds: [added] }, { limit: 2 }).holds[0]).toBe(added)
})

const optional = scenario({ hasCheck: true, size: 1 }, ({ hasCheck, size }) => ({
  title: 'An optional property',
  nodes: cluster(size, node()),
  until: 1,
  swarm: { hasCheck: [true] },
  holds: hasCheck || size > 1 ? [always('optional', node, () => false)] : [],
}))

it.each([withParameters, pinParameters])(
  'replays a plan from before %o fixed a value that omits a property',
  (fix) => {
    const { plan, hash } = simulate(optional, { seed: 1 })
    const replayed = simulate(fix(optional, { hasCheck: false }), { plan })
    expect(replayed).toMatchObject({ hash, violations: [{ property: 'optional' }] })
  },
)

it.each([{ size: [2] }, { hasCheck: [true] }])(
  'refuses to draw %o, which adds a property to the variant with a fixed value',
  (swarm) => {
    const fixed = withParameters(optional, { hasCheck: false })
    expect(() => planOf({ ...fixed, swarm }, 1)).toThrow('not with its defaults')
    expect(() => planOf({ ...fixed, guidedSwarm: swarm }, 'game 1')).toThrow(
      'not with its defaults',
    )
  },
)
