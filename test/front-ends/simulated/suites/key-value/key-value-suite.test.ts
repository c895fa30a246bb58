import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { createAdapter } from '../../../../../bench/stores/adapter.mjs'
import { describePass } from '../../../../../src/front-ends/simulated/suites/key-value/pass-report.ts'
import { findCurrentNode } from '../../../../../src/real-code/inline/node/incarnation.ts'
import type { FaultLog } from '../../../../../src/simulator/simulation/faults/fault-log.ts'
import { catchFailure } from '../../../../real-code/inline/run-once.ts'
import { listKeys } from '../../../../simulator/kernel/emitted-diagnostics.ts'
import {
  check,
  createGossipStore,
  createQuorumStore,
  createRoutedStore,
  createSingleCopyStore,
  fail,
  only,
} from './stores.ts'

it('a failure is shrunk, told in sentences, saved, replayed and passed by the fix', {
  tags: 'slow',
}, async () => {
  const corpus = mkdtempSync(join(tmpdir(), 'lightcone-store-'))
  onTestFinished(() => rmSync(corpus, { recursive: true }))
  const options = { title: 'store', corpus, tolerates: { powerLoss: false } }
  const forgetful = createQuorumStore({ isDurable: false })
  const { message } = await catchFailure(check(forgetful, { ...options, ...only('restarts') }))
  expect(message.split('\n\n')[0]).toMatchInlineSnapshot(`
    "'linearizability' is violated.
    No single copy of "k1" could give these results:
      At 300 ms, put(n1, "k1", "v1") is called, and is acknowledged at 304 ms.
      At 430 ms, get(n2, "k1") is called, and finds no value at 434 ms.
    The faults:
      At 306 ms, n2 is killed, and restarts at once.
      At 306 ms, n3 is killed, and restarts at once.
      At 306 ms, n1 is killed, and restarts 600 ms later.
    If a server refused one of these requests, make the adapter throw. If the store promises less, set consistency in the adapter."
  `)
  expect(message).toMatch(/operation#\d: test: kill the followers/)
  const replay = { ...options, seeds: 1 }
  expect((await fail(forgetful, replay)).message).toContain('still fails')
  await check(createQuorumStore(), { ...replay, diagnostics: { 'stale-failure': 'error' } })
})

it.each([
  ['deposed-read', 'isolated-leader'],
  ['vote-forgotten', 'rival-candidates'],
  ['matches-at-reply', 'outdated-replies'],
])("Raft's bug %s fails in the episode %s", { tags: 'slow' }, async (bug, episode) => {
  const options = {
    ...only(episode),
    seeds: 2,
    tolerates: { crashes: true },
    fails: /linearizability/,
  }
  expect((await check(createAdapter(bug), options)).failed).toBeGreaterThan(0)
})

it('seeds run each episode before the profiles', { tags: 'slow' }, async () => {
  const draw = async (seed) => (await check(createSingleCopyStore(), { seed }))[0]!.plan.parameters
  expect(await draw(2)).toMatchObject({ faults: 'isolated-leader', episodes: 1 })
  expect(await draw(36)).toMatchObject({ episodes: 3 })
  expect(await draw(37)).toMatchObject({ faults: 'all' })
  expect(await draw(51)).toMatchObject({ faults: 'contention', episodes: 1 })
})

describe('tolerates', { tags: 'slow' }, () => {
  const isStop = ({ type }) => type === 'crash' || type === 'kill'
  const forbidden = {
    crashes: isStop,
    majorityCrashes: (fault) => isStop(fault) && fault.node !== 'n1',
    powerLoss: ({ type }) => type === 'crash',
    partitions: ({ type }) => type === 'partition',
    pauses: ({ type }) => type === 'pause',
    delays: ({ type, change }) => type === 'delay' || type === 'clog' || change?.latency,
    loss: ({ change }) => change?.loss,
    duplicates: ({ change, duplicate }) => change?.duplication || duplicate,
    clockDrift: ({ type }) => type === 'clockDrift',
  }
  const listInjectedKinds = async (tolerates) => {
    const store = createGossipStore()
    const logs = new Set<FaultLog>()
    const start = (node, context) => {
      logs.add(findCurrentNode()!.instance.environment.control.faultLog)
      return store.start(node, context)
    }
    const adapter = { ...store, start, consistency: 'eventual' }
    await check(adapter, {
      seeds: [28, 39],
      tolerates: { crashes: true, clockDrift: 100, ...tolerates },
    })
    const faults = [...logs].flatMap(({ entries }) => entries.map(({ fault }) => fault))
    return Object.keys(forbidden).filter((kind) => faults.some(forbidden[kind]))
  }

  it('each kind of fault is injected if it is tolerated', async () => {
    expect(await listInjectedKinds({})).toEqual(Object.keys(forbidden))
  })

  it.each(Object.keys(forbidden))('%s: false holds in episodes and profiles', async (kind) => {
    expect(await listInjectedKinds({ [kind]: false })).not.toContain(kind)
  })
})

describe('a correct store passes', { tags: 'slow' }, () => {
  const options = { seeds: [30, 38], tolerates: { crashes: true } }

  it.each([
    ['with a fixed primary', createSingleCopyStore(), {}],
    [
      "with shards that refuse each other's keys",
      createSingleCopyStore({ isSharded: true }),
      { servers: [1, 2, 4, 5] },
    ],
    ['that takes 40 timeouts to start', createSingleCopyStore({ startUpMs: 12_000 }), {}],
    ['behind a router', createRoutedStore(), { tolerates: { crashes: true, duplicates: false } }],
  ])('%s', async (_, adapter, own) => {
    expect(await check(adapter, { ...options, ...own })).toHaveLength(9)
  })
})

describe('a pass', () => {
  it('names what no run has had, even if it is tolerated', async () => {
    const tolerates = { crashes: true, pauses: false }
    const describeRuns = async (episode) => {
      const adapter = createSingleCopyStore()
      const suite = {
        adapter,
        consistency: 'linearizable',
        tolerates: { ...tolerates, powerLoss: false },
      }
      const runs = await check(adapter, { ...only(episode), tolerates: suite.tolerates })
      return describePass(runs, suite, ['contention', 'restarts']).split('\n').slice(1)
    }
    expect(await describeRuns('contention')).toMatchInlineSnapshot(`
      [
        "Not tried: crashes; crashes of a majority; partitions; lost messages; duplicate messages; late messages; clock drift; power loss (set tolerates.powerLoss to true); pauses (set tolerates.pauses to true); deletions (add delete to the adapter); lists of members (add members to the adapter); other cluster sizes (set servers); membership changes (add addServer and removeServer to the adapter); 1 of the suite's 2 patterns of faults (raise seeds).",
        "Off by default: servers that stay down (add 'crash' to tolerates.permanent); clock jumps (add 'clockJump' to tolerates.permanent).",
      ]
    `)
    expect((await describeRuns('restarts'))[0]).toMatch(/^Not tried: power loss .* cas; /)
  })

  it('counts its rough runs', { tags: 'slow' }, async () => {
    const runs = await check(createSingleCopyStore(), { seeds: 5 })
    const suite = { adapter: {}, consistency: 'linearizable', tolerates: {} }
    expect(describePass(runs, suite, [])).toMatch(
      /^Passed as 'linearizable': 5 seeds .*; 2 runs with harsher conditions/,
    )
  })

  it('counts neither the skipped runs nor the servers that refuse reads', async () => {
    const suite = { adapter: {}, consistency: 'eventual', tolerates: {} }
    const skipped = await check(createRoutedStore(15_000), only('lossy'))
    const runs = await check({ ...createSingleCopyStore(), consistency: 'eventual' }, { seeds: 2 })
    const tried = new Set([...skipped.tried, ...runs.tried])
    const both = Object.assign([...skipped, ...runs], { tried, batch: runs.batch })
    expect(describePass(both, suite, ['lossy'], true)).toMatch(
      /2 seeds.*Not checked: the copies.*1 of the suite's 1 patterns of faults \(leave out swarm.faults/s,
    )
  })

  it('warns if the faults have missed the store', async () => {
    const error = await fail(createSingleCopyStore({ startUpMs: 5_000 }), {
      seeds: 2,
      diagnostics: 'error',
    })
    expect(listKeys(error.diagnostics)).toEqual(
      ['replication', 'takeover', 'timeout'].map((subject) => `not-exercised:${subject}`),
    )
  })

  it('of one server has no warning on replication if servers join', { tags: 'slow' }, async () => {
    const values = (node) => node.load('values') ?? {}
    const adapter = {
      start(node) {
        node.onMessage(({ key, value }) => {
          if (value) node.save('values', { ...values(node), [key]: value })
          return values(node)[key] ?? null
        })
        return node
      },
      put: (node, key, value) => node.call('n1', { key, value }),
      get: (node, key) => node.call('n1', { key }),
    }
    const options = { seeds: 3, servers: [1], diagnostics: 'error' }
    expect(listKeys((await fail(adapter, options)).diagnostics)).toEqual([
      'not-exercised:replication',
    ])
    await check(
      { ...adapter, addServer: (node, name) => node.call(name, { key: 'x' }) },
      { ...options, seeds: 5 },
    )
  })

  it('warns if setup outlasts the time before the faults', async () => {
    const options = {
      ...only('lossy'),
      tolerates: { duplicates: false },
      diagnostics: { 'not-checked': 'error' },
    }
    await check(createRoutedStore(5_000), options)
    const error = await fail(createRoutedStore(15_000), options)
    expect(listKeys(error.diagnostics)).toEqual(['not-checked:setup'])
  })
})
