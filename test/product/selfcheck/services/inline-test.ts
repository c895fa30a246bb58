// Builds the arguments of `simulated` from a service and some harmless features.

import { createServer, request as sendRequest } from 'node:http'
import { text } from 'node:stream/consumers'
import * as fc from 'fast-check'
import { constant, megabits, ms, us } from 'lightcone'
import type { Sim, SimulatedOptions } from 'lightcone/inline'
import { expect } from 'vitest'
import { activeSimulation } from '../../../../src/simulator/simulation/simulation.ts'
import type { Version } from '../generator/specification.ts'
import { type Request, type Routes, services, sleep } from './services.ts'

const optionFeatures = {
  handling: { handling: us(100) },
  networkCard: { hardware: { card: megabits(10) } },
  constantLatency: { network: { latency: constant(ms(2)) } },
  swarm: { swarm: { unused: [1, 2] } },
  deepHash: { deepHash: true },
  keepGoing: { keepGoing: true },
  generatedPauses: { operations: fc.array(fc.nat(20), { minLength: 1, maxLength: 3 }) },
} satisfies Record<string, SimulatedOptions>

const codeFeatures = [
  'httpRequest',
  'chunkedReply',
  'gateway',
  'earlierReads',
  'idleNode',
  'ticker',
  'invariant',
  'knownFailure',
  'callFromBody',
  'fakeStore',
  'undo',
] as const

type FeatureName = keyof typeof optionFeatures | (typeof codeFeatures)[number]

export const serviceFeatures = [...Object.keys(optionFeatures), ...codeFeatures] as FeatureName[]

export interface ServiceCase {
  readonly service: keyof typeof services
  /** The number of operations, of which only the last has the bug. */
  readonly depth: number
  readonly features: readonly FeatureName[]
}

export const failureMessage = 'The store has the wrong contents.'

type Send = (url: string, method: string, body?: string) => Promise<string>

const sendByFetch: Send = async (url, method, body) =>
  (await fetch(url, { method, body: body ?? null })).text()

const sendByHttp: Send = (url, method, body) =>
  new Promise((resolve, reject) => {
    sendRequest(url, { method }, (reply) => resolve(text(reply)))
      .on('error', reject)
      .end(body)
  })

function createClient(host: string, send: Send, hasUndo = false): Request {
  return async (route, body) => {
    const [method, path] = route.split(' ') as [string, string]
    for (;;) {
      const reply = await send(`http://${host}${path}`, method, body).catch(() => null)
      if (reply !== null) return reply
      if (hasUndo) await send(`http://${host}/undo`, 'POST').catch(() => {})
      await sleep(300)
    }
  }
}

/** Sends the requests for `store` to a fake with one method for each route. */
function sendToFake(sim: Sim, routes: Routes, sendOthers: Send): Send {
  const toKey = (route: string) => route.replace(' /', '_')
  const methods = Object.entries(routes).map(([route, handle]) => [
    toKey(route),
    (body: string) => Promise.resolve(handle(body)),
  ])
  const store = sim.fake('store', Object.fromEntries(methods))
  return (url, method, body) => {
    const { host, pathname } = new URL(url)
    if (host !== 'store') return sendOthers(url, method, body)
    return store[toKey(`${method} ${pathname}`)](body ?? '')
  }
}

function listen(
  handle: (route: string, body?: string) => string | Promise<string>,
  isChunked: boolean,
): void {
  createServer(async (request, response) => {
    const body = await text(request).catch(() => null)
    if (body === null) return
    const reply = await handle(`${request.method} ${request.url}`, body || undefined)
    if (isChunked) response.write(reply)
    response.end(isChunked ? undefined : reply)
  }).listen(80)
}

export function buildInlineTest({ service, depth, features }: ServiceCase, version: Version) {
  const has = (feature: string) => features.includes(feature as FeatureName)
  const { faults, create } = services[service]
  const chosen = Object.entries(optionFeatures).flatMap(([name, options]) =>
    has(name) ? options : [],
  )
  const options: SimulatedOptions = Object.assign({ title: service, faults: [faults] }, ...chosen)
  // The bug of `documents` needs a store that forgets, and a fake survives its crashes.
  const hasFake = has('fakeStore') && service !== 'documents'
  const sendOnSocket = has('httpRequest') ? sendByHttp : sendByFetch
  const ids = Array.from({ length: depth }, (_, index) => index + 1)
  const observed = { hasSystematicUndo: false }

  function undo(): string {
    observed.hasSystematicUndo ||= activeSimulation!.plan.seed.startsWith('systematic')
    return 'undone'
  }

  async function body(sim: Sim): Promise<void> {
    const { createStore, operate, isCorrect } = create((id) => version === 'bug' && id === depth)
    const createRoutes = (): Routes => ({
      ...createStore(),
      'GET /health': () => 'up',
      'POST /undo': undo,
    })
    const send = hasFake ? sendToFake(sim, createRoutes(), sendOnSocket) : sendOnSocket
    if (!hasFake)
      sim.node('store', () => {
        const routes = createRoutes()
        listen((route, content = '') => routes[route]!(content), has('chunkedReply'))
      })
    if (has('gateway')) sim.node('gateway', () => listen(createClient('store', send), false))
    if (has('idleNode')) sim.node('idle', () => {})
    if (has('ticker')) sim.node('ticker', () => setInterval(() => {}, 500))
    if (has('invariant')) sim.always(() => ids.length === depth)
    const api = sim.node('api', () => {})
    const request = createClient(has('gateway') ? 'gateway' : 'store', send, has('undo'))
    const runOperations = async () => {
      for (const id of ids) {
        if (has('earlierReads')) await request('GET /health')
        await operate(request, id)
      }
    }
    if (has('generatedPauses')) for (const pause of sim.operations) await sleep(pause as number)
    await (has('callFromBody') ? runOperations() : api.run(runOperations))
    await sim.endFaults()
    if (has('knownFailure')) sim.knownFailure('a known bug', () => expect(ids).toEqual([]))
    if (!isCorrect(ids)) throw new Error(failureMessage)
  }
  return { options, body, observed }
}
