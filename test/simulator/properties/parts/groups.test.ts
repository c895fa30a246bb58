import { describe, expect, it } from 'vitest'
import {
  always,
  alwaysStep,
  defineNode,
  each,
  ms,
  type NodeSpec,
  type Property,
  part,
  parts,
  type Scenario,
  scenario,
  simulate,
  verify,
} from '../../../../src/engine.ts'
import { restrictToHost } from '../../../../src/simulator/properties/parts/part-properties.ts'
import {
  createMemoryProperty,
  filterByKind,
} from '../../../../src/simulator/properties/property.ts'

/** Takes a token at the time `at`, or never. */
const defineHolder = (kind: string) =>
  defineNode<{ tokens: number }, never, { at?: number }, 'take'>(kind, {
    initial: () => ({ tokens: 0 }),
    boot(_state, ctx) {
      if (ctx.options.at !== undefined) ctx.after(ctx.options.at, 'take')
    },
    timeout: { take: (state) => state.tokens++ },
  })
const client = defineHolder('client')
const server = defineHolder('server')

const passOptions = { options: (options: { at?: number }) => options }
const defineHost = (kind: string, nested: Parameters<typeof defineNode>[1]['parts'] & object) =>
  defineNode<object, never, { at?: number }>(kind, { initial: () => ({}), parts: nested })
const host = defineHost('host', [part('inner', client, passOptions)])
const deepHost = defineHost('deep host', [part('outer', host, passOptions)])
const keyedHost = defineHost('keyed host', [
  parts('outer', host, { ...passOptions, initial: ['a'] }),
])

const createScenario = (nodes: Record<string, NodeSpec>, ...holds: Property[]) =>
  scenario({ title: 'tokens', nodes, until: ms(50), holds, verify: { timeouts: 3 } })

const countTokens = (holders: readonly { tokens: number }[]) =>
  holders.reduce((sum, { tokens }) => sum + tokens, 0)

const noToken = always('no token', client, (clients) => countTokens(clients) === 0)
const tokensStay = alwaysStep(
  'tokens stay',
  client,
  ({ tokens }) => tokens,
  (before, after) => before === after,
)
const oneToken = createMemoryProperty('one token', [server.kind, client.kind], {
  memory: () => ({}),
  observer(nodes) {
    const holders = [...filterByKind(nodes, server), ...filterByKind(nodes, client)]
    return () => countTokens(holders.map(({ state }) => state)) <= 1
  },
})

const [first, second] = [{ at: ms(1) }, { at: ms(2) }]

describe.each<[string, (subject: Scenario) => boolean]>([
  ['simulate', (subject) => simulate(subject, { seed: 1 }).violations.length > 0],
  ['verify', (subject) => verify(subject).verdict === 'violated'],
])('%s', (_, fails) => {
  it.each([noToken, tokensStay])("checks '$name' two levels down", (property) => {
    for (const node of [deepHost, keyedHost]) {
      expect(fails(createScenario({ n1: client({}), n2: node(first) }, property))).toBe(true)
      expect(fails(createScenario({ n1: client({}), n2: node({}) }, property))).toBe(false)
    }
  })

  it.each([
    ['a standalone client', { n1: server({}), n2: host(first), n3: client(second) }],
    ['a server', { n1: server(second), n2: host(first) }],
    ['a server, two levels down', { n1: server(second), n2: deepHost(first) }],
    ['a server, in a named part', { n1: server(second), n2: keyedHost(first) }],
  ])('compares a nested client with the change of %s', (_, nodes) => {
    expect(fails(createScenario(nodes, oneToken))).toBe(true)
    expect(fails(createScenario({ ...nodes, n2: host({}) }, oneToken))).toBe(false)
  })

  it('checks the parts of a node whose own kind the property also reads', () => {
    const property = always(
      'no token',
      { hosts: host, clients: client },
      ({ clients }) => countTokens(clients) === 0,
    )
    expect(fails(createScenario({ n1: host(first) }, property))).toBe(true)
  })

  it('checks a restricted property only in its kind of host', () => {
    const other = defineHost('other host', [part('inner', client, passOptions)])
    const holds = restrictToHost(host, [noToken])
    const others = { n2: other(first), n3: client(first) }
    expect(fails(createScenario({ n1: host({}), ...others }, ...holds))).toBe(false)
    expect(fails(createScenario({ n1: deepHost(second), ...others }, ...holds))).toBe(true)
  })
})

it('a restricted property requires its kind of host', () => {
  const holds = restrictToHost(host, [noToken])
  expect(() => createScenario({ n1: client({}) }, ...holds)).toThrow("kind 'host'")
})

it('a scenario that is spread into another keeps checking its parts', () => {
  const copy = scenario({ ...createScenario({ n1: host(first) }, noToken) } as never)
  expect(simulate(copy, { seed: 1 }).violations).toMatchObject([{ message: 'false in inner' }])
})

it.each([
  [first, {}, ['no token']],
  [{}, first, ['no token']],
  [{}, {}, []],
])('properties of one name fail if either does: %j, %j', (ofServer, ofClient, expected) => {
  const namesake = always('no token', server, (servers) => countTokens(servers) === 0)
  const subject = createScenario({ n1: server(ofServer), n2: host(ofClient) }, noToken, namesake)
  const { violations } = simulate(subject, { seed: 1 })
  expect([subject.holds.length, violations.map(({ property }) => property)]).toEqual([1, expected])
})

it('an incremental predicate sees the parts of nodes that are listed after other nodes', () => {
  const property = always(
    'no token',
    client,
    each(({ tokens }) => tokens === 0),
  )
  const nodes = { n1: server({}), n2: server({}), n3: host({}), n4: host(first) }
  expect(simulate(createScenario(nodes, property), { seed: 1 }).violations).toHaveLength(1)
})
