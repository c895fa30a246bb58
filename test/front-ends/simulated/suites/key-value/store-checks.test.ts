import { seconds } from 'lightcone'
import { program } from 'lightcone/host'
import 'lightcone/inline'
import { describe, expect, it } from 'vitest'
import { check, createQuorumStore, createSingleCopyStore, fail, only } from './stores.ts'

async function request(host, key, value = '') {
  const response = await fetch(`http://${host}/${key}/${value}`)
  if (response.status === 503) throw new Error('refused')
  return response.json()
}

const get = async (host, key) => (await request(host, key)).value
const files = { program: () => program('./file-server.mjs'), put: request, get }

describe('a mistake in the adapter is a usage error', () => {
  const send = (host, key, value) => fetch(`http://${host}/${key}/${value}`)
  const mistakes = {
    'a wrong port': [{ put: (host) => fetch(`http://${host}:81`) }, /No write.*ECONNREFUSED/s],
    'a put that never succeeds': [
      { put: (host, key, value) => send(host, key, value).then(({ status }) => status === 201) },
      /No write.*n1 answered: 200 OK/s,
    ],
    'a put that returns its refusal': [{ put: send }, /status 503.*not the leader/s],
    'a refusal in the data of a response': [
      { put: async () => ({ data: { success: false } }) },
      /if the server refuses/,
    ],
    'a quoted value': [
      { get: async (host, key) => JSON.stringify(await get(host, key)) },
      /very string.*answered: 200 OK {"value":"v1"}/s,
    ],
    'a wrapped value': [{ get: request }, /very string.*answered: 200 OK/s],
    'a wrong field': [
      { get: async (host, key) => (await request(host, key)).data },
      /cannot be read.*finds no value.*{"value":"v1"}/s,
    ],
    'a programming error': [
      { get: async (host, key) => (await request(host, key)).data.value },
      /programming error.*Cannot read.*answered: 200 OK/s,
    ],
    'an error for a missing key': [
      { get: async (host, key) => (await get(host, key)) ?? Promise.reject(new Error('404')) },
      /missing key.*no such key/s,
    ],
    'a cas without a result': [{ cas: () => {} }, /true or false/],
    'a cas that always throws': [{ cas: () => Promise.reject(new Error('501')) }, /No cas.*501/s],
    'a setup that always throws': [
      { setup: () => request('n2', 'join') },
      /setup.*not the leader/s,
    ],
    'a setup that hangs': [{ setup: () => new Promise(() => {}) }, /setup has not returned/],
    'a program without a result': [{ program: () => {} }, /result of program/],
  } as const

  it.each(Object.keys(mistakes))('%s', async (name) => {
    const [members, pattern] = mistakes[name]
    const error = await fail({ ...files, ...members }, { deadline: seconds(1) })
    expect([error.name, error.message]).toEqual(['UsageError', expect.stringMatching(pattern)])
  })

  it('also if the test begins with a profile', async () => {
    const error = await fail({ ...files, ...mistakes['a quoted value'][0] }, only('all'))
    expect(error.name).toBe('UsageError')
  })

  it.each([false, true])(
    'one port of localhost on all servers, with sharedLocalhost: %s',
    async (sharedLocalhost) => {
      const put = (_, key, value) => request('localhost', key, value)
      const options = { deadline: seconds(1), network: { sharedLocalhost } }
      const { message } = await fail({ ...files, put }, options)
      expect(message).toContain('several other nodes bind that port')
      expect(message).not.toContain('sharedLocalhost: true')
    },
  )

  it.each(['put', 'setup'])('a %s at a port of localhost that is not shared', async (member) => {
    const adapter = { ...files, [member]: () => request('localhost', 'k', 'v') }
    const { message } = await fail(adapter, { deadline: seconds(1), servers: [1] })
    expect(message).toContain('sharedLocalhost: true')
  })

  it('a timeout in milliseconds', async () => {
    const error = await fail(createSingleCopyStore({ startUpMs: 3_000 }), { timeout: 5_000 })
    expect(error.message).toContain('ms(5000)')
  })

  it('servers that share memory', async () => {
    let shared: Map<string, string>
    const adapter = {
      start: () => (shared = new Map()),
      put: (_, key, value) => shared.set(key, value),
      get: (_, key) => shared.get(key),
    }
    expect((await fail(adapter)).message).toContain('share memory')
  })

  it('both start and program', () => {
    expect(() => check({ ...files, start: () => ({}) })).toThrow('either start or program')
  })
})

it('a violation in the run that tries the adapter is a failure', { tags: 'slow' }, async () => {
  const error = await fail({ ...createSingleCopyStore(), cas: () => false }, only('paused-leader'))
  expect([error.name, error.seed]).toEqual(['ConformanceError', 'adapter-check'])
})

it('a store without fsync survives kills, but no loss of power', { tags: 'slow' }, async () => {
  const options = { ...only('restarts'), seeds: 4 }
  await check(files, { ...options, tolerates: { powerLoss: false } })
  const fails = /n1 loses power.*powerLoss: false/s
  expect(
    (await check(files, { ...options, tolerates: { crashes: true }, fails })).failed,
  ).toBeGreaterThan(0)
})

describe('progress', () => {
  const fails = /'clients make progress'/

  it.each([
    ['put', 'linearizable'],
    ['get', 'linearizable'],
    ['get', 'eventual'],
  ])(
    'a store that refuses each %s after a restart fails as %s',
    { tags: 'slow' },
    async (kind, consistency) => {
      const base = createSingleCopyStore()
      const start = async (node, context) => {
        const broken = node.load('started') && { [kind]: () => Promise.reject(new Error('busy')) }
        node.save('started', true)
        return { ...(await base.start(node, context)), ...broken }
      }
      const options = { ...only('restarts'), tolerates: { crashes: true }, fails }
      expect((await check({ ...base, start, consistency }, options)).failed).toBe(1)
    },
  )

  it('a store that starts in only some seeds fails, and its adapter is not blamed', async () => {
    const base = createSingleCopyStore()
    const start = (node, context) =>
      context.nodes.length === 2 ? new Promise(() => {}) : base.start(node, context)
    const options = { servers: [3, 3, 2], fails: /'the store starts'/ }
    expect((await check({ ...base, start }, options)).failed).toBeGreaterThan(0)
  })

  it.each(['minority-down', 'liveness'])(
    'under %s, a majority must suffice',
    { tags: 'slow' },
    async (profile) => {
      const options = { ...only(profile), seeds: 2, tolerates: { permanent: ['crash'] } }
      await check(createQuorumStore(), options)
      expect(
        (await check(createQuorumStore({ quorum: 3 }), { ...options, fails: /No write/ })).failed,
      ).toBeGreaterThan(0)
    },
  )
})
