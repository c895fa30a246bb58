import { serviceFaults } from 'lightcone'
import { expect, test } from 'vitest'
import { defineNode, scenario, seconds } from '../../../src/engine.ts'
import { describeFailedBaseline } from '../../../src/search/systematic/call-diagnostics.ts'
import { TrialBudget } from '../../../src/search/systematic/trial-budget.ts'
import {
  getTrialTier,
  type Trial,
  TrialPlanner,
} from '../../../src/search/systematic/trial-planner.ts'
import { isServiceFaults } from '../../../src/simulator/faults/service-faults.ts'
import { ServiceModel } from '../../../src/simulator/simulation/calls/service-model.ts'
import type { Call } from '../../../src/simulator/trace/calls/call.ts'

const server = defineNode('server', { initial: () => ({}) })()
const user = defineNode('user', { client: true, initial: () => ({}) })()
const shop = scenario({
  title: 'shop',
  nodes: { user, api: server, db: server, pay: server },
  faults: [serviceFaults()],
  until: seconds(600),
})

/** Each line has a caller, a callee, a name and an optional body. Calls are 1 ms apart. */
function createCalls(lines: string[], fields: Partial<Call> = {}): Call[] {
  return lines.map((line, index) => {
    const [from, to, name, bytes = ''] = line.split(' ')
    const [request, reply] = [0, 1].map((time) => ({ at: 1000 * index + time, bytes }))
    return {
      from,
      to,
      name,
      nth: index + 1,
      protocol: 'http',
      connection: '',
      expectsReply: true,
      outcome: 'ok',
      request,
      reply,
      ...fields,
    } as Call
  })
}

function plan(lines: string[], runs: number, calls = createCalls(lines)) {
  const planner = new TrialPlanner(shop, [
    new ServiceModel(shop, shop.faults.find(isServiceFaults)!.service),
  ])
  planner.addSingleFaults(calls)
  return { planner, trials: Array.from({ length: runs }, () => planner.queue.take()!) }
}

const repeat = (count: number, line: string) =>
  Array.from({ length: count }, (_, index) => `${line}${index}`)

test('the workload comes before a long start-up, which keeps a share', () => {
  const { trials } = plan(
    [...repeat(100, 'api db migrate'), 'user api order', ...repeat(6, 'api db step')],
    25,
  )
  const dropped = trials.filter(({ mode }) => mode.kind === 'drop').map(({ fault }) => fault.name)
  expect(dropped).toEqual(expect.arrayContaining(['order', ...repeat(6, 'step'), 'migrate0']))
})

test('a link with one call gets every kind and a long outage before a busy link gets many', () => {
  const { trials } = plan([...repeat(40, 'api db step'), 'api pay refund'], 30)
  const modes = trials.filter(({ fault }) => fault.to === 'pay').map(({ mode }) => mode)
  expect(new Set(modes.map(({ kind }) => kind))).toEqual(
    new Set(['drop', 'delay', 'kill', 'pause', 'partition']),
  )
  expect(modes.some(({ isLongOutage }) => isLongOutage)).toBe(true)
})

test('the operations of one path are distinct, and the omitted calls of a poll are counted', () => {
  const operations = ['cart', 'pay'].map((name) => `user api POST {"method":"${name}"}`)
  const calls = createCalls([...operations, ...Array(10).fill('api db GET')])
  const { planner } = plan([], 0, calls)
  expect([...planner.workloadSites.values()]).toEqual([
    'user → api: POST (cart)',
    'user → api: POST (pay)',
    'api → db: GET',
  ])
  expect(planner.countFaults(calls).omittedRepeats).toBe(6)
})

test.each([
  'POST / HTTP/1.1\r\nX-Amz-Target: DynamoDB_20120810.PutItem\r\n\r\n{"action":"data"}',
  'POST / HTTP/1.1\r\nx-amz-target: PutItem\r\n\r\n',
  'POST / HTTP/1.1\r\nSOAPAction: "urn:shop/PutItem"\r\n\r\n',
  'POST / HTTP/1.1\r\n\r\nAction=PutItem&Version=1',
  'POST / HTTP/1.1\r\n\r\nVersion=1&Action=PutItem',
  'POST / HTTP/1.1\r\n\r\n{"method":"PutItem","url":"/?a=1&Action=view"}',
  'POST /?Version=1&Action=PutItem HTTP/1.1\r\n\r\n',
])('%j names an operation, which stays out of the stored fault', (bytes) => {
  const calls = createCalls(['user api POST'])
  calls[0]!.request.bytes = bytes
  const { planner, trials } = plan([], 1, calls)
  expect([...planner.workloadSites.values()]).toEqual(['user → api: POST (PutItem)'])
  expect(trials[0]!.fault.name).toBe('POST')
})

