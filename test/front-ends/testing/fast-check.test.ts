import { stripVTControlCharacters } from 'node:util'
import { test } from '@fast-check/vitest'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import '../../../src/front-ends/testing/vitest.ts'
import { checkSynchronously } from '../../../src/front-ends/testing/fast-check/compatibility.ts'
import * as exported from '../../../src/front-ends/testing/fast-check.ts'
import { filterByBudget } from '../../../src/simulator/faults/budget.ts'
import { crash, pause } from '../../../src/simulator/faults/fault.ts'
import { ms, seconds } from '../../../src/simulator/kernel/time.ts'
import { defineNode } from '../../../src/simulator/node/define-node.ts'
import { scenario } from '../../../src/simulator/simulation/scenario/define-scenario.ts'
import { validatePlan } from '../../../src/simulator/simulation/scenario/plan.ts'
import { simulate } from '../../../src/simulator/simulation/simulate.ts'
import { expectLawful } from './fast-check/arbitrary-laws.ts'
import lock, { mutualExclusion, persistentLock } from './lock-server.ts'

const { faultSchedules, operations, pinnedNetworks, plans, seeds, transferInputs } = exported

test.prop([seeds()])('a server that remembers lends its lock once, whatever the seed', (seed) => {
  expect(simulate(persistentLock, { seed })).toUphold(mutualExclusion)
})

test.prop({ plan: plans(persistentLock), seed: seeds() })('whatever the plan', ({ plan, seed }) => {
  expect(simulate(persistentLock, { plan: { ...plan, seed: String(seed) } })).toUphold(
    mutualExclusion,
  )
})

