import {
  cluster,
  defineNode,
  defineProgram,
  ms,
  scenario,
  seconds,
  traceProperty,
  verify,
} from 'lightcone'
import { expect, it } from 'vitest'
import { verifyWithShards } from '../../shards/in-process.ts'

/** Outputs each message that it gets, and keeps no state: only the outputs tell states apart. */
const echo = defineNode('echo', {
  initial: () => ({}),
  on: { say: (_state, { words }, ctx) => ctx.output({ type: 'heard', from: ctx.from, words }) },
})

const speaker = defineProgram('speaker', {
  initial: () => ({}),
  *run(_state, ctx) {
    yield* ctx.sleep(ms(1))
    const operation = ctx.invoke(ctx.self)
    ctx.output({ type: 'said' })
    ctx.send('echo', { type: 'say', words: ctx.self === 'n1' ? { a: 1, b: 1 } : { b: 1, a: 1 } })
    yield* ctx.sleep(ms(1))
    ctx.complete(operation)
  },
})

const createScenario = (options, bounds = {}) =>
  scenario({
    title: 'Two speakers and an echo',
    nodes: { ...cluster(2, speaker()), echo: echo() },
    until: seconds(1),
    holds: [traceProperty('allowed', { memory: () => [], ...options })],
    verify: bounds,
  })

/** Forbids one sequence of outputs, each named by its sender or else its node. */
const forbidSequence = (forbidden: string) => ({
  onOutput(seen, { node, value }) {
    seen.push(value.from === undefined ? node : `from ${value.from}`)
    return seen.join() !== forbidden
  },
})

it.each([
  ['n1,n2,from n2,from n1', {}, 'violated'],
  ['n2,from n2,n1,from n1', {}, 'violated'],
  ['n1,from n2', {}, 'verified'],
  ['n1,from n1,from n1', {}, 'verified'],
  ['n1,from n1,from n1', { duplicates: 1 }, 'violated'],
  ['n1,from n1,from n1,from n1', { network: 'set', depth: 4 }, 'violated'],
  ['n1,n1', { crashes: 1 }, 'violated'],
])('the outputs %s within %o: %s, with any reductions and threads', (sequence, bounds, verdict) => {
  const model = createScenario(forbidSequence(sequence), bounds)
  const results = [
    verify(model),
    verify(model, { reductions: { sleep: true } }),
    verify(model, { order: 'depth' }),
    verifyWithShards(2, model),
  ]
  expect(results.map((result) => result.verdict)).toEqual(results.map(() => verdict))
  expect(results[0].violations.every(({ replays }) => replays)).toBe(true)
})

it.each(['a,b', 'b,a'])('a property sees the key order %s of an output', (keys) => {
  const onOutput = (_seen, { value }) => Object.keys(value.words ?? {}).join() !== keys
  expect(verify(createScenario({ onOutput })).verdict).toBe('violated')
})

it.each([
  ['', 0],
  ['n2 0 3,n1 1 2', 4],
  ['n1 0 3,n2 1 2', 4],
])('the final check sees the exact history "%s"', (forbidden, depth) => {
  const atEnd = (_seen, { history }) =>
    history.map((entry) => `${entry.input} ${entry.invoked} ${entry.returned}`).join() !== forbidden
  expect(verify(createScenario({ atEnd })).violations).toMatchObject([{ depth, replays: true }])
})

it.each([
  [/not to read 'at'/, { onOutput: (_seen, { at }) => at < seconds(1) }],
  [/not to read 'incarnation'/, { onOutput: (_seen, { incarnation }) => incarnation === 0 }],
  [/not to read 'isCutShort'/, { atEnd: (_seen, { isCutShort }) => isCutShort === true }],
  [/no liveness property over outputs/, { atEnd: () => true, liveness: true }],
  [/what the property 'allowed' remembers/, { memory: () => () => 0, onOutput: () => true }],
])('refuses what it cannot check: %s', (message, options) => {
  expect(() => verify(createScenario(options))).toThrow(message)
})
