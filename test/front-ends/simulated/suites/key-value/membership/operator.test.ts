import { crash, ms, seconds } from 'lightcone'
import { describe, expect, it } from 'vitest'
import { simulateVariants } from '../../../../../../src/front-ends/simulated/simulated.ts'
import {
  changesMembers,
  episodes,
} from '../../../../../../src/front-ends/simulated/suites/key-value/episodes.ts'
import { StoreRun } from '../../../../../../src/front-ends/simulated/suites/key-value/store-run.ts'
import { findCurrentNode } from '../../../../../../src/real-code/inline/node/incarnation.ts'
import { listKeys } from '../../../../../simulator/kernel/emitted-diagnostics.ts'
import { check, fail } from '../stores.ts'
import { createLoggedStore, type Entry, refuse, selectRun } from './stores.ts'

const changingEpisodes = Object.keys(episodes).filter(changesMembers)
const timeout = ms(300)

async function logRun(episode, change?, options = {}, members = {}) {
  const { adapter, runs } = createLoggedStore(change, members)
  const { seed } = selectRun(episode)
  await check(adapter, { seed, seeds: undefined, tolerates: { crashes: true }, ...options })
  return readRun(runs.get(seed)!)
}

async function logSteps(steps, change?, members = {}) {
  const { adapter, runs } = createLoggedStore(change, members)
  const settings = {
    adapter,
    consistency: 'linearizable',
    tolerates: { crashes: true, permanent: ['crash'] },
    nodes: ['n1', 'n2', 'n3'],
    spares: ['n4', 'n5', 'n6'],
    timeout,
    deadline: seconds(3),
    delayMax: 0,
    faultPeriod: null,
    isRough: true,
  }
  await simulateVariants(
    { seed: 1, corpus: false, budget: 0, operations: () => steps },
    (sim) => new StoreRun(sim, settings).run(),
    () => ({}),
    { listLaterNodes: () => settings.spares },
  )
  return readRun(runs.get('1')!)
}

function readRun({ log, control }) {
  const switchedOff = control.faultLog.entries.filter(({ fault }) => fault.type === 'remove')
  return { log, switchedOff, faults: control.faultLog.entries }
}

/** Refuses the change, and ends the new server for good. */
function exitJoiner({ name }): never {
  findCurrentNode()!.instance.environment.control.inject(crash(name))
  refuse()
}

const select = (log: Entry[], type, method?) =>
  log.filter((entry) => entry.type === type && (!method || entry.method === method))
const findReturn = (log, method, name) =>
  log.findIndex(
    (entry) => entry.type === 'return' && entry.method === method && entry.name === name,
  )
const countCalls = (log, { method, name }) =>
  select(log, 'call', method).filter((call) => call.name === name).length

/** How a store may answer. Each completes every change in the end. */
const habits = {
  'returns at once': () => {},
  'returns once it has reached the other server': ({ node, name }) =>
    name === node.name || node.call(name, 'hello').then(() => {}),
  'returns false twice': (call, log) => countCalls(log, call) > 2,
  'refuses once': (call, log) => countCalls(log, call) > 1,
  'takes twenty timeouts': () => new Promise((resolve) => setTimeout(resolve, 6_000)),
  'never answers the first call': (call, log) => countCalls(log, call) > 1 || new Promise(() => {}),
}

