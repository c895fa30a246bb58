import { checkConformance } from 'lightcone/inline'
import { describe, expect, it } from 'vitest'
import { catchFailure } from '../../../real-code/inline/run-once.ts'
import { emptyFolder } from '../../../real-code/programs/inline-programs.ts'
import { createSingleCopyStore } from './key-value/stores.ts'
import { createInlineRaft, createRaftPrograms } from './raft-adapters.mjs'

const defaults = { corpus: false, servers: [3], tolerates: { crashes: true } }
const check = (adapter, options) =>
  checkConformance('replicated-log', adapter, { ...defaults, ...options })
const fails = /state machine safety|is lost/

describe.each([
  ['split-votes', 'forgets its vote'],
  ['comebacks', 'commits old entries'],
])('the profile %s', { tags: 'slow' }, (profile, bug) => {
  const options = { seed: 1, swarm: { faults: [profile] }, network: { sharedLocalhost: true } }

  it(`fails a class that ${bug}, and passes its fix`, async () => {
    await check(createInlineRaft(bug), { ...options, fails })
    await check(createInlineRaft(), options)
  })

  it(`fails a program on HTTP that ${bug}`, () =>
    check(createRaftPrograms(bug), { ...options, fails }))
})

it('comebacks passes a store whose heartbeats have no name', () => {
  const store = createSingleCopyStore()
  const start = (node, context) => {
    node.onMessage(() => {})
    setInterval(() => context.peers.map((peer) => node.send(peer, Uint8Array.of(1))), 100)
    return store.start(node, context)
  }
  const options = { ...defaults, seed: 1, swarm: { faults: ['comebacks'] } }
  return checkConformance('key-value', { ...store, start }, options)
})

it.each([
  ['split-votes', { tolerates: {} }],
  ['split-votes', { tolerates: { majorityCrashes: false } }],
  ['split-votes', { tolerates: { crashes: true, pauses: false } }],
  ['comebacks', { tolerates: { partitions: false } }],
  ['comebacks', { tolerates: { delays: false } }],
  ['comebacks', { network: { order: 'fifo' } }],
])('there is no profile %s with %j', (profile, options) => {
  expect(() => check(createInlineRaft(), { ...options, swarm: { faults: [profile] } })).toThrow(
    /swarm.faults/,
  )
})

describe('a log as real code', { tags: 'slow' }, () => {
  it('gets rough runs, whose saved failure guards it under any profiles', async () => {
    const options = { corpus: emptyFolder(), seeds: 16, swarm: { outage: [1] }, budget: 1 }
    const faulty = createInlineRaft('commits old entries')
    const title = 'Figure 8'
    const found = await catchFailure(check(faulty, { ...options, title, tolerates: {} }))
    expect(found.seed).toMatch(/^rough run/)
    const calm = { ...options, title, tolerates: {}, seeds: 1, swarm: { faults: ['none'] } }
    await expect(check(faulty, calm)).rejects.toThrow(fails)
    await check(createInlineRaft(), calm)
  })

  it("gets no warning of the suite's own triggers", () =>
    check(createInlineRaft(), {
      seeds: 2,
      swarm: { faults: ['partitions'], outage: [5] },
      diagnostics: 'error',
    }))
})
