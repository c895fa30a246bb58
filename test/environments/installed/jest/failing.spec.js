// biome-ignore-all lint/style/noCommonJs: tests Jest with CommonJS.
const assert = require('node:assert')
const { expect, test } = require('@jest/globals')
const { simulated } = require('lightcone/inline')

const operations = (random) => Array.from({ length: 20 }, () => ({ amount: random.int(1, 5) }))

test.each([
  ['expect', (amount) => expect(amount).not.toBe(3)],
  ['assert', (amount) => assert.notStrictEqual(amount, 3)],
])('fails with %s', (_, check) =>
  simulated({ operations, full: true }, async (sim) => {
    sim.node('echo', (node) => node.onMessage(({ amount }) => amount))
    for (const operation of sim.operations) check(await sim.call('echo', operation))
  }),
)
