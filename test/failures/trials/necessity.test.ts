import { expect, it } from 'vitest'
import { findNecessaryEntries } from '../../../src/failures/trials/necessity.ts'
import { TrialRunner } from '../../../src/failures/trials/trial-runner.ts'
import { at, crash } from '../../../src/simulator/faults/fault.ts'
import { ms, seconds } from '../../../src/simulator/kernel/time.ts'
import { cluster, defineNode } from '../../../src/simulator/node/define-node.ts'
import { always } from '../../../src/simulator/properties/always.ts'
import { scenario } from '../../../src/simulator/simulation/scenario/define-scenario.ts'
import { planOf } from '../../../src/simulator/simulation/scenario/plan.ts'

interface Worker {
  boots: number
  isBusy: boolean
}

/** Works for a while, some time after it starts. */
const worker = defineNode<Worker, { type: 'none' }, Record<never, never>, 'begin' | 'end'>(
  'worker',
  {
    initial: () => ({ boots: 0, isBusy: false }),
    persistent: ['boots'],
    boot(state, ctx) {
      state.boots++
      ctx.after([ms(1), ms(100)], 'begin')
    },
    timeout: {
      begin(state, ctx) {
        state.isBusy = true
        ctx.after(ms(5), 'end')
      },
      end(state) {
        state.isBusy = false
      },
    },
  },
)

const oneAtATime = always(
  'one at a time',
  worker,
  (all) => all.filter(({ isBusy }) => isBusy).length < 2,
)
const noneWorksAgain = always('none works again', worker, (all) =>
  all.every(({ boots, isBusy }) => boots < 2 || !isBusy),
)

/** Returns the entries marked as necessary for the first seed that fails only with the crash. */
function getNecessaryEntries(property: typeof oneAtATime): string[] {
  const world = scenario({
    title: 'Two work, and one of them starts twice',
    nodes: cluster(2, worker()),
    faults: [at(ms(1), crash('n1', { lasts: ms(1) }))],
    until: seconds(1),
    violates: [property],
  })
  const trials = new TrialRunner(world, property.name)
  for (let seed = 1; ; seed++) {
    const plan = planOf(world, seed)
    if (!trials.fails(plan) || trials.fails({ ...plan, faults: [] })) continue
    return [...findNecessaryEntries(world, plan, false, trials, () => false).necessary]
  }
}

it('a fault that only shifts a timer is necessary for as long as the plan passes without it', () => {
  expect(getNecessaryEntries(oneAtATime)).toEqual(['fault#1'])
})

it('a fault with a lasting effect is necessary', () => {
  expect(getNecessaryEntries(noneWorksAgain)).toEqual(['fault#1'])
})

it('if time runs out, the pins that act last have been tested', () => {
  const counter = defineNode('counter', {
    initial: () => ({ count: 0 }),
    boot(_state, ctx) {
      if (ctx.self === 'n1') for (let i = 0; i < 3; i++) ctx.send('n2', { type: 'add' })
    },
    on: {
      add(state, _message, ctx) {
        if (ctx.now >= ms(100)) state.count++
      },
    },
  })
  const fewAreLate = always('few are late', counter, (all) => all.every(({ count }) => count < 3))
  const world = scenario({
    title: 'Three late messages',
    nodes: cluster(2, counter()),
    until: seconds(1),
    violates: [fewAreLate],
  })
  const pins = [200, 400, 300].map((delay, i) => ({
    from: 'n1',
    to: 'n2',
    nth: i + 1,
    arrivals: [ms(delay)],
  }))
  const plan = { ...planOf(world, 1), pins }
  const trials = new TrialRunner(world, fewAreLate.name)
  // Two runs prepare the search, and one tests a pin.
  const result = findNecessaryEntries(world, plan, false, trials, () => trials.count >= 3)
  expect(result).toMatchObject({ necessary: new Set(['pin#2']), isComplete: false })
})

it.each([
  ['alone', 0, []],
  ['beside one that is', 1, ['pin#3']],
])('losses that only make up for each other are not necessary, %s', (_, lostAtLast, expected) => {
  const counter = defineNode('counter', {
    initial: () => ({ count: 0, isDone: false }),
    boot(_state, ctx) {
      if (ctx.self === 'n1') for (let i = 0; i < 2; i++) ctx.broadcast({ type: 'add' })
      ctx.after(ms(500), 'end')
    },
    on: {
      add(state, _message, ctx) {
        if (ctx.now < ms(400)) state.count++
      },
    },
    timeout: {
      end(state) {
        state.isDone = true
      },
    },
  })
  const odd = always(
    'odd',
    counter,
    ([, second, last]) => !last.isDone || second.count === 1 || last.count !== 2 - lostAtLast,
  )
  const world = scenario({
    title: 'Parity',
    nodes: cluster(3, counter()),
    until: seconds(1),
    holds: [odd],
  })
  const lose = (to: string, nth: number) => ({ from: 'n1', to, nth, arrivals: [] })
  const pins = [lose('n2', 1), lose('n2', 2), lose('n3', 1)].slice(0, 2 + lostAtLast)
  const plan = { ...planOf(world, 1), pins }
  const result = findNecessaryEntries(world, plan, true, new TrialRunner(world, 'odd'), () => false)
  expect(result).toMatchObject({ necessary: new Set(expected), isComplete: true })

  // A late message that arrives is a step of the report, so it is tested alone.
  const late = { ...plan, pins: pins.map((pin) => ({ ...pin, arrivals: [ms(450)] })) }
  const { necessary } = findNecessaryEntries(
    world,
    late,
    true,
    new TrialRunner(world, 'odd'),
    () => false,
  )
  expect(necessary.size).toBe(pins.length)
})
