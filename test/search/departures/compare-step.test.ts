// Each variant changes one thing, and the report must mark that step and say what differs.

import {
  always,
  at,
  crash,
  defineNode,
  defineProgram,
  defineVariant,
  explain,
  explanationText,
  ms,
  type NodeSpec,
  planOf,
  type Scenario,
  Simulation,
  scenario,
  simulate,
} from 'lightcone'
import { describe, expect, it } from 'vitest'
import { raft } from '../../../src/protocols/raft/raft.ts'
import { coordinator } from '../../../src/protocols/two-phase-commit/coordinator.ts'
import { findBase, formatBaseName } from '../../../src/search/departures/base.ts'
import { RunComparer } from '../../../src/search/departures/compare-step.ts'

type Message = { type: 'add'; amount: number } | { type: 'total'; total: number }
interface Counter {
  total: number
  log: number[]
}

const counter = defineNode<Counter, Message, object, 'idle', 'saved'>('counter', {
  initial: () => ({ total: 0, log: [] }),
  persistent: ['total'],
  boot: (_state, ctx) => ctx.after(ms(500), 'idle'),
  on: {
    add(state, { amount }, ctx) {
      state.total += amount
      state.log.push(amount)
      ctx.disk.append('log', Uint8Array.of(amount))
      ctx.output({ type: 'added', amount })
      ctx.after([ms(400), ms(500)], 'idle')
      ctx.reply({ type: 'total', total: state.total })
    },
  },
  timeout: { idle() {} },
})

/** Adds 1, 2, … at intervals of 10 ms. */
const client = defineProgram<{ calls: number }, Message, { calls: number }>('client', {
  initial: () => ({ calls: 0 }),
  *run(state, ctx) {
    while (state.calls < ctx.options.calls) {
      yield* ctx.sleep(ms(10))
      yield* ctx.call('s', { type: 'add', amount: state.calls + 1 }, ms(5))
      state.calls++
    }
  },
})

function createWorld(server: NodeSpec, calls = 2, more = {}): Scenario {
  return scenario({
    title: 'A counter',
    nodes: { s: server, c: client({ calls }) },
    holds: [always('unfinished', client, ([state]) => state!.calls < calls)],
    until: ms(30 * calls),
    ...more,
  })
}

const createPlan = (world: Scenario) => ({
  ...planOf(world, 1),
  network: { latency: ms(1), pins: [] },
})

function report(server: NodeSpec, calls?: number, more?: object) {
  const world = createWorld(server, calls, more)
  const plan = createPlan(world)
  const { property } = simulate(world, { plan }).violations[0]!
  const explanation = explain(world, plan, property, {
    stop: () => true,
    stopAnalysis: () => false,
  })
  const { steps, departures, ending } = explanation.overview
  return { explanation, departures, ending, marks: steps.flatMap((step) => step.departure ?? []) }
}

type Changes = Parameters<typeof defineVariant<typeof counter>>[1]
type AddHandler = NonNullable<NonNullable<Changes['on']>['add']>

/** A variant that handles the second request in another way. */
const changeSecond = (handler: AddHandler) =>
  defineVariant(counter, {
    on: {
      add: (state, message, ctx, next) =>
        message.amount === 2 ? handler(state, message, ctx, next) : next(),
    },
  })()

const afterwards = (change: (...args: Parameters<AddHandler>) => unknown) =>
  changeSecond((state, message, ctx, next) => {
    next()
    change(state, message, ctx, next)
  })