test('each later write gets every allowed kind at its reply, and a later read does not', () => {
  const { planner } = plan(Array(8).fill(['api db SET', 'api db GET']).flat(), 0)
  const atReplies = planner.queue.listRemaining().filter(({ fault }) => fault.phase === 'reply')
  const listKinds = (nth: number) =>
    new Set(atReplies.filter(({ fault }) => fault.nth === nth).map(({ mode }) => mode.kind))
  expect(listKinds(1).size).toBe(5)
  for (const nth of [3, 5, 7, 9, 11, 13, 15]) expect(listKinds(nth)).toEqual(listKinds(1))
  const kills = atReplies.filter(({ fault }) => fault.nth === 9 && fault.action.type === 'kill')
  expect(kills.map(({ fault }) => fault.before)).toEqual([true, undefined])
  expect(listKinds(10).size).toBe(0)
})

test('supplementary trials keep to their share when few other pools are left', () => {
  const { trials } = plan(Array(50).fill('api db SET'), 100)
  expect(trials.filter((trial) => getTrialTier(trial) !== 'main')).toHaveLength(8)
})

/** Makes the call at `index` last until the one at `lastIndex` has ended. */
function prolong(calls: Call[], index: number, lastIndex: number): void {
  calls[index]!.reply = { ...calls[index]!.reply!, at: calls[lastIndex]!.reply!.at + 1 }
}

test('the queries of two concurrent requests are delayed early, unlike those of single ones', () => {
  const calls = createCalls(Array(10).fill(['user api buy', 'api db GET', 'api db SET']).flat())
  for (let index = 0; index < calls.length; index += 3) prolong(calls, index, index + 2)
  prolong(calls, 15, 20)
  const { planner, trials } = plan([], 50, calls)
  const isOverlap = ({ stage }: Trial) => stage === 'overlap'
  const overlaps = [...trials, ...planner.queue.listRemaining()].filter(isOverlap)
  expect(new Set(overlaps.map(({ fault }) => fault.nth))).toEqual(new Set([16, 19, 20, 21]))
  expect(trials.filter(isOverlap).map(({ fault }) => fault.name)).toContain('SET')
})

test('a poll that keeps overlapping the same call is delayed there only twice', () => {
  const calls = createCalls(['api db GET', 'api pay wait', ...Array(100).fill('api db GET')])
  prolong(calls, 1, 101)
  const { planner } = plan([], 0, calls)
  expect(
    planner.queue.listRemaining('overlaps').map(({ fault }) => [fault.nth, fault.phase]),
  ).toEqual([
    [3, 'request'],
    [4, 'request'],
    [3, 'reply'],
    [4, 'reply'],
  ])
})

test('a node is killed again at a call in the instant of its restart', () => {
  const { planner, trials } = plan(['api db load'], 2)
  planner.addPairs(trials[1]!, createCalls(Array(101).fill('api db load')).slice(100))
  expect(planner.queue.listRemaining().filter(({ parent }) => parent)).toMatchObject([
    { at: 100_000, fault: { action: { type: 'kill', node: 'api' } } },
  ])
})

test('a run without faults is reported if no request of a client succeeds', () => {
  const others = [
    ...createCalls(['api db load']),
    ...createCalls(['user api connect'], { isHandshake: true }),
  ]
  const failed = createCalls(['user api order'], { outcome: 'error' })
  expect(describeFailedBaseline([...others, ...failed], shop)).toHaveLength(1)
  expect(describeFailedBaseline([...failed, ...createCalls(['user api order'])], shop)).toEqual([])
})

test('a caller is soon paused at each distinct write, and at the call before it', () => {
  const lines = repeat(20, 'api db step').flatMap((write) => ['api db GET', write])
  const calls = createCalls([...lines, 'api pay GET'])
  const paused = plan([], 130, calls).trials.filter(
    ({ mode }) => mode.kind === 'pause' && mode.target === 'from' && mode.phase === 'request',
  )
  expect(paused.map(({ fault }) => fault.nth)).toEqual(
    expect.arrayContaining(lines.map((_, index) => index + 1)),
  )
  // Beyond the first of each link, they take nothing from the budget of the other faults.
  expect(paused.filter((trial) => getTrialTier(trial) === 'main').length).toBeLessThan(5)
})

test('a stop after a reply is tried, although a file was written at the same instant', () => {
  const [order] = createCalls(['user api order'])
  const [write] = createCalls(['api api writeFile'], { protocol: 'file', expectsReply: false })
  const { planner } = plan([], 0, [order, { ...write, request: order.reply, reply: null }])
  const crashes = planner.queue
    .listRemaining()
    .filter(({ fault }) => fault.action.type === 'crash' && !fault.before)
  expect(crashes.map(({ fault }) => `${fault.name} ${fault.phase}`)).toEqual(
    expect.arrayContaining(['writeFile request', 'order reply']),
  )
})

test('a spent budget does not end the search before the callers have been paused', () => {
  const { queue } = plan(repeat(20, 'api db step'), 0).planner
  const budget = new TrialBudget(0, 1, 0)
  while (budget.allowsTrial(queue.firstTier)) queue.take()
  expect(queue.listRemaining('pauses')).toEqual([])
  expect(queue.listRemaining().length).toBeGreaterThan(0)
})
