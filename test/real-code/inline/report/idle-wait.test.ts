import { seconds } from 'lightcone'
import { expect, it } from 'vitest'
import {
  createSingleCopyStore,
  fail,
  only,
} from '../../../front-ends/simulated/suites/key-value/stores.ts'

const store = createSingleCopyStore()
/** Its first server counts the seconds, and its second ignores writes. */
const adapter = {
  ...store,
  async start(node, context) {
    const server = Object.assign(await store.start(node, context), { name: node.name, uptime: 0 })
    if (node.name === 'n1') setInterval(() => server.uptime++, 1_000)
    return server
  },
  put: (server, ...args) =>
    server.name === 'n2' ? new Promise(() => {}) : store.put(server, ...args),
}
const options = {
  ...only('contention'),
  deadline: seconds(60),
  tolerates: { hangingRequests: false },
}

it('a report describes only the beginning of a wait in vain', { tags: 'slow' }, async () => {
  const { message } = await fail(adapter, options)
  expect(message).toMatch(/^'requests settle' is violated.\nn2 never answers a put/)
  expect(message).toMatch(/After [\d.]+ s, the suite only waits/)
  expect(message).toContain('uptime: 0 → 1')
  expect(message).not.toMatch(/until 6\d(\.\d+)? s|uptime: \d\d/)
})

it('the full timeline has all of it', { tags: 'slow' }, async () => {
  const { message } = await fail(adapter, { ...options, full: true })
  expect(message).toContain('uptime: 58 → 59')
  expect(message).not.toContain('the suite only waits')
})
