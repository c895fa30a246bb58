import {
  always,
  at,
  defineNode,
  explain,
  explanationText,
  ms,
  part,
  scenario,
  simulate,
  upgrade,
} from 'lightcone'
import { expect, it } from 'vitest'
import { describeCause } from '../../../src/failures/explain/states-read.ts'

interface State {
  holds: boolean
  log: string
}

const client = defineNode('client', {
  initial: (): State => ({ holds: false, log: 'x'.repeat(500) }),
  boot(state, ctx) {
    state.holds = ctx.self === 'n20' || ctx.self === 'n40'
  },
})
const nodes = Object.fromEntries(Array.from({ length: 50 }, (_, index) => [`n${index}`, client()]))
const isExclusive = (all: readonly State[]) => all.filter(({ holds }) => holds).length < 2

function fail(predicate: (all: readonly State[]) => boolean | string) {
  const holds = [always('exclusive', client, predicate)]
  const world = scenario({ title: 'Two holders', nodes, until: ms(1), holds })
  const { plan, violations } = simulate(world, { seed: 1 })
  return { world, plan, lines: describeCause(world, plan, violations[0]!).split('\n') }
}

it('shows the fields that were read, preferring the nodes that differ from the rest', () => {
  const { lines } = fail(isExclusive)
  expect(lines).toHaveLength(8)
  expect(lines.slice(-3)).toEqual([
    '  n20  {holds: true, …}',
    '  n40  {holds: true, …}',
    '  … and 44 more nodes',
  ])
})

it('shows abbreviated whole states if the predicate rejects proxies', () => {
  const { lines } = fail((all) => isExclusive(structuredClone(all)))
  expect(lines[1]).toMatch(/^ {2}n0 +\{holds: false, log: "x{50,80}…x{50,80}"\}$/)
})

it("keeps a predicate's own message", () => {
  expect(fail((all) => isExclusive(all) || 'two holders').lines).toEqual(['two holders'])
})

it('an explanation shows the states instead of repeating the name', () => {
  const { world, plan } = fail(isExclusive)
  const explanation = explain(world, plan, 'exclusive')
  expect(explanation.violation.message).toBe('exclusive does not hold')
  expect(explanationText(explanation)).toContain('48 nodes {holds: false}; n20, n40 {holds: true}')
  expect(explanationText(explanation)).not.toContain('The predicate returned false')
  expect(explanationText(explanation, { full: true })).toContain('n40  {holds: true, …}')
  expect(explanationText(explanation)).not.toContain('does not hold')
})

it.each([
  [2, '2'],
  [null, 'null'],
  [{}, '{}'],
  [{ a: {} }, '{a: {}}'],
  [{ a: 1 }, '{a: 1}'],
])("the final state includes a user's own field named parts: %j", (parts, text) => {
  const upload = defineNode('upload', {
    initial: () => ({ parts: structuredClone(parts), done: false }),
    boot(state) {
      state.done = true
    },
  })
  const holds = [always('open', upload, ([state]) => !state.done)]
  const world = scenario({ title: 'Upload', nodes: { n1: upload() }, until: ms(1), holds })
  const explanation = explain(world, simulate(world, { seed: 1 }).plan, 'open')
  expect(explanationText(explanation, { full: true })).toContain(`{parts: ${text}, done: true}`)
})

it('names a nested protocol that an upgrade has added', () => {
  const log = part('log', defineNode('log', { initial: () => ({ term: 2 }) }))
  const oldServer = defineNode('server', { initial: () => ({}) })
  const newServer = defineNode('server', { parts: [log], initial: () => ({}) })
  const world = scenario({
    title: 'Upgrade',
    nodes: { n1: oldServer() },
    versions: { v2: newServer() },
    faults: [at(ms(1), upgrade('n1', 'v2', { lasts: ms(1) }))],
    until: ms(5),
    holds: [always('first term', oldServer, ([state]) => state?.parts?.log[''].state.term !== 2)],
  })
  const explanation = explain(world, simulate(world, { seed: 1 }).plan, 'first term')
  expect(explanationText(explanation)).toContain('The property read n1 {log.term: 2}')
})
