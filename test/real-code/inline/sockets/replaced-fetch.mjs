// Replaces `fetch` as a spy would, and prints whether that has seen a plain response.
import { types } from 'node:util'
import { program } from '../../../../src/entries/host.ts'
import { checkConformance } from '../../../../src/entries/inline.ts'

const original = fetch
let hasSeenPlain = false
globalThis.fetch = async (...args) => {
  const response = await original(...args)
  hasSeenPlain ||= types.isProxy(response)
  return response
}

const adapter = {
  program: () => program('./response-server.mjs'),
  put: async (_host, key, body) =>
    (await fetch(`http://n1/${key}`, { method: 'PUT', body })).json(),
  get: async (_host, key) => (await fetch(`http://n1/${key}`)).json(),
}
await checkConformance('key-value', adapter, { corpus: false, seed: 1 })
console.log(`has seen a plain response: ${hasSeenPlain}`)