describe('a marked step says what the base would do', () => {
  it.each<[string, Parameters<typeof afterwards>[0]]>([
    ['set total = 3', (state) => Object.assign(state, { total: 7 })],
    ['not have [9] at the end of log', ({ log }) => log.push(9)],
    ['have 2 in log', ({ log }) => log.pop()],
    [
      'not send total {total: 0} to c',
      (_state, _message, ctx) => ctx.send('c', { type: 'total', total: 0 }),
    ],
    ['not output again', (_state, _message, ctx) => ctx.output({ type: 'again' })],
    ['set timer idle for 400 ms to 500 ms', (_state, _message, ctx) => ctx.cancel('idle')],
    [
      'set timer idle for 400 ms to 500 ms instead of 900 ms',
      (_state, _message, ctx) => ctx.after(ms(900), 'idle'),
    ],
    [
      'not call ctx.disk.append("more", <hex 01>)',
      (_state, _message, ctx) => ctx.disk.append('more', Uint8Array.of(1)),
    ],
    ['not throw Error: no', () => expect.fail('no')],
  ])('%s', (text, change) => {
    const { marks } = report(afterwards(change))
    expect(marks.map((mark) => mark.replace('AssertionError', 'Error'))).toEqual([
      `the unchanged counter would ${text}`,
    ])
  })

  it('for an omission, which the failure does not need as a step', () => {
    expect(report(changeSecond(() => {})).marks).toEqual([
      'the unchanged counter would call ctx.disk.append("log", <hex 02>); it would output added {amount: 2}; it would send total {total: 3} to c; it would set timer idle for 400 ms to 500 ms; it would set total = 3; it would have 2 in log',
    ])
  })

  it('for a message with other fields, only by those', () => {
    const server = changeSecond((state, _message, ctx, next) => {
      state.total += 10
      next(state, { type: 'add', amount: 2 }, ctx)
      state.total -= 10
    })
    expect(report(server).marks).toEqual([
      'the unchanged counter would send total {total: 3 instead of 13} to c',
    ])
  })

  it('for a crash that loses a field', () => {
    const forgets = defineVariant(counter, { persistent: () => [] })
    const faults = [at(ms(15), crash('s', { lasts: ms(1) }))]
    const { marks, explanation } = report(forgets(), 2, { faults })
    expect(marks).toEqual(['the unchanged counter would keep total: 1'])
    expect(explanation.overview.steps.map(({ label }) => label)).toContain(
      'crashes for 1 ms, loses total, log',
    )
  })

  it('for another initial value', () => {
    const startsHigh = defineVariant(counter, { initial: () => ({ total: 5 }) })
    expect(report(startsHigh()).marks).toEqual(['the unchanged counter would set total = 0'])
  })

  it('for the changes of a variant under another variant', () => {
    const inner = defineVariant(counter, { boot() {} })
    expect(report(defineVariant(inner, {})()).marks).toEqual([
      'the unchanged counter would set timer idle for 500 ms',
    ])
  })
})

describe('the report', () => {
  it('names the marked steps right after its headline', () => {
    const { explanation } = report(afterwards(({ log }) => log.pop()))
    const { number } = explanation.overview.steps.find(({ departure }) => departure)!
    const text = explanationText(explanation)
    expect(text.split('\n')[1]).toBe(
      `  ◆ The code differs from the unchanged counter in step ${number}.`,
    )
    expect(text).toMatch(
      new RegExp(`^◆ +${number}\\. .*\\n(.*\\n)* +◆ the unchanged counter would`, 'm'),
    )
  })

  it('marks a fault that departs as a departure', () => {
    const forgets = defineVariant(counter, { persistent: () => [] })
    const faults = [at(ms(15), crash('s', { lasts: ms(1) }))]
    const { explanation } = report(forgets(), 2, { faults })
    expect(explanationText(explanation)).toMatch(/^◆ .* s crashes/m)
  })

  it('counts marked steps towards the limit of a slice, and prints a repeated difference once', {
    tags: 'slow',
  }, () => {
    const server = defineVariant(counter, {
      on: {
        add(_state, _message, ctx, next) {
          next()
          ctx.output({ type: 'again' })
        },
      },
    })
    const holds = [always('small', counter, ([state]) => state!.log.length < 100)]
    const { marks, explanation } = report(server(), 100, { holds })
    const { steps, departures, introduction } = explanation.overview
    expect(introduction).toContain(
      'These steps, with those that they count, suffice for the failure:',
    )
    expect(steps.length).toBeLessThanOrEqual(90)
    expect(steps.at(-1)!.departure).toBeDefined()
    expect(departures![0]).toContain(`, and in ${100 - marks.length} other steps.`)
    expect(new Set(marks).size).toBe(2)
  })

  it("ignores a variant's own fields, timers, notes and random draws", () => {
    const server = defineVariant(counter, {
      initial: () => ({ count: 0 }),
      timers: ['own'],
      timeout: {
        own: (state) => {
          state.count++
        },
      },
      on: {
        add(state, _message, ctx, next) {
          state.count += ctx.random.int(1, 9)
          ctx.after(ms(1), 'own')
          ctx.note('seen')
          ctx.cancel('idle', 'never set')
          next()
        },
      },
    })
    const { marks, departures } = report(server())
    expect(marks).toEqual([])
    expect(departures).toEqual([
      'No step differs from what the unchanged code would do in the same state.',
    ])
  })

  it('says nothing of a base if there is none', () => {
    expect(report(counter()).departures).toBeUndefined()
  })
})