function expectRules({ log, switchedOff }): void {
  const initial = ['n1', 'n2', 'n3']
  const added = [...new Set(select(log, 'return', 'addServer').map(({ name }) => name))]
  for (const [index, { type, server, list, at }] of log.entries()) {
    // The suite learns of a return in a later event of the same instant.
    const removal = findReturn(
      log.filter((entry) => entry.at < at),
      'removeServer',
      server,
    )
    const addition = findReturn(log.slice(0, index), 'addServer', server)
    if (type === 'start' || type === 'request' || type === 'call') expect(removal).toBe(-1)
    if ((type === 'request' || type === 'call') && !initial.includes(server))
      expect(addition).not.toBe(-1)
    if (type === 'call') expect(list!.length).toBeGreaterThanOrEqual(initial.length)
  }
  for (const name of added) {
    const index = log.findIndex(({ type, server }) => type === 'start' && server === name)
    const known = log[index]!.list!
    expect([...known, name]).toEqual([...known, name].map((_, at) => `n${at + 1}`))
    expect(countCalls(log.slice(0, index), { method: 'removeServer', name: known.at(-1) })).toBe(0)
  }
  const removed = new Set(select(log, 'return', 'removeServer').map(({ name }) => name))
  expect(switchedOff.map(({ fault }) => fault.node)).toEqual([...removed])
  for (const { at } of switchedOff)
    expect(select(log, 'return').filter((it) => it.at > at - timeout && it.at < at)).toEqual([])
}

describe.each(Object.keys(habits))('with a store that %s', { tags: 'slow' }, (habit) => {
  it.each(changingEpisodes)('%s keeps the rules', async (episode) => {
    const members = episodes[episode].needsMemberLists ? { members: refuse } : {}
    const options = { diagnostics: { 'not-exercised:members': 'off' } }
    const run = await logRun(episode, habits[habit], options, members)
    expect(select(run.log, 'return', 'addServer').length).toBeGreaterThan(0)
    expectRules(run)
  })
})

