import { crash, ms, percent, seconds } from 'lightcone'
import { program } from 'lightcone/host'
import { checkConformance, simulated } from 'lightcone/inline'
import { describe, expect, it } from 'vitest'
import {
  listOpenRequests,
  OpenRequests,
} from '../../../../src/front-ends/simulated/suites/hanging-requests.ts'
import { findEffect } from '../../../../src/front-ends/simulated/suites/key-value/hanging-writes.ts'
import { UpdateEffects } from '../../../../src/front-ends/simulated/suites/update-effects.ts'
import { createLoggedStore, selectRun } from './key-value/membership/stores.ts'

const fails = /'requests settle' is violated/
const never = () => new Promise(() => {})
const sleep = (delayMs) => new Promise((resolve) => setTimeout(resolve, delayMs))
const strict = { tolerates: { hangingRequests: false } }

async function readSummary(check): Promise<string> {
  return listOpenRequests((await check()).tried, {})[0]?.text ?? 'none'
}

const calm = { corpus: false, seed: 1, servers: [3], swarm: { faults: ['none'], outage: [1] } }

/** A list on `server`. `finish` runs after each update of the kind `slow`. */
function createList(problem, finish, slow = 'submit') {
  const update = (kind) => async (node, item) => {
    await node.call('server', { [kind]: item })
    // The suite's last requests must be acknowledged.
    if (kind === slow && item.startsWith('item')) await finish()
  }
  return {
    server(node) {
      const [added, removed] = [new Set(), new Set()]
      node.onMessage(({ submit, remove }) => {
        if (submit) added.add(submit)
        if (remove) removed.add(remove)
        return [...added].filter((item) => !removed.has(item))
      })
    },
    start: (node) => node,
    submit: update('submit'),
    ...(problem === 'sync' && { remove: update('remove') }),
    async read(node) {
      const items = await node.call('server', {}).catch(never)
      return problem === 'consensus' ? items[0] : items
    },
  }
}

describe.each(['sync', 'replicated-log', 'consensus'])('in %s', { tags: 'slow' }, (problem) => {
  const check = (adapter, options = {}) =>
    checkConformance(problem, adapter, { ...calm, ...options })
  const hanging = createList(problem, never)

  it('a submit that has taken effect must settle', () => check(hanging, { fails }))

  it('a search has a run without faults, even if no seed draws one', async () => {
    const search = { seed: undefined, seeds: 1, swarm: { outage: [1] }, fails }
    const { failingRuns } = await check(hanging, search)
    expect(failingRuns.map(({ plan }) => plan.seed)).toEqual(['no-faults'])
  })

  it('it may take until the deadline', async () => {
    const slow = createList(problem, () => sleep(20_000))
    await check(slow, { deadline: seconds(21) })
    await check(slow, { fails })
  })

  it('it may reject', () => check(createList(problem, () => Promise.reject(new Error('unknown')))))

  it('a replica may ignore it, unless hangingRequests is false, and a pass counts those', async () => {
    const { submit, ...rest } = createList(problem, () => {})
    const ignored = new Set()
    const ignores = (node, item) =>
      node.name === 'n2' && item.startsWith('item') && ignored.add(item)
    const adapter = {
      ...rest,
      submit: (node, item) => (ignores(node, item) ? never() : submit(node, item)),
    }
    expect(await readSummary(() => check(adapter))).toMatch(
      new RegExp(`^${ignored.size} requests that healthy servers had not answered`),
    )
    await check(adapter, {
      ...strict,
      fails: /'requests settle'.*The submit of item\d+ is called on n2/s,
    })
  })

  it('with hangingRequests: false, a read must settle even after faults', async () => {
    const list = createList(problem, () => {})
    const options = { ...strict, swarm: { faults: ['pauses'], outage: [1] } }
    const read = async (node) => {
      const items = await node.call('server', {}, Infinity)
      return problem === 'consensus' ? items[0] : items
    }
    const dropFirst = (node) => (node.load('read') ? read(node) : never(node.save('read', true)))
    await check(
      { ...list, read: dropFirst },
      { ...options, fails: /'requests settle'.*A read is/s },
    )
    expect(await readSummary(() => check({ ...list, read }, options))).toBe('none')
  })

  it.each([
    ['that is tolerated', { tolerates: { hangingRequests: true } }],
    ['the run has a fault', { swarm: { faults: ['pauses'], outage: [1] } }],
    ['the network loses messages', { network: { loss: percent(2) } }],
    ['the network corrupts messages', { network: { corruption: percent(2) } }],
    ['the network repeats messages', { network: { duplication: percent(2) } }],
  ])('it may hang if %s', (_, options) => check(hanging, options))
})

