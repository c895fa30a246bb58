// Failures whose runs are fixed, so that no change of a search or of the shrinker changes them.

import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import http from 'node:http'
import net from 'node:net'
import { resolve } from 'node:path'
import { text } from 'node:stream/consumers'
import {
  at,
  type CallFault,
  constant,
  explain,
  ms,
  type Plan,
  type Scenario,
  seconds,
} from 'lightcone'
import type { Sim, SimulatedOptions } from 'lightcone/inline'

export interface StoredPlan {
  /** The path in `scenarios`, without its extension. */
  readonly scenario: string
  readonly property: string
  readonly plan: Plan
}

export const storedPlans: StoredPlan[] = readFileSync(
  new URL('explanation-text/plans.jsonl', import.meta.url),
  'utf8',
)
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line))

export async function loadScenario(name: string): Promise<Scenario> {
  return (await import(resolve(`scenarios/${name}.ts`))).default
}

export const explainUnchanged = (scenario: Scenario, plan: Plan, property: string) =>
  explain(scenario, plan, property, { stop: () => true, stopAnalysis: () => false })

const hitCall = (
  to: string,
  name: string,
  phase: CallFault['phase'],
  action: CallFault['action'],
) => at(0, { type: 'call', from: 'test', to, name, nth: 1, phase, action })

/** Unlike `fetch`, `node:http` sets the same timers in every version of Node.js. */
const request = (method: string, url: string, body = '') =>
  new Promise<string>((onReply, onError) => {
    const options = { method, agent: false, signal: AbortSignal.timeout(2_000) }
    http
      .request(url, options, (response) => onReply(text(response)))
      .on('error', onError)
      .end(body)
  })

const serve = (handle: (body: string) => string) =>
  http
    .createServer(async (message, response) => response.end(handle(await text(message))))
    .listen(80)

const latency = constant(ms(1))
const slowLink = { latency: constant(ms(80)) }

export const inlineFailures: Record<string, SimulatedOptions & { body(sim: Sim): unknown }> = {
  'late-request': {
    faults: [hitCall('server', 'PUT /note', 'request', { type: 'hold', by: seconds(5) })],
    async body(sim) {
      const note = { text: '' }
      sim.node('server', () => serve((body) => Object.assign(note, JSON.parse(body)) && 'saved'))
      const save = (contents: string) =>
        request('PUT', 'http://server/note', JSON.stringify({ text: contents }))
      await save('milk').catch(() => save('milk'))
      await save('milk and eggs')
      await sim.sleep(seconds(5))
      assert.ok(note.text === 'milk and eggs', 'the last edit is lost')
    },
  },
  'lost-reply': {
    faults: [hitCall('bank', 'POST /pay', 'reply', { type: 'drop' })],
    async body(sim) {
      let count = 0
      sim.node('bank', () => serve(() => `${++count}`))
      const pay = () => request('POST', 'http://bank/pay', '{"id":"d1"}')
      await pay().catch(pay)
      assert.ok(count === 1, 'paid twice')
    },
  },
  'gateway-error': {
    faults: [hitCall('bank', 'POST /pay', 'request', { type: 'answer', status: 503 })],
    async body(sim) {
      sim.node('bank', () => serve(() => 'paid'))
      assert.ok((await request('POST', 'http://bank/pay')) === 'paid', 'not paid')
    },
  },
  'slow-link': {
    network: { latency, links: { 'test>far': slowLink, 'far>test': slowLink } },
    async body(sim) {
      for (const name of ['near', 'far']) sim.node(name, () => serve(() => name))
      const read = (name: string) => request('GET', `http://${name}/price`)
      assert.ok((await read('near')) === (await read('far')), 'the prices differ')
    },
  },
  'pending-calls': {
    faults: [hitCall('store', 'save', 'request', { type: 'hold', by: seconds(5) })],
    async body(sim) {
      sim.node('store', (node) => node.onMessage(() => true))
      sim.node('cache', () => net.createServer().listen(7))
      const saving = sim.call('store', { type: 'save' }, seconds(10))
      const isSaved = await Promise.race([saving, sim.sleep(seconds(1))])
      net.connect(7, 'cache')
      await sim.sleep(ms(0.5))
      assert.ok(isSaved, 'not saved in time')
    },
  },
  'overtaken-reply': {
    faults: [hitCall('server', 'push', 'reply', { type: 'hold', by: ms(10) })],
    async body(sim) {
      sim.node('server', (node) =>
        node.onMessage(() => {
          setTimeout(() => node.send('test', { type: 'changed', revision: 2 }), 2)
          return { revision: 1 }
        }),
      )
      const replica = { revision: 0 }
      const apply = ({ revision }: typeof replica) => Object.assign(replica, { revision })
      sim.onMessage(apply)
      apply(await sim.call('server', { type: 'push' }))
      await sim.sleep(ms(20))
      assert.ok(replica.revision === 2, 'the replica is stale')
    },
  },
  'one-of-many-calls': {
    async body(sim) {
      sim.node('limiter', (node) =>
        node.onMessage((hit) => ({ ttl: hit === 9 ? 1_000 : 100 - hit })),
      )
      for (let hit = 0; hit < 20; hit++) {
        await sim.call('limiter', hit)
        await new Promise((resume) => setTimeout(resume, 10 + hit))
        await new Promise((resume) => setTimeout(resume, 1))
      }
      assert.fail('the window never ends')
    },
  },
  'script-arguments': {
    async body(sim) {
      sim.node('store', () =>
        net.createServer((socket) => socket.on('data', () => socket.write(':1\r\n'))).listen(7),
      )
      const script = "return redis.call('zadd',KEYS[1],ARGV[1],ARGV[2])"
      const words = ['EVAL', script, '1', 'leases', '1735689630000', 'alice']
      const socket = net.connect(7, 'store')
      socket.write(`*6\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`)
      await sim.sleep(ms(20))
      assert.fail('the lease never expires')
    },
  },
}
