import * as fc from 'fast-check'
import { always, defineNode, ms, planOf, scenario, shrink } from 'lightcone'
import { expect, it } from 'vitest'
import { GeneratedWorkload } from '../../../src/front-ends/simulated/generated/generated-workload.ts'

const amounts = fc.integer({ min: 1, max: 9 })
const listOf = (length: number) => fc.array(amounts, { minLength: length, maxLength: length })
const toCommand = (amount: number) => ({
  amount,
  check: () => true,
  run() {},
  toString: () => `add(${amount})`,
})

/** Shrinks a generated list to the simplest one whose amounts satisfy `fails`. */
function shrinkAmounts(arbitrary, fails: (amounts: number[]) => boolean) {
  const workload = new GeneratedWorkload(arbitrary)
  const restore = (operations) => workload.restore(operations).map((it) => it.cmd?.amount ?? it)
  const client = defineNode('client', {
    client: true,
    initial: () => ({ hasFailed: false }),
    operations: () => [],
    boot(state, ctx) {
      state.hasFailed = fails(restore(ctx.operations))
    },
  })
  const holds = [always('fine', client, ([only]) => !only.hasFailed)]
  const tested = scenario({ title: 'Amounts', nodes: { client: client() }, until: ms(1), holds })
  let operations = []
  for (let seed = 1; !fails(restore(operations)); seed++)
    operations = workload.draw(`${seed}`, 'client')
  const start = { ...planOf(tested, 1), operations: { client: operations } }
  const { plan, trials, minimal } = shrink(tested, start, 'fine')
  return { values: restore(plan.operations.client), trials, minimal }
}

it.each([
  ['an array', listOf(200)],
  ['a tuple', fc.tuple(...Array(200).fill(amounts))],
])('simplifies the 200 values of %s in few trials', { tags: 'slow' }, (_, arbitrary) => {
  const { values, trials, minimal } = shrinkAmounts(arbitrary, ({ length }) => length === 200)
  expect([values, minimal]).toEqual([Array(200).fill(1), true])
  expect(trials).toBeLessThan(40)
})

it('keeps the values of a long list that the failure needs, and makes them minimal', () => {
  const { values, trials } = shrinkAmounts(listOf(200), (all) => all[70] >= 4 && all[150] >= 3)
  expect(values).toEqual(Array(200).fill(1).with(70, 4).with(150, 3))
  expect(trials).toBeLessThan(150)
})

it('simplifies commands that are all needed', () => {
  const commands = fc.commands([amounts.map(toCommand)], { maxCommands: 40, size: 'max' })
  const { values } = shrinkAmounts(commands, (all) => all.length >= 20 && all[0] >= 3)
  expect(values).toEqual(Array(20).fill(1).with(0, 3))
})
