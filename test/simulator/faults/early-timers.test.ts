import {
  always,
  at,
  defineNode,
  type Fault,
  type FaultGenerator,
  faultTrigger,
  ms,
  type Plan,
  planOf,
  races,
  Simulation,
  scenario,
  serviceFaults,
  simulate,
} from 'lightcone'
import { runtimeFault } from 'lightcone/host'
import { type Sim, type SimulatedOptions, simulated } from 'lightcone/inline'
import { describe, expect, test } from 'vitest'
import type { FailureRecord } from '../../../src/failures/replay/failure-record.ts'
import { expandToken } from '../../../src/platform/corpus/token-original.ts'
import { describeFault } from '../../../src/simulator/faults/describe.ts'
import { faultLabel } from '../../../src/simulator/faults/label.ts'
import { parseFault, parseTimedFault } from '../../../src/simulator/faults/parse.ts'
import type { FaultSource } from '../../../src/simulator/simulation/scenario/scenario.ts'
import { replaySaved } from '../../platform/corpus/replay-one.ts'
import { catchFailure, runOnce } from '../../real-code/inline/run-once.ts'
import { inlineProgram } from '../../real-code/programs/inline-programs.ts'

const current = runtimeFault('app', 'early-timers')
const stored = (fault: string) => ({ type: 'runtime', node: 'app', fault }) as Fault
const literal = stored('early-timers')
const createPlan = (...faults: Plan['faults']): Plan => ({
  seed: '1',
  faults,
  conditions: [],
  operations: {},
})

const tickCount = 10

/** Counts the timers that are not exact. The first is set as the node starts. */
async function countMovedTimers(ticks: number): Promise<number> {
  let moved = 0
  for (let tick = 0; tick < ticks; tick++) {
    const start = performance.now()
    await new Promise((resolve) => setTimeout(resolve, 10))
    if (Math.abs(performance.now() - start - 10) > 0.0001) moved++
  }
  return moved
}

async function countOnAsyncNode(options: SimulatedOptions, injected?: Fault): Promise<number> {
  let moved = -1
  await runOnce(
    async (sim) => {
      sim.node('app', async () => {
        moved = await countMovedTimers(tickCount)
      })
      if (injected) await sim.inject(injected)
      await sim.sleep(ms(200))
    },
    { ...options, ...(options.plan && { seed: undefined as never }) },
  )
  return moved
}

const code = `(${countMovedTimers})(${tickCount}).then((moved) => { throw new Error('moved ' + moved) })`
const createScenario = (...faults: FaultSource[]) =>
  scenario({ title: 'Timers', nodes: { app: inlineProgram(code) }, faults, until: ms(200) })
const countOnProgram = (plan: Plan) =>
  Number(/moved (\d+)/.exec(simulate(createScenario(), { plan }).violations[0]!.message)![1])

describe.for([
  ['the current form', current, { program: 10, asyncNode: 10 }, 'early-timers'],
  ['early-timers', literal, { program: 9, asyncNode: 0 }, 'early-timers (programs only)'],
  [
    'inline-early-timers',
    stored('inline-early-timers'),
    { program: 0, asyncNode: 9 },
    'early-timers (async nodes only)',
  ],
  ['coarse-timers', stored('coarse-timers'), { program: 10, asyncNode: 10 }, 'early-timers'],
] as const)('a plan with %s', ([, fault, moved, text]) => {
  const count = async (plan: Plan) => ({
    program: countOnProgram(plan),
    asyncNode: await countOnAsyncNode({ plan }),
  })

  test('moves its timers, also after a trip through JSON', async () => {
    expect(await count(JSON.parse(JSON.stringify(createPlan(at(0, fault)))))).toEqual(moved)
  })

  test('is printed under the one name, as text that has the same effect', async () => {
    expect(faultLabel(fault)).toBe('early-timers')
    const printed = describeFault({ ...fault, lasts: ms(500) } as Fault)
    expect(printed).toBe(`runtime of app: ${text} for 500 ms`)
    expect(await count(createPlan(at(0, parseFault(printed))))).toEqual(moved)
  })
})

