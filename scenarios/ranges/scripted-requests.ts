// Nodes that send client requests and driver orders straight to the stores, at fixed times in ms.
// Unlike the real client and driver, they can name any version and repeat any sequence number.

import { constant, defineNode, ms, type NodeId } from 'lightcone'
import { type RangeClusterOptions, rangeCluster } from 'lightcone/ranges'
import { expectResults, reportResult, scheduleSteps } from '../scripting/expected-results.ts'

interface Request {
  readonly message: { readonly type: string; readonly [field: string]: unknown }
  /** By default it goes to every store, and only the range's leader is expected to respond. */
  readonly to?: NodeId
  /** The expected response; orders have none. */
  readonly expected?: unknown
}

export type Step = readonly [at: number, sender: NodeId, request: Request]

/** A range's id, and the version that the sender believes it to have. */
type Target = readonly [range: string, version: number]

/** A client command. Its expected response is an output, a `refusal` or `unknownRange`. */
export const command = (
  [range, version]: Target,
  sequence: number,
  input: object,
  expected: unknown = null,
): Request => ({ message: { type: 'client', range, version, sequence, input }, expected })

export const read = (target: Target, key: string, expected: unknown) =>
  command(target, 0, { f: 'read', key }, expected)

export const append = (target: Target, sequence: number, key: string, expected?: unknown) =>
  command(target, sequence, { f: 'append', key, value: sequence }, expected)

export const split = ([range, version]: Target): Request => ({
  message: { type: 'split', range, version },
})

export const merge = ([range, version]: Target, [into, intoVersion]: Target): Request => ({
  message: { type: 'merge', range, version, into, intoVersion },
})

export const move = ([range, version]: Target, sequence: number, members: NodeId[]): Request => ({
  message: { type: 'move', range, version, sequence, members },
})

export const lead = ([range, version]: Target, to: NodeId): Request => ({
  message: { type: 'lead', range, version, to },
})

/** Asks the driver for the members of a key's range. */
export const locate = (key: string, expected: NodeId[]): Request => ({
  message: { type: 'locate', key },
  to: 'driver',
  expected,
})

/** What a range says about itself when it responds with `epochNotMatch`. */
export const refusal = ([id, version]: Target, start: string, end: string | null) => ({
  id,
  start,
  end,
  version,
})

type Response =
  | { type: 'done'; echo: number; output: unknown }
  | { type: 'epochNotMatch'; echo: number; current: unknown }
  | { type: 'unknownRange'; echo: number }
  | { type: 'located'; route: { members: NodeId[] } | null }
  | { type: 'notLeader' }

interface Options {
  readonly steps: readonly Step[]
  readonly stores: readonly NodeId[]
}

const sender = defineNode<object, Response, Options, 'step'>('scripted-sender', {
  client: true,
  initial: () => ({}),
  boot(_state, ctx) {
    scheduleSteps(ctx, 'step', ctx.options.steps, ([at, id]) => (id === ctx.self ? at : undefined))
  },
  on: {
    done: (_state, { echo, output }, ctx) => reportResult(ctx, `step at ${echo}`, output),
    epochNotMatch: (_state, { echo, current }, ctx) =>
      reportResult(ctx, `step at ${echo}`, current),
    unknownRange(_state, { echo, type }, ctx) {
      // A request to every store also reaches those without a replica.
      if (ctx.options.steps.some(([at, , { to }]) => at === echo && to === ctx.from))
        reportResult(ctx, `step at ${echo}`, type)
    },
    located: (_state, { route }, ctx) => reportResult(ctx, 'members', route?.members ?? null),
    notLeader: () => {},
  },
  timeout: {
    step(_state, ctx, index) {
      const { steps, stores } = ctx.options
      const [at, , { message, to }] = steps[Number(index)]!
      const request = message.type === 'client' ? { ...message, echo: at } : message
      ctx.broadcast(request as Response, to === undefined ? stores : [to])
    },
  },
})

/**
 * Returns the nodes, network and properties of a scenario with these steps. Every range has a
 * leader by 1,500 ms. A message takes 2 ms, so a leader applies a command 6 ms after it was sent.
 */
export function runScript(options: RangeClusterOptions, steps: readonly Step[]) {
  const { nodes, stores, safety, liveness } = rangeCluster({
    electionTimeout: [ms(150), ms(300)],
    heartbeat: ms(70),
    ...options,
  })
  const senders = Object.fromEntries(steps.map(([, id]) => [id, sender({ steps, stores })]))
  const results = steps
    .filter(([, , { expected }]) => expected !== undefined)
    .map(([at, , { message, expected }]) => ({
      subject: message.type === 'locate' ? 'members' : `step at ${at}`,
      value: expected,
      due: [at, at + 20] as const,
    }))
  return {
    nodes: { ...nodes, ...senders },
    network: { latency: constant(ms(2)) },
    holds: [...safety, ...liveness, ...expectResults(results)],
  }
}
