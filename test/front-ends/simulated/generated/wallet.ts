import type { Sim } from 'lightcone/inline'
import { expect } from 'vitest'

/**
 * Returns a function that makes a deposit and checks the balance. The wallet credits a retried
 * deposit twice if it is `bugFrom` or more.
 */
export function startWallet(sim: Sim, bugFrom = 100) {
  const seen = new Set()
  let balance = 0
  sim.node('wallet', (node) =>
    node.onMessage(({ key, amount }) => {
      if (!seen.has(key) || amount >= bugFrom) balance += amount
      seen.add(key)
      return balance
    }),
  )
  let expected = 0
  return async (amount: number) => {
    expected += amount
    const request = { type: 'deposit', key: expected, amount }
    let reply = null
    while (reply === null) reply = await sim.call('wallet', request).catch(() => null)
    expect(reply).toBe(expected)
  }
}
