import { expect, it } from 'vitest'
import { batchFromRun, mergeBatches } from '../../../src/search/campaign/batch.ts'
import { describeIgnoredMessages } from '../../../src/search/campaign/ignored-messages.ts'
import { ms, seconds } from '../../../src/simulator/kernel/time.ts'
import { defineNode, defineProgram } from '../../../src/simulator/node/define-node.ts'
import { scenario } from '../../../src/simulator/simulation/scenario/define-scenario.ts'
import { simulate } from '../../../src/simulator/simulation/simulate.ts'
import { listKeys } from '../../simulator/kernel/emitted-diagnostics.ts'

type Message = { type: 'ping' } | { type: 'rumour' } | { type: 'news' }

const sender = defineNode<Record<never, never>, Message>('sender', {
  initial: () => ({}),
  boot(_state, ctx) {
    for (const type of ['ping', 'rumour', 'news'] as const) ctx.broadcast({ type }, ['b', 'c', 'd'])
  },
})

const misspelt = { pign() {}, news() {} }
const receiver = defineNode<Record<never, never>, Message>('receiver', {
  initial: () => ({}),
  on: misspelt,
})
const sleeper = defineProgram<Record<never, never>, Message>('sleeper', {
  initial: () => ({}),
  *run(_state, ctx) {
    yield* ctx.sleep(ms(500))
  },
})

it('unhandled messages are reported by node kind and type, except for empty handlers and nodes without any', () => {
  const world = scenario({
    title: 'Who listens',
    nodes: { a: sender(), b: receiver(), c: receiver(), d: sleeper() },
    until: seconds(1),
  })
  const runs = [1, 2].map((seed) => batchFromRun(world, simulate(world, { seed })))
  const { ignored } = mergeBatches(...runs)
  expect(ignored).toEqual({ receiver: { ping: 4, rumour: 4 } })
  const diagnostics = describeIgnoredMessages(world, ignored)
  expect(listKeys(diagnostics)).toEqual([
    'unhandled-message:receiver/ping',
    'unhandled-message:receiver/rumour',
  ])
  expect(diagnostics.map(({ message }) => message)).toEqual([
    "the node 'receiver' has no handler for 'ping': 4 messages were ignored. It has one for 'pign': is that a typo?",
    "the node 'receiver' has no handler for 'rumour': 4 messages were ignored. If that is intended, add an empty handler: rumour() {}.",
  ])
})
