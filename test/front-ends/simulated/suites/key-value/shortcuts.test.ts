import { ms } from 'lightcone'
import { expect, it } from 'vitest'
import { unwrap } from '../../../../failures/explain/unwrap.ts'
import { catchFailure } from '../../../../real-code/inline/run-once.ts'
import { check, only } from './stores.ts'

const missing = { version: 0, value: null }

/** A write goes to one peer as well. `read` gets the key's own copy, and a way to ask a peer. */
function createStore(read) {
  const start = (node, { peers }) => {
    const cells = {}
    const merge = (key, cell = missing) => {
      if (cell.version > (cells[key] ?? missing).version) cells[key] = cell
      return cells[key] ?? missing
    }
    node.onMessage(({ key, cell }) => merge(key, cell))
    const ask = (message) => Promise.any(peers.map((peer) => node.call(peer, message, ms(100))))
    return {
      put: (key, value) => ask({ key, cell: merge(key, { version: Date.now(), value }) }),
      get: async (key) =>
        (await read(merge(key), async () => merge(key, await ask({ key })))).value,
    }
  }
  return { start, put: (store, ...args) => store.put(...args), get: (store, key) => store.get(key) }
}

it.each([
  ['at once', (own) => own],
  ['after a timeout', (own, askPeer) => askPeer().catch(() => own)],
])(
  "a read of the server's own copy %s takes one partition, one put and one get",
  { tags: 'slow' },
  async (_name, read) => {
    const options = { ...only('lagging-follower'), timeout: ms(100) }
    const { message } = await catchFailure(check(createStore(read), options))
    const rows = unwrap(message).match(/^[ !] +\d+\. +[\d.]+ m?s {2}.*/gm)!
    const count = (pattern) => rows.filter((row) => pattern.test(row)).length
    expect([/partition/, /test: put/, /test: get/].map(count)).toEqual([1, 1, 1])
    expect(rows.length).toBeLessThanOrEqual(14)
  },
)