describe('a step that cannot be compared says so', () => {
  it('if it calls a method whose result only the run can give', () => {
    const { departures } = report(afterwards((_state, _message, ctx) => ctx.invoke('x')))
    expect(departures).toEqual([
      expect.stringMatching(
        /^Not compared with the unchanged code, because the handler calls ctx.invoke: /,
      ),
    ])
  })

  it('if its state cannot be copied, which is left as it is', () => {
    class Tally {
      #count = 0
      next = () => ++this.#count
    }
    const counts: number[] = []
    const server = defineVariant(counter, {
      initial: () => ({ tally: new Tally() }),
      on: {
        add: ({ tally }) => {
          counts.push(tally.next())
        },
      },
    })
    expect(report(server()).departures![0]).toContain('the field tally cannot be copied')
    expect(Math.max(...counts)).toBe(2)
  })

  it('if running a handler again changes the run', () => {
    const seen = new WeakMap<object, number>()
    const server = defineVariant(counter, {
      boot: (_state, ctx) => {
        seen.set(ctx.nodes, 0)
      },
      on: {
        add(_state, _message, ctx, next) {
          seen.set(ctx.nodes, seen.get(ctx.nodes)! + 1)
          if (seen.get(ctx.nodes)! <= 2) next()
        },
      },
    })
    const { departures, marks } = report(server())
    expect(marks).toEqual([])
    expect(departures![0]).toContain('the handlers change data outside their state')
  })
})

it('a base is called correct only beside a planted bug, since a variant may differ on purpose', () => {
  const bug = 'forgets-its-vote'
  const variant = defineVariant(raft, {})
  const specs = [raft({ bug }), variant(), variant({ bug }), defineVariant(coordinator, {})()]
  expect(specs.map(formatBaseName)).toEqual([
    'correct Raft',
    'unchanged Raft',
    'unchanged Raft',
    'the unchanged coordinator',
  ])
})

it('comparing every step leaves a run as it is', () => {
  const world = scenario({
    title: 'Raft with a planted bug',
    nodes: Object.fromEntries(['a', 'b', 'c'].map((id) => [id, raft({ bug: 'forgets-its-vote' })])),
    faults: [at(ms(400), crash('a', { lasts: ms(50) }))],
    until: ms(700),
  })
  const comparer = new RunComparer(findBase)
  const types = new Set<string>()
  const compared = new Simulation(world, {
    seed: 1,
    deepHash: 'exact',
    interceptor: {
      handle: (_instance, _event, proceed) => proceed(),
      send: (_from, _to, _type, message) => message,
      beforeStep: (instance, input) => {
        types.add(comparer.compare(instance, input).type)
      },
    },
  }).run()
  expect([...types]).toEqual(['same', 'departs'])
  expect(compared.hash).toBe(simulate(world, { seed: 1, deepHash: 'exact' }).hash)
})

it("a user's own option named bug is no planted bug", () => {
  expect(findBase(counter({ bug: 'mine' }))).toBeNull()
})
