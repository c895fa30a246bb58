import {
  always,
  alwaysStep,
  alwaysWithMemory,
  convergent,
  defineNode,
  ms,
  type Property,
  scenario,
  simulate,
  sometimes,
  verify,
} from 'lightcone'
import { expect, it } from 'vitest'

type Message = { type: 'pay'; amount: number }
type Account = { money: number; sent: number }
type Options = { atBoot: number; fee: number }

const bank = defineNode<Account, Message, Options>('bank', {
  initial: () => ({ money: 5, sent: 0 }),
  boot(state, ctx) {
    state.money += ctx.options.atBoot - 2
    state.sent = 2
    ctx.send('shop', { type: 'pay', amount: 2 + ctx.options.fee })
  },
})
const shop = defineNode<Account, Message>('shop', {
  initial: () => ({ money: 0, sent: 0 }),
  on: {
    pay(state, { amount }) {
      state.money += amount
      state.sent -= 2
    },
  },
})
const kinds = { bank, shop }
const total = (...accounts: Account[]) =>
  accounts.reduce((sum, { money, sent }) => sum + money + sent, 0)

/** Returns whether the property holds in a run, and in a search. */
function check(property: Property, options: Options): [boolean, boolean] {
  const nodes = { bank: bank(options), shop: shop() }
  const list = property.type === 'sometimes' ? 'reaches' : 'holds'
  const model = scenario({
    title: 'A payment',
    nodes,
    until: ms(100),
    verify: {},
    [list]: [property],
  })
  const { violations, properties } = simulate(model, { seed: 1 })
  const isExercised = properties.some(
    ({ name, exercised }) => name === property.name && exercised > 0,
  )
  return [violations.length === 0 && isExercised, verify(model).verdict === 'verified']
}

const conserved = alwaysStep(
  'alwaysStep',
  kinds,
  ({ bank: [one], shop: [other] }) => ({ total: total(one, other) }),
  (before, after) => before.total === after.total,
)

it.each([
  always('always', kinds, ({ bank: [one], shop: [other] }) => total(one, other) === 5),
  conserved,
  alwaysWithMemory(
    'alwaysWithMemory',
    kinds,
    () => ({ first: 0 }),
    (memory, states) => {
      memory.first ||= total(states.bank[0], states.shop[0])
      return total(states.bank[0], states.shop[0]) === memory.first
    },
  ),
  sometimes('sometimes', kinds, (states) => states.bank[0].money - states.shop[0].money === 1),
  convergent('convergent', kinds, {
    updates: ({ sent }) => [Math.abs(sent)],
    state: ({ money, sent }) => (sent > 0 ? 5 - money : money),
  }),
])('$name reads several kinds, in runs and in searches', (property) => {
  expect(check(property, { atBoot: 0, fee: 0 })).toEqual([true, true])
  expect(check(property, { atBoot: 0, fee: 1 })).toEqual([false, false])
})

it('counts the first boot as a step of the whole system', () => {
  expect(check(conserved, { atBoot: 1, fee: 0 })).toEqual([false, false])
})
