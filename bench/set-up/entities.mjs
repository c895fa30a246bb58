import { expect, test } from 'vitest'
import { measureSimulated } from './meter.mjs'

class Account {
  #id
  #balance

  constructor({ id, balance }) {
    this.#id = id
    this.#balance = balance
  }

  get id() {
    return this.#id
  }

  get balance() {
    return this.#balance
  }

  deposit(amount) {
    this.#balance += amount
  }
}

test('a deposit is stored', () =>
  measureSimulated({ seeds: 50 }, async (sim) => {
    const rows = Array.from({ length: 200 }, (_, id) => new Account({ id, balance: 0 }))
    const accounts = sim.fake('accounts', {
      findAll: async () => rows.map((row) => new Account(row)),
      async save(account) {
        rows[account.id] = new Account(account)
      },
    })
    const [first] = await accounts.findAll()
    first.deposit(10)
    await accounts.save(first)
    expect(rows[0].balance).toBe(10)
  }))
