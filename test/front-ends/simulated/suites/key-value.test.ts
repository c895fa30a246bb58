// Two bugs that no client of a store notices, after restatedev/restate 2950 and nats-io/nats-server 7602.

import { expect, it } from 'vitest'
import { selectRun } from './key-value/membership/stores.ts'
import { Store } from './key-value/raft-store.mjs'
import { check } from './key-value/stores.ts'

const createAdapter = (flaw?: string) => ({
  start: (node, { nodes }) => new Store(node, nodes.includes(node.name) ? nodes : [], flaw),
  put: (store, key, value) => store.put(key, value),
  get: (store, key) => store.get(key),
  addServer: (store, name) => store.change(name, true),
  removeServer: (store, name) => store.change(name, false),
  members: (store) => store.members,
})

it.each([
  ['drops-early-reads', { seed: 2 }, /'requests settle' is violated.\nn\d never answers a get/],
  ['forgets-removal', selectRun('restart-after-removal'), /'servers know the members' is violated/],
])('the bug %s fails, and its fix passes', { tags: 'slow' }, async (flaw, run, fails) => {
  const options = { ...run, tolerates: { crashes: true, hangingRequests: false } }
  expect((await check(createAdapter(flaw), { ...options, fails })).failed).toBe(1)
  await check(createAdapter(), options)
})