describe('a list of steps, as shrinking may leave it,', () => {
  const start = { type: 'start-server' }
  const leave = (node) => ({ type: 'select-leaver', node })
  const request = { type: 'request-change', to: ['leader', 'first', 'second'] }
  const listChanged = ({ log }) => select(log, 'return').map(({ name }) => name)

  it.each([
    ['removes no server of a cluster that has not grown', [leave('oldest')], []],
    ['adds no server whose seed has left', [start, leave('newest'), start], ['n4', 'n4']],
    ['completes a change before the next', [start, start, leave('oldest')], ['n4', 'n5', 'n1']],
  ])('%s', async (_, steps, changed) => {
    const run = await logSteps(steps)
    expect(listChanged(run)).toEqual(changed)
    expectRules(run)
  })

  it('sends nothing to a server that is removed within a step', async () => {
    const update = { type: 'update', to: request.to, count: 200, seed: 1 }
    const removeLate = () => new Promise((resolve) => setTimeout(resolve, 20))
    const run = await logSteps([start, leave('oldest'), request, update], removeLate)
    expect(listChanged(run)).toEqual(['n4', 'n1'])
    expectRules(run)
  })

  it.each([
    ['settle', { type: 'settle', rotation: 0 }],
    ['exclude', { type: 'exclude', role: 'first' }],
  ])('demands no write in %s while a change is open and a server is down', async (_, step) => {
    const run = await logSteps([start, request, step], exitJoiner, { put: refuse })
    expect(listChanged(run)).toEqual([])
  })

  it('demands a write of a refused key although a change is open, unless a server is down', {
    tags: 'slow',
  }, async () => {
    const { put } = createLoggedStore().adapter
    const putEarly = (node, key, value) =>
      key !== 'x' || /^v[12]$/.test(value) ? put(node, key, value) : refuse()
    const write = { type: 'write', to: 'leader', key: 'shared' }
    const steps = [write, write, start, { type: 'wait', lasts: 2 }, write]
    await expect(logSteps(steps, refuse, { put: putEarly })).rejects.toThrow('No write of "x"')
    expect(listChanged(await logSteps(steps, exitJoiner, { put: putEarly }))).toEqual([])
  })

  it('demands no write while a removal that has returned may have been undone', async () => {
    const { put } = createLoggedStore().adapter
    const returnOnce = (call, log) => call.name !== 'n5' && countCalls(log, call) === 1
    const putEarly = (node, key, value) => (value === 'v1' ? put(node, key, value) : refuse())
    const write = { type: 'write', to: 'leader', key: 'fresh' }
    const overlapping = [start, { ...leave('oldest'), overlaps: true }, request, request]
    const run = await logSteps([write, start, request, ...overlapping], returnOnce, {
      put: putEarly,
    })
    expect(listChanged(run)).toEqual(['n4', 'n1'])
  })

  it('lets a write hang only if the members change', { tags: 'slow' }, async () => {
    const { put, get } = createLoggedStore().adapter
    const hang = async (node, key, value) => {
      await put(node, key, value)
      if (value === 'v1') await new Promise(() => {})
    }
    const write = { type: 'write', to: 'leader', key: 'fresh' }
    // Only a second read shows that the write has taken effect.
    const refuseFirst = (node, key) => {
      const isFirst = node.load(key) === undefined
      node.save(key, true)
      return isFirst ? refuse() : get(node, key)
    }
    const members = { put: hang, get: refuseFirst }
    await logSteps([write, start, request], undefined, members)
    await expect(logSteps([write], undefined, members)).rejects.toThrow('requests settle')
  })

  describe('keeps the faults between two changes', () => {
    const cut = { type: 'partition', from: ['second'], to: ['leader'] }
    const next = { ...leave('first'), keepsFaults: true }
    const pause = { type: 'wait', lasts: 1 }
    const logChanges = async (second, change?) => {
      const probe = async (call, log) => {
        if (call.server === 'n1' && call.method === 'removeServer') {
          const [{ status }] = await Promise.allSettled([call.node.call('n3', 'hello', ms(50))])
          log.push({ type: 'probe', reachesN3: status === 'fulfilled' })
        }
        return change?.(call, log)
      }
      const { log } = await logSteps([cut, start, request, pause, second, request, pause], probe)
      return select(log, 'probe').map(({ reachesN3 }) => reachesN3)
    }
    const refuseFirst = (call, log) => call.name !== 'n4' || countCalls(log, call) > 1

    it('if all calls of the first have returned', async () => {
      expect(await logChanges(next)).toEqual([false])
    })

    it('but not if one has failed, and may still take effect', async () => {
      expect(await logChanges(next, refuseFirst)).toEqual([true])
    })

    it('or else repeats the second, as after an overlap', async () => {
      expect(await logChanges({ ...next, overlaps: true }, refuseFirst)).toEqual([false, true])
    })
  })

  it('starts no server after a change that never returned', async () => {
    const { log } = await logSteps([start, start], refuse)
    expect(select(log, 'start').map(({ server }) => server)).toEqual(['n1', 'n2', 'n3', 'n4'])
  })

  it('repeats a call that was open when another change began', async () => {
    const addLate = () => new Promise((resolve) => setTimeout(resolve, 20))
    const run = await logSteps([start, request, { ...start, overlaps: true }], addLate)
    expect(listChanged(run)).toEqual(['n4', 'n4', 'n5'])
  })

  it('lets a restarted server join by itself before it repeats a call', async () => {
    const kill = { type: 'kill', nodes: ['changed'] }
    const { log } = await logSteps([start, kill])
    const restart = select(log, 'start').at(-1)!
    expect(select(log, 'call')[0]!.at).toBeGreaterThanOrEqual(restart.at + timeout / 2)
  })
})

it('replace-all leaves no original server, at every size', { tags: 'slow' }, async () => {
  const { adapter, runs } = createLoggedStore()
  await check(adapter, { seeds: 8, servers: [1, 3, 5], tolerates: { duplicates: false } })
  const labels = [...runs.keys()].filter((seed) => seed.startsWith('rough')).slice(0, 3)
  expect(labels).toEqual([1, 2, 3].map((number) => selectRun('replace-all', number).seed))
  expect(labels.map((seed) => select(runs.get(seed)!.log, 'return').at(-1)!.list)).toEqual([
    ['n2'],
    ['n4', 'n5', 'n6'],
    ['n6', 'n7', 'n8', 'n9', 'n10'],
  ])
})