it('a remove that has taken effect must settle', { tags: 'slow' }, () => {
  const adapter = createList('sync', never, 'remove')
  return checkConformance('sync', adapter, { ...calm, fails: /'requests settle'.*The remove of/s })
})

it.each([
  ['a later read lacks the item', ['remove', 'read'], 5],
  ['an earlier read lacks it', ['read', 'remove'], undefined],
  ['another removal may have had that effect', ['remove', 'remove', 'read'], undefined],
])('when a removal is seen if %s', (_, order, seenAt) => {
  const effects = new UpdateEffects()
  const removals = order.map(() => ({ server: 'n1', kind: 'remove', calledAt: 0 }))
  const ends = order.map((step, index) =>
    step === 'read' ? effects.beginRead('n1', removals) : effects.noteCall(removals[index], 'a', 0),
  )
  ends[order.indexOf('read')]([], 5)
  expect(removals[order.indexOf('remove')].seenAt).toBe(seenAt)
})

describe('in key-value', { tags: 'slow' }, () => {
  /** A store on `server`, in which `finish` runs after every second write of one kind. */
  function createStore(finish, slow = 'put') {
    const send =
      (kind) =>
      async (node, key, ...values) => {
        const { result, count } = await node.call('server', { kind, key, values })
        if (kind === slow && count % 2 === 0) await finish()
        return result
      }
    return {
      server(node) {
        const [data, counts] = [new Map(), { put: 0, get: 0, cas: 0, delete: 0 }]
        node.onMessage(({ kind, key, values }) => {
          const isRefused = kind === 'cas' && data.get(key) !== values[0]
          if (kind !== 'get' && !isRefused) data.set(key, values.at(-1))
          const result = kind === 'get' ? (data.get(key) ?? null) : !isRefused
          return { result, count: ++counts[kind] }
        })
      },
      start: (node) => node,
      ...Object.fromEntries(['put', 'get', 'cas', 'delete'].map((kind) => [kind, send(kind)])),
    }
  }
  const check = (adapter, options = {}) =>
    checkConformance('key-value', adapter, { corpus: false, ...selectRun('no-faults'), ...options })

  it.each(['put', 'cas', 'delete'])('a %s that has taken effect must settle', (kind) =>
    check(createStore(never, kind), { fails: new RegExp(`'requests settle'.* ${kind}\\(`, 's') }),
  )

  it('a default search has such a run', () =>
    check(createStore(never), { seed: undefined, tolerates: { duplicates: false }, fails }))

  it('it may take until the deadline', async () => {
    const slow = createStore(() => sleep(60_000))
    await check(slow, { deadline: seconds(61) })
    await check(slow, { fails })
  })

  it('a follower may ignore it, unless hangingRequests is false, and a pass counts those', async () => {
    const { put, ...rest } = createStore(() => {})
    const adapter = {
      ...rest,
      put: (node, key, value) => (node.name === 'n2' ? never() : put(node, key, value)),
    }
    expect(await readSummary(() => check(adapter))).toMatch(/^\d+ requests that healthy servers/)
    await check(adapter, {
      ...strict,
      fails: /'requests settle' is violated.\nn2 never answers a put/,
    })
  })

  it('with hangingRequests: false, any request may take until the deadline', async () => {
    const slow = createStore(() => sleep(60_000), 'get')
    await check(slow, { ...strict, deadline: seconds(61) })
    await check(slow, { ...strict, fails })
  })

  it('with hangingRequests: false, a change of membership must settle', () => {
    const isFirstCall = (log) => log.filter(({ type }) => type === 'call').length === 1
    const { adapter } = createLoggedStore((_call, log) => !isFirstCall(log) || never())
    const fails = /'requests settle' is violated.\nn\d never answers addServer of n4/
    return check(adapter, { ...selectRun('join-and-leave'), ...strict, fails })
  })

  it('it is found although some reads hang too', () => {
    const { get, ...rest } = createStore(never, 'delete')
    const ignoreFirst = (node, key) => {
      const count = (node.load(key) ?? 0) + 1
      node.save(key, count)
      return count > 3 ? get(node, key) : never()
    }
    return check({ ...rest, get: ignoreFirst }, { fails })
  })

  it.each([
    ['that is tolerated', { tolerates: { hangingRequests: true } }],
    ['the run has a fault', selectRun('deposed-leader')],
    ['the members change', { ...selectRun('replace-all'), tolerates: { delays: false } }],
  ])('it may hang if %s', (_, options) => {
    const { addServer, removeServer } = createLoggedStore().adapter
    return check({ ...createStore(never), addServer, removeServer }, options)
  })
})

