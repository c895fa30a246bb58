import {
  always,
  type Counterexample,
  eventually,
  eventuallyAlways,
  ms,
  planOf,
  Random,
  scenario,
  simulate,
  verify,
} from 'lightcone'
import { expect, it } from 'vitest'
import { cases } from '../../../cases.ts'
import { type EndlessModel, endlessNode, generateModel, goalMode } from './endless-models.ts'
import { type Edge, ReferenceGraph, type State } from './fair-runs-by-definition.ts'

const isAtGoal = ([first]: readonly { mode: number }[]) => first!.mode === goalMode
const properties = {
  recurs: eventually('recurs', endlessNode, isAtGoal),
  stays: eventuallyAlways('stays', endlessNode, isAtGoal),
  avoids: always('avoids', endlessNode, ([first]) => first!.mode !== 1),
}
type Name = keyof typeof properties

function createScenario({ tables, bounds }: EndlessModel, name: Name, until = ms(200)) {
  return scenario({
    title: 'An endless model',
    nodes: { n0: endlessNode({ table: tables[0] }), n1: endlessNode({ table: tables[1] }) },
    healAt: until / 2,
    until,
    verify: bounds,
    holds: [properties[name]],
  })
}

/** Whether a run with one of several latencies, and as many losses as the bounds allow, fails. */
function failsInRun(model: EndlessModel, name: Name, seed: number, until?: number): boolean {
  const subject = createScenario(model, name, until)
  const random = new Random(`${seed}`)
  const [from, to] = random.shuffle(['n0', 'n1']) as [string, string]
  const pins = model.bounds.drops > 0 ? [{ from, to, nth: random.int(1, 3), arrivals: [] }] : []
  const plan = { ...planOf(subject, seed), network: { latency: ms(1 + 2 * (seed % 3)), pins } }
  return simulate(subject, { plan }).violations.some(({ property }) => property === name)
}

it('verify passes nothing that a run fails, unless it names the assumption', {
  tags: 'slow',
}, () => {
  const seen = new Set<string>()
  for (let seed = 0; seed < cases(900); seed++)
    for (const name of ['recurs', 'stays', 'avoids'] as const) {
      const model = generateModel(seed)
      const { verdict, violations, assumptions = [] } = verify(createScenario(model, name))
      const isPostponed = violations[0]?.message.includes('postponing')
      if (verdict === 'violated' && !isPostponed) continue
      const fails = [seed, seed + 1, seed + 2].some(
        (run) => failsInRun(model, name, run) && failsInRun(model, name, run, ms(600)),
      )
      // In a run, stale messages end, so 'timer expiry' excludes no failure.
      const reasons = isPostponed
        ? ['postponement']
        : assumptions.filter((each) => each !== 'timer expiry')
      expect(fails && reasons.length === 0, `'${name}' of model ${seed}`).toBe(false)
      for (const each of fails ? reasons : []) seen.add(each)
      if (reasons.length === 0) seen.add(name)
    }
  expect([...seen].sort()).toEqual([
    'avoids',
    'postponement',
    'recurs',
    'redelivery',
    'stays',
    'strong fairness',
  ])
})

/** Follows a counterexample in the reference graph, and checks that its cycle is closed and fair. */
function isFairLasso(graph: ReferenceGraph, { steps, cycle }: Counterexample): boolean {
  let state = graph.initial
  let entry = state
  const edges: Edge[] = []
  for (const [index, { type, node, timer, message }] of steps.entries()) {
    if (type === 'begin') continue
    const action = `${type === 'drop' ? 'drop ' : ''}${node[1]} ${timer ?? message!.type}`
    const edge = graph.edges.get(state)!.find((each) => each.action === action)!
    state = edge.to
    if (index < (cycle ?? steps.length)) entry = state
    else edges.push(edge)
  }
  // A counterexample omits the deliveries that do nothing.
  const idle = [entry, ...edges.map(({ to }) => to)].flatMap((from) =>
    graph.edges.get(from)!.filter(({ to, added }) => to === from && added.length === 0),
  )
  return state === entry && graph.isFair(entry, [...edges, ...idle])
}

it('verify agrees with an independent search under weak and strong fairness', {
  tags: 'slow',
}, () => {
  const seen = new Set<string>()
  const missesGoal = ({ modes }: State) => modes[0] !== goalMode
  for (let seed = 0; seed < cases(900); seed++) {
    const model = generateModel(seed)
    const graph = new ReferenceGraph(model)
    for (const name of ['recurs', 'stays'] as const) {
      const { verdict, states, violations, assumptions = [] } = verify(createScenario(model, name))
      const fails = graph.hasFairRun((state) => name === 'stays' || missesGoal(state), missesGoal)
      const where = `'${name}' of model ${seed}`
      expect([verdict, states], where).toEqual([fails ? 'violated' : 'verified', graph.edges.size])
      for (const violation of violations) expect(isFairLasso(graph, violation), where).toBe(true)
      for (const each of [verdict, ...assumptions]) seen.add(each)
    }
  }
  expect([...seen].sort()).toEqual([
    'redelivery',
    'strong fairness',
    'timer expiry',
    'verified',
    'violated',
  ])
})