describe('a fault that code writes as an object has the current form', () => {
  const generator: FaultGenerator = {
    name: 'timers',
    kinds: ['early-timers'],
    generate: () => [at(ms(1), literal)],
  }
  const trigger = faultTrigger('timers', { start: ms(1), times: 1, onTimer: () => literal })

  test.for<[string, FaultSource]>([
    ['listed', at(0, literal)],
    ['with a condition', { when: () => true, fault: literal }],
    ['generated', generator],
    ['triggered', trigger],
  ])('%s', async ([, source]) => {
    expect(await countOnAsyncNode({ faults: [source] })).toBeGreaterThanOrEqual(tickCount - 1)
  })

  test('injected', async () => {
    expect(await countOnAsyncNode({}, literal)).toBeGreaterThanOrEqual(tickCount - 1)
    const simulation = new Simulation(createScenario(), { seed: 1, record: true })
    simulation.inject(literal)
    expect(simulation.run().trace!.injected![0]!.fault).toEqual(current)
  })

  test('as the JSON of a command, also at a call', () => {
    expect(parseFault(JSON.stringify(literal))).toEqual(current)
    const call = { type: 'call', action: literal }
    expect(parseTimedFault(JSON.stringify({ at: 0, fault: call })).fault).toEqual({
      ...call,
      action: current,
    })
  })
})

test('runtimeFault and errors know only the one name', () => {
  const kinds = 'one of rechunked-tcp, early-timers, reordered-connections, short-writes'
  for (const name of ['coarse-timers', 'inline-early-timers'])
    expect(() => runtimeFault('app', name as never)).toThrow(kinds)
  expect(() => countOnProgram(createPlan(at(0, stored('late-timers'))))).toThrow(kinds)
  const later = { ...current, version: 3 } as never
  expect(() => countOnProgram(createPlan(at(0, later)))).toThrow('version')
})

test("an async node's timers keep their order when the fault starts between them", async () => {
  const body = async (sim: Sim) => {
    const order: number[] = []
    sim.node('app', async () => {
      await sim.sleep(5_900)
      setTimeout(() => order.push(1), 10)
      await sim.sleep(50)
      setTimeout(() => order.push(2), 10)
    })
    await sim.sleep(ms(50))
    expect(order).toEqual([1, 2])
  }
  for (const seed of [1, 2, 3]) await runOnce(body, { seed, faults: [at(5_920, current)] })
})

test.for([
  ['jitter', serviceFaults({ kinds: ['early-timers'] })],
  ['race', races()],
] as const)('a %s run reports the one name', { tags: 'slow' }, async ([kind, source]) => {
  const { seed, message } = await catchFailure(
    simulated({ seeds: 1, corpus: false, faults: [source] }, async (sim) => {
      sim.node('app', async () => {
        for (let tick = 1; tick <= tickCount; tick++) {
          const before = performance.now()
          await new Promise((resolve) => setTimeout(resolve, 10))
          expect(performance.now() - before).toBeGreaterThan(9.99)
        }
      })
      await sim.sleep(ms(200))
    }),
  )
  expect(seed).toMatch(kind)
  expect(message).toMatch(/fault#1: at 0 µs runtime of app: early-timers$/m)
  expect(message).toContain('the timers of app fire up to 1 ms early or late')
})

test.for([
  ['jitter 1', 'inline-early-timers', ['early-timers', 'inline-early-timers']],
  ['1', 'coarse-timers', ['coarse-timers']],
] as const)(
  'the original of a token of seed %s with %s has stored forms',
  ([seed, name, names]) => {
    const timers = createScenario(
      seed === '1' ? at(0, current) : serviceFaults({ kinds: ['early-timers'] }),
    )
    const expand = (fault: Fault) => {
      const plan = { ...createPlan(at(0, fault)), seed }
      const failure = { plan, shrunkFrom: seed } as FailureRecord
      return expandToken(timers, failure).original!
    }
    expect(expand(stored(name)).faults.slice(-names.length)).toEqual(
      names.map((each) => at(0, stored(each))),
    )
    expect(expand(current)).toEqual(planOf(timers, seed))
  },
)

test('an unshrunk failure with a stored form does not pass if it violates another property', () => {
  const idle = defineNode('idle', { initial: () => ({}), on: {} })
  const holds = [always('fixed', idle, () => true), always('other', idle, () => false)]
  const timers = scenario({
    title: 'Timers',
    nodes: { app: inlineProgram(''), idle: idle() },
    faults: [at(0, current)],
    until: ms(1),
    holds,
  })
  const plan = { ...planOf(timers, 1), faults: [at(0, literal)] }
  const failure = { property: 'fixed', plan, hash: '' } as FailureRecord
  expect(replaySaved(timers, { path: 'saved.json', failure })).toMatchObject({
    outcome: 'undecided',
    message: expect.stringContaining('another violation, other'),
  })
})