describe('with hangingRequests: false, a program', { tags: 'slow' }, () => {
  const request = (host, path) => fetch(`http://${host}/${path}`).then((reply) => reply.json())
  const createProgram = (env) => program('./central-server.mjs', { env })
  const createLog = (env) => ({
    server: createProgram({}),
    program: () => createProgram(env),
    submit: (host, item) => request(host, `put/${item}/1`),
    read: (host) => request(host, 'keys'),
  })
  const options = (faults) => ({
    ...calm,
    swarm: { faults: [faults], outage: [1] },
    ...strict,
  })

  it('must answer each request to a log', async () => {
    await checkConformance('replicated-log', createLog({ DROPS: '1' }), {
      ...options('pauses'),
      fails,
    })
    await checkConformance('replicated-log', createLog({}), options('pauses'))
  })

  it('must answer each request to a store', async () => {
    const createStore = (env) => ({
      server: createProgram({}),
      program: () => createProgram(env),
      put: (host, key, value) => request(host, `put/${key}/${value}`),
      get: (host, key) => request(host, `get/${key}`),
    })
    await checkConformance('key-value', createStore({ DROPS: '1' }), {
      ...options('paused-leader'),
      fails,
    })
    await checkConformance('key-value', createStore({}), options('paused-leader'))
  })
})

it('a request is owed only by the incarnation of a serving node that got it', () =>
  simulated({ seeds: 1, corpus: false }, async (sim) => {
    for (const server of ['n1', 'n2']) sim.node(server, () => ({}))
    const requests = new OpenRequests(strict.tolerates)
    await sim.sleep(1)
    requests.add({ server: 'n1' })
    await sim.inject(crash('n1', { lasts: ms(10) }))
    requests.add({ server: 'n1' })
    await sim.sleep(ms(20))
    requests.add({ server: 'n2' })
    expect(requests.createCountLabel(['n1'])).toBe('open requests: 0 in 1')
    requests.add({ server: 'n1' })
    expect(requests.createCountLabel(['n1'])).toBe('open requests: 1 in 1')
  }))

describe('a read shows the effect of a delete', () => {
  const at = (invoked, returned?) => ({
    server: 'n1',
    invoked: { position: invoked },
    ...(returned && { returned: { position: returned } }),
  })
  const put = { kind: 'put', value: 'v1', result: true, ...at(2, 3) }
  const deletion = { kind: 'delete', ...at(4) }
  const read = { kind: 'get', result: null, ...at(6, 7) }

  it.each([
    ['if the key had a value', [put, read], true],
    [
      'even after an earlier delete',
      [{ kind: 'delete', result: true, ...at(0, 1) }, put, read],
      true,
    ],
    ['but not if the key may never have had a value', [{ ...put, result: undefined }, read], false],
    ['nor if another delete is open', [{ kind: 'delete', ...at(0) }, put, read], false],
    ['nor at another server', [put, { ...read, server: 'n2' }], false],
  ])('%s', (_, others, isShown) => {
    expect(findEffect(deletion, [deletion, ...others]) !== undefined).toBe(isShown)
  })
})
