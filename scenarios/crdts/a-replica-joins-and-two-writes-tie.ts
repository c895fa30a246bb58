import {
  addNode,
  at,
  type Context,
  constant,
  crash,
  defineNode,
  later,
  ms,
  part,
  scenario,
  traceProperty,
} from 'lightcone'
import { crdtCluster, crdtSession, lwwRegister } from 'lightcone/crdts'
import { expectResults, reportResult, scheduleSteps } from '../scripting/expected-results.ts'

const crdt = crdtCluster({ servers: 2, data: lwwRegister, gossipEvery: ms(5) })

/** A write of the value, or a read that must return it. */
type Step = readonly [atMs: number, f: 'write' | 'read', value: string | null]

const scripts: Record<string, readonly Step[]> = {
  ann: [
    [10, 'read', null],
    [20, 'write', 'alone'],
    [700, 'write', 'at n1'],
    [800, 'read', 'at n1'],
  ],
  bob: [
    [600, 'read', 'alone'],
    [700, 'write', 'at n2'],
    [800, 'read', 'at n1'],
  ],
}

const session = part('session', crdtSession, {
  options: (options: { replica: string }) => options,
  answered(_state: object, response: { type: string; value?: unknown }, ctx: Context<never>) {
    if (response.type === 'value') reportResult(ctx, ctx.self, response.value)
  },
})

const user = defineNode<object, never, { replica: string }, 'step'>('user', {
  client: true,
  initial: () => ({}),
  parts: [session],
  boot: (_state, ctx) => scheduleSteps(ctx, 'step', scripts[ctx.self]!, ([atMs]) => atMs),
  timeout: {
    step(state, ctx, index) {
      const [, f, value] = scripts[ctx.self]![Number(index)]!
      session.ask(state, ctx, f === 'read' ? { type: f } : { type: 'update', update: { f, value } })
    },
  },
})

const expectedReads = Object.entries(scripts).flatMap(([subject, steps]) =>
  steps
    .filter(([, f]) => f === 'read')
    .map(([atMs, , value]) => ({ subject, value, due: [atMs, atMs + 2] as const })),
)

const historyMatchesTheScripts = traceProperty('the history matches the scripts', {
  memory: () => ({}),
  atEnd(_memory, { history }) {
    const steps = Object.values(scripts).flat()
    const expected = steps.map(([, f, value]) =>
      JSON.stringify(f === 'read' ? [{ f }, 'ok', value] : [{ f, value }, 'ok', null]),
    )
    const recorded = history.map(({ input, outcome, output }) =>
      JSON.stringify([input, outcome, output]),
    )
    return `${recorded.sort()}` === `${expected.sort()}` || `it has ${recorded.join(', ')}`
  },
  liveness: true,
})

export default scenario({
  title: 'A replica that joins learns an earlier write, and a tie goes to the first name',
  nodes: {
    n1: crdt.nodes.n1!,
    n2: later(crdt.nodes.n2!),
    ann: user({ replica: 'n1' }),
    bob: user({ replica: 'n2' }),
  },
  network: { latency: constant(ms(1)) },
  faults: [at(ms(100), addNode('n2')), at(ms(150), crash('n1', { lasts: ms(10) }))],
  healAt: ms(750),
  until: ms(900),
  seeds: 5,
  holds: [
    ...crdt.safety,
    ...crdt.liveness,
    ...expectResults(expectedReads),
    historyMatchesTheScripts,
  ],
})