it('a slow call is awaited, so that it cannot undo a later change', { tags: 'slow' }, async () => {
  const { log } = await logRun('replace-all', habits['takes twenty timeouts'])
  const types = log.filter(({ method }) => method).map(({ type }) => type)
  expect(types).toEqual(Array.from({ length: 6 }, () => ['call', 'return']).flat())
})

describe('overlapping changes', () => {
  const listCalls = (log) => select(log, 'call').map(({ name, list }) => `${name}: ${list}`)

  it('count only once they have been repeated', async () => {
    const { log } = await logRun('overlapping-changes')
    expect(listCalls(log)).toEqual([
      'n4: n1,n2,n3,n4',
      'n5: n1,n2,n3,n5',
      'n4: n1,n2,n3,n4',
      'n5: n1,n2,n3,n4,n5',
    ])
    const firstRequest = log.findIndex(({ type, server }) => type === 'request' && server === 'n4')
    expect(select(log.slice(0, firstRequest), 'return')).toHaveLength(4)
  })

  it('may be accepted in the other order', { tags: 'slow' }, async () => {
    const change = ({ name }, log) => name === 'n5' || findReturn(log, 'addServer', 'n5') >= 0
    const isRepeated = (call, log) => countCalls(log, call) > 1 && change(call, log)
    const { log } = await logRun('overlapping-changes', isRepeated)
    expect(select(log, 'return').map(({ name }) => name)).toEqual(['n5', 'n4'])
  })

  it('have no run if they are not tolerated', { tags: 'slow' }, async () => {
    const { adapter, runs } = createLoggedStore(habits['returns false twice'])
    await check(adapter, { seeds: 50, tolerates: { duplicates: false, overlappingChanges: false } })
    const logs = [...runs.values()].map(({ log }) => log)
    expect(logs.filter((log) => select(log, 'call').length > 0).length).toBeGreaterThan(8)
    for (const log of logs) {
      let open: string | undefined
      for (const { type, name } of log.filter((entry) => entry.method)) {
        expect(open ?? name).toBe(name)
        open = type === 'call' ? name : undefined
      }
    }
  })
})

it('a failed call is repeated only after the faults and the delayed messages', async () => {
  const start = (node) => {
    setInterval(() => node.send('server', { key: 'heartbeat' }), 10)
    return node
  }
  const isFourthCall = (call, log) => countCalls(log, call) > 3
  const { log, faults } = await logRun('late-writes', isFourthCall, {}, { start })
  const delay = faults.find(({ fault }) => fault.type === 'delay')
  expect(select(log, 'call')[3]!.at).toBeGreaterThan(delay.at + delay.fault.by)
})