it('plain fc.assert ends in the script of the smallest plan, and its cause is the explanation', {
  tags: 'slow',
}, async () => {
  const faults = faultSchedules(['server', 'c1', 'c2'], { until: lock.until, victims: ['server'] })
  const property = fc.property(plans(lock, { faults }), (plan) => {
    expect(simulate(lock, { plan })).toUphold(mutualExclusion)
  })
  const failure = await fc.assert(property).catch((error) => error)
  expect(failure.message).toMatch(
    /Counterexample: \[nodes server c1 c2\n[^\n]*\nfault#1: at [^\n]* crash server for [^\n]*\]\n/,
  )
  const { message } = failure.cause as Error
  expect(stripVTControlCharacters(message)).toMatch(/^✗ mutual exclusion is violated at c\d after /)
})

const nodes = ['a', 'b', 'c', 'd', 'e']
const isAscending = (numbers: readonly number[]) =>
  numbers.every((one, index) => one >= (numbers[index - 1] ?? 0))

const counter = defineNode<object, { type: 'x' }>('counter', { initial: () => ({}) })
const planned = counter()
const withClient = scenario({
  title: 'A client plans its operations',
  nodes: {
    c1: { ...planned, definition: { ...planned.definition, operations: () => [1, 2, 3, 4, 5] } },
  },
  until: 1,
})

function expectLawfulSchedules(
  constraints: exported.FaultScheduleConstraints,
  outside: unknown[] = [],
): void {
  const { until, maxLength = 256, lastFor: [min, max] = [1, until], victims = nodes } = constraints
  const { budget = { atMost: 2 } } = constraints
  expectLawful(
    faultSchedules(nodes, constraints),
    (faults) =>
      faults.length <= maxLength &&
      isAscending(faults.map(({ at }) => at)) &&
      filterByBudget(faults, nodes, budget).length === faults.length &&
      faults.every(({ at, fault }) => {
        const lasts = 'lasts' in fault ? fault.lasts! : Number.NaN
        const isTimed =
          fault.type === 'clockJump' || fault.type === 'replay' || (lasts >= min && lasts <= max)
        return at < until && isTimed && (!('node' in fault) || victims.includes(fault.node))
      }),
    outside,
  )
}

const small = { maxLength: 4, pause: 2_500 }
const isSmall = (list: readonly { after: number }[]) =>
  list.length <= 4 && list.every(({ after }) => after <= 2_500)
const hasTwoKeys = (list: readonly { after: number; input: { key?: unknown } }[]) =>
  isSmall(list) && list.every(({ input }) => input.key === 'k1' || input.key === 'k2')

const laws: Record<Exclude<keyof typeof exported, 'check'>, () => void> = {
  faultSchedules() {
    const lasts = ms(150)
    expectLawfulSchedules(
      { until: 987_654, lastFor: [ms(123), ms(177)], maxLength: 3, victims: ['a', 'b', 'c'] },
      [
        [{ at: 0, fault: crash('a') }],
        [{ at: 0, fault: crash('a', { lasts: 1 }) }],
        [{ at: 0, fault: crash('d', { lasts }) }],
        [{ at: 0, fault: { type: 'wipe', node: 'a', lasts } }],
        [{ at: 987_654, fault: crash('a', { lasts }) }],
        ['a', 'b', 'c'].map((node) => ({ at: 0, fault: pause(node, { lasts }) })),
      ],
    )
    expectLawfulSchedules({ until: seconds(2), lastFor: [1_500, 1_700], maxLength: 9 })
    expectLawfulSchedules({ until: seconds(2), lastFor: [0, ms(100)], maxLength: 2 })
    expectLawfulSchedules({ until: 7, maxLength: 0 })
    expectLawfulSchedules({
      until: ms(50),
      maxLength: 12,
      budget: { atMost: 1, countPartitions: true },
      include: ['wipe', 'clockJump', 'replay', 'full', 'silentCorruption'],
    })
  },
  pinnedNetworks: () =>
    expectLawful(
      pinnedNetworks(nodes, { latencyMax: 300, delayMax: 2_500, messages: 2, maxLength: 3 }),
      ({ latency, pins }) =>
        latency <= 300 &&
        pins.length <= 3 &&
        new Set(pins.map(({ from, to, nth }) => `${from}${to}${nth}`)).size === pins.length &&
        pins.every(
          ({ from, to, nth, arrivals }) =>
            from !== to && nth <= 2 && arrivals.every((one) => one <= 2_500),
        ),
    ),
  operations: () =>
    expectLawful(
      operations(fc.integer({ min: 5, max: 9 }), small),
      (list) => isSmall(list) && list.every(({ input }) => input >= 5),
    ),
  keyValueOperations: () => expectLawful(exported.keyValueOperations('c1', small), hasTwoKeys),
  registerOperations: () => expectLawful(exported.registerOperations('c1', small), hasTwoKeys),
  transactionOperations: () =>
    expectLawful(
      exported.transactionOperations(['a', 'b'], fc.boolean(), small),
      (list) => isSmall(list) && list.every(({ coordinator }) => ['a', 'b'].includes(coordinator)),
    ),
  transferInputs: () =>
    expectLawful(
      transferInputs(['a', 'b', 'c'], 5),
      (input) =>
        input.f !== 'transfer' ||
        (input.from !== input.to && input.amount >= 1 && input.amount <= 5),
    ),
  seeds: () => expectLawful(exported.seeds(), (seed) => Number.isSafeInteger(seed) && seed >= 0),
  drawnFaults: () =>
    expectLawful(
      exported.drawnFaults(lock),
      (faults) =>
        isAscending(faults.map(({ at }) => at)) &&
        // A generator cuts a fault short only to end it before the run does.
        faults.every(
          ({ at, fault }) =>
            fault.type === 'crash' && fault.lasts! >= Math.min(ms(1), lock.until - at - 1),
        ),
    ),
  drawnOperations: () =>
    expectLawful(exported.drawnOperations(withClient, 'c1'), (list) =>
      /^1?2?3?4?5?$/.test(list.join('')),
    ),
  plans: () =>
    expectLawful(plans(lock), (plan) => {
      validatePlan(lock, plan)
      return isAscending(plan.faults.map(({ at }) => at))
    }),
}

describe("fast-check's contract holds for", () => {
  it.each(Object.entries(laws))('%s', { tags: 'slow' }, (_name, expectLaws) => expectLaws())
})

it('faultSchedules shrinks an example that meets its constraints', () => {
  const example = [{ at: ms(70), fault: crash('b', { lasts: ms(190) }) }]
  const schedules = fc.oneof(
    faultSchedules(nodes, { until: seconds(1), lastFor: [ms(100), ms(200)] }),
  )
  const { counterexample } = checkSynchronously(schedules, (faults) => faults.length === 0, {
    examples: [[example]],
  })
  expect(counterexample).toEqual([[{ at: 0, fault: crash('b', { lasts: ms(100) }) }]])
})

it.each([
  [
    'a misspelt maxLength',
    'unknown-option',
    () => faultSchedules(nodes, { until: 1, maxLenght: 2 } as never),
  ],
  ['no until', 'missing-option', () => faultSchedules(nodes, {} as never)],
  ['a reversed range', 'invalid-value', () => faultSchedules(nodes, { until: 9, lastFor: [5, 4] })],
  ['a duration of 0', 'invalid-value', () => faultSchedules(nodes, { until: 9, lastFor: [0, 0] })],
  ['an unknown victim', 'invalid-value', () => faultSchedules(nodes, { until: 9, victims: ['z'] })],
  ['no nodes', 'invalid-value', () => faultSchedules([], { until: 9 })],
  [
    'no fault left',
    'invalid-value',
    () => faultSchedules(['a'], { until: 9, exclude: ['crash', 'pause', 'slow', 'degrade'] }),
  ],
  ['no messages', 'invalid-value', () => pinnedNetworks(nodes, { messages: 0 })],
  ['a number as operations', 'invalid-value', () => operations(7 as never)],
  [
    'a misspelt keys',
    'unknown-option',
    () => exported.keyValueOperations('c1', { key: 3 } as never),
  ],
  ['one account', 'invalid-value', () => transferInputs(['a'])],
  ['an unknown client', 'invalid-value', () => exported.drawnOperations(withClient, 'c2')],
  ['an array as faults', 'invalid-value', () => plans(lock, { faults: [] as never })],
  ['a misspelt faults', 'unknown-option', () => plans(lock, { fault: fc.constant([]) } as never)],
])('invalid arguments are refused (%s)', (_, code, create) => {
  expect(create).toThrow(expect.objectContaining({ code }))
})
