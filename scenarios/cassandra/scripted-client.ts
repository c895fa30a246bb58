// Shared by the scripted scenarios: a client that sends statements at fixed times, and properties
// that compare each response and its latency with the script. A read at `ONE` whose coordinator is
// a replica returns that replica's own row, so scripts use it to inspect one replica.

import {
  at,
  type Context,
  defineNode,
  delayMessages,
  minutes,
  ms,
  part,
  traceProperty,
  uniform,
} from 'lightcone'
import {
  type CassandraClientOptions,
  type CassandraInput,
  cassandraClient,
} from 'lightcone/cassandra'
import { expectResults, reportResult, scheduleSteps } from '../scripting/expected-results.ts'

interface Message {
  readonly type: string
  readonly [field: string]: unknown
}

/** `via` is a coordinator or `'driver'`. The latency defaults to less than a speculative retry. */
export type Step = readonly [
  atMs: number,
  via: string,
  statement: Message,
  expected: Message,
  latencyMs?: readonly [min: number, max: number],
]

const LATENCY_MAX_MS = 45

/** The latency of a statement that waits once, for `waitMs`. */
export const after = (waitMs: number) => [waitMs, waitMs + LATENCY_MAX_MS] as const

export const network = { latency: uniform(ms(1), ms(2)) }

/** Server options with which a crashed node is marked down after one to two seconds. */
export const shortTimeouts = { timeout: ms(200), gossipEvery: ms(100), phiThreshold: 5 }

export const select = (key: string, consistency: string) => ({ type: 'select', key, consistency })

export const update = (key: string, set: object, consistency: string, timestamp?: number) => ({
  type: 'update',
  key,
  set,
  consistency,
  ...(timestamp !== undefined && { timestamp }),
})

export const deleteRow = (key: string, consistency: string, timestamp?: number) => ({
  type: 'delete',
  key,
  consistency,
  ...(timestamp !== undefined && { timestamp }),
})

export const compareAndSet = (key: string, condition: object, set: object) => ({
  ...update(key, set, 'QUORUM'),
  if: condition,
})

export const written = { type: 'written' }
export const unavailable = { type: 'unavailable' }
export const timedOut = { type: 'timedOut' }

/** List the columns of an expected response in alphabetical order. */
export const selected = (columns: object) => ({ type: 'selected', columns })
export const applied = (columns: object) => ({ type: 'compared', isApplied: true, columns })
export const notApplied = (columns: object) => ({ type: 'compared', isApplied: false, columns })

/** Delays matching messages. By default, those of the next 30 ms never arrive during the run. */
export const delayAt = <const Id extends string = never>(
  atMs: number,
  options: Partial<Parameters<typeof delayMessages<Id>>[0]>,
) => at(ms(atMs), delayMessages<Id>({ by: minutes(1), lasts: ms(30), ...options }))

/** For scenarios with ordinary clients: exactly these reads occur, and all succeed. */
export const expectReads = (values: readonly unknown[]) =>
  traceProperty('reads return the expected values', {
    memory: () => null,
    atEnd(_memory, { history }) {
      const results = history
        .filter(({ input }) => (input as CassandraInput).f === 'read')
        .map(({ outcome, output }) => (outcome === 'ok' ? output : outcome))
      const [got, wanted] = [JSON.stringify(results), JSON.stringify(values)]
      return got === wanted || `the reads return ${got}, expected ${wanted}`
    },
    liveness: true,
  })

interface ScriptOptions {
  readonly steps: readonly Step[]
  readonly driver: CassandraClientOptions
}

export interface ScriptState {
  /** The index of the step that opened each connection. */
  stepByConnection: Record<string, number>
}

type Ctx = Context<Message, ScriptOptions, 'step'>

function describeStep(steps: readonly Step[], index: number): string {
  const [atMs, via, statement] = steps[index]!
  return `step ${index}, ${JSON.stringify(statement)} via ${via} at ${atMs} ms`
}

const driver = part('driver', cassandraClient, {
  options: (options: ScriptOptions) => options.driver,
  answered: (_state: ScriptState, response: Message, ctx: Ctx, index: number) =>
    reportResult(ctx, describeStep(ctx.options.steps, index), response),
})

function reportResponse(state: ScriptState, response: Message, ctx: Ctx): void {
  const index = state.stepByConnection[ctx.connection]
  // This node's handlers also receive the responses on the driver's connection.
  if (index === undefined) driver.pass(state, ctx, response)
  else {
    reportResult(ctx, describeStep(ctx.options.steps, index), response)
    ctx.close(ctx.connection)
  }
}

const scriptedClient = defineNode<ScriptState, Message, ScriptOptions, 'step'>('script', {
  client: true,
  initial: () => ({ stepByConnection: {} }),
  parts: [driver],
  boot: (_state, ctx) => scheduleSteps(ctx, 'step', ctx.options.steps, ([atMs]) => atMs),
  on: {
    selected: reportResponse,
    written: reportResponse,
    compared: reportResponse,
    unavailable: reportResponse,
    timedOut: reportResponse,
    disconnected: (state, _message, ctx) => reportResponse(state, { type: 'disconnected' }, ctx),
  },
  timeout: {
    step(state, ctx, key) {
      const index = Number(key)
      const [, via, statement] = ctx.options.steps[index]!
      if (via === 'driver') driver.ask(state, ctx, statement, index)
      else {
        const connection = ctx.connect(via)
        state.stepByConnection[connection] = index
        ctx.send(connection, statement)
      }
    },
  },
  steady: ['step'],
})

/** Returns the client that runs the steps, and the properties that check its responses. */
export function createScript(
  steps: readonly Step[],
  driverOptions: CassandraClientOptions = { servers: ['n1'] },
) {
  const expected = steps.map(([atMs, , , value, [min, max] = after(0)], index) => ({
    subject: describeStep(steps, index),
    value,
    due: [atMs + min, atMs + max] as const,
  }))
  return {
    client: scriptedClient({ steps, driver: driverOptions }),
    properties: expectResults(expected),
  }
}