describe('a change that never returns', { tags: 'slow' }, () => {
  const options = { deadline: seconds(3) }
  const refuseRemoval = ({ method }) => method === 'addServer' || refuse()

  it('is repeated at each member, and is the last of its run', async () => {
    const { log, switchedOff } = await logRun('replace-all', refuseRemoval, options)
    const removals = select(log, 'call', 'removeServer')
    expect(new Set(removals.map(({ server }) => server)).size).toBe(4)
    expect(new Set(select(log, 'call').map(({ name }) => name))).toEqual(new Set(['n4', 'n1']))
    expect(select(log, 'start').map(({ server }) => server)).not.toContain('n5')
    expect(switchedOff).toEqual([])
  })

  it('keeps a server on whose own removal is complete', async () => {
    const { log, switchedOff } = await logRun('rival-changes', ({ name }) => name !== 'n5', options)
    expect(select(log, 'return', 'removeServer')).toHaveLength(1)
    expect(switchedOff).toEqual([])
  })

  describe.each(['linearizable', 'read-after-write', 'eventual'])('as %s', (consistency) => {
    const { put, get } = createLoggedStore().adapter
    const findLeader = (node) => node.call('server', { key: 'leader' })
    const guard = (request) => async (node, key, value) =>
      ((await findLeader(node)) ?? node.name) === node.name ? request(node, key, value) : refuse()
    const members = { consistency, put: guard(put), get: guard(get) }
    const makeLeader = ({ node, name }) => node.call('server', { key: 'leader', value: name })

    it('fails a store that stops answering', async () => {
      const stick = (call) => makeLeader(call).then(refuse)
      const fails = /clients make progress.*repeated at every server/s
      const { log } = await logRun('grow-and-shrink', stick, { ...options, fails }, members)
      expect(select(log, 'call').at(-1)!.server).toBe('n4')
    })

    it('is completed by the new server, if that has become the leader', async () => {
      const change = async (call) => {
        if (!(await findLeader(call.node))) await makeLeader(call)
        return call.server === 'n4' || refuse()
      }
      const { log } = await logRun('overlapping-changes', change, options, members)
      expect(select(log, 'return').map(({ name }) => name)).toEqual(['n4', 'n5'])
    })

    it('passes a leader that refuses to leave, and goes on serving', async () => {
      const change = (call) => call.method === 'addServer' || makeLeader(call).then(refuse)
      const { log } = await logRun('replace-all', change, options, members)
      expect(select(log, 'return').map(({ name }) => name)).toEqual(['n4'])
    })
  })

  it('leaves its server out of the final comparison', async () => {
    const dropData = ({ method, name, node }) => {
      if (method === 'addServer') return
      if (node.name === name) node.save('hasLeft', true)
      refuse()
    }
    const { get } = createLoggedStore().adapter
    const { log } = await logRun('join-and-leave', dropData, options, {
      consistency: 'eventual',
      get: (node, key) => (node.load('hasLeft') ? null : get(node, key)),
    })
    expect(select(log, 'call', 'removeServer').map(({ server }) => server)).toContain('n4')
  })

  it.each([
    ['most', refuse, ['not-exercised:membership']],
    ['a third', refuseRemoval, []],
  ])('is a warning if it is %s of all', async (_, change, keys) => {
    const diagnostics = { 'not-exercised:membership': 'error' }
    const swarm = { faults: ['join-and-leave'] }
    const found = await check(createLoggedStore(change).adapter, {
      ...options,
      seeds: 2,
      swarm,
      diagnostics,
    }).then(
      () => [],
      (error) => listKeys(error.diagnostics),
    )
    expect(found).toEqual(keys)
  })
})

describe('the adapter is refused', () => {
  const { adapter } = createLoggedStore()
  const mistakes = [
    ['always throws', refuse, (method) => `No ${method} returns within 3 s.*not now.*is repeated`],
    ['never settles', () => new Promise(() => {}), (method) => `No ${method}.*has not returned`],
    ['returns its refusal', () => ({ ok: false }), (method) => `${method}.*if the server refuses`],
    ['has a bug', (node) => node.missing(), (method) => `${method}.*programming error`],
  ] as const

  describe.each(['addServer', 'removeServer'])('if %s', (method) => {
    it.each(mistakes)('%s', async (_, member, getPattern) => {
      const error = await fail({ ...adapter, [method]: member }, { deadline: seconds(3) })
      expect(error.name).toBe('UsageError')
      expect(error.message).toMatch(new RegExp(getPattern(method), 's'))
    })
  })

  it('if it has removeServer alone', () => {
    expect(() => check({ ...adapter, addServer: undefined })).toThrow(/to have addServer/)
  })

  it('if the seed names an episode that needs a function that it lacks', () => {
    const options = { ...selectRun('replace-all'), seeds: undefined }
    expect(() => check({ ...adapter, removeServer: undefined }, options)).toThrow(
      'names no episode that applies',
    )
  })
})

it('an adapter without removeServer only grows', async () => {
  const { log } = await logRun('grow-and-shrink', undefined, {}, { removeServer: undefined })
  expect(select(log, 'call').map(({ name }) => name)).toEqual(['n4', 'n5'])
})
