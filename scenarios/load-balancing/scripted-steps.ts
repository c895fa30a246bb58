// Scripted exchanges with balancers, backends and clients. The node `user` sends each exchange's
// message, stub servers reply as the exchange says, and the other nodes' messages are compared
// with its transcript. Times are rounded to milliseconds. A message between machines takes one.

import {
  type Caller,
  constant,
  defineNode,
  type Micros,
  ms,
  type NodeSpec,
  type Send,
  traceProperty,
} from 'lightcone'
import type { Refusal, ServingMessage } from 'lightcone/load-balancing'
import { scheduleSteps } from '../scripting/expected-results.ts'

/** A stub's reply, `after` it has received the request. It is a rejection if it has a `reason`. */
interface Reply {
  readonly after?: number
  readonly reason?: Refusal
  readonly isFinal?: boolean
}

export interface Exchange {
  readonly at: number
  readonly to: string
  /** @defaultValue 100 */
  readonly timeLeft?: number
  /** Sent instead of a request. Its reply must be sent before the next such message. */
  readonly message?: ServingMessage
  /** Each stub's replies to every attempt. By default a stub responds once, immediately. */
  readonly replies?: Readonly<Record<string, readonly Reply[]>>
  /** Lines such as `3 lb → user: response`, with times relative to `at`. */
  readonly transcript: readonly string[]
}

export const error: Reply = { reason: 'error' }

/** Keeps the user's request ids apart from those of the nodes under test. */
const firstId = 1_000_000
const toMillis = (time: Micros) => Math.round(time / ms(1))

/**
 * Requests 5 ms apart that a balancer without retries must send to the given servers, such as
 * `'a b! c'`. A server marked with `!` fails that request.
 */
export function expectRoute(to: string, at: number, servers: string): Exchange[] {
  return servers.split(' ').map((word, index) => {
    const server = word.replace('!', '')
    const fails = server !== word
    return {
      at: at + 5 * index,
      to,
      ...(fails && { replies: { [server]: [error] } }),
      transcript: [
        `1 ${to} → ${server}: attempt 1, 100 left`,
        `3 ${to} → user: ${fails ? 'error' : 'response'}`,
      ],
    }
  })
}

/** A request that `to` must reject immediately, leaving its caller free to retry. */
export function expectRefusal(to: string, at: number, reason: Refusal): Exchange {
  return { at, to, transcript: [`1 ${to} → user: ${reason}`] }
}

function describeMessage(message: ServingMessage): string {
  if (message.type === 'request')
    return `attempt ${message.attempt}, ${toMillis(message.timeLeft)} left`
  if (message.type === 'reject') return `${message.reason}${message.isFinal ? ', final' : ''}`
  if (message.type === 'healthy') return `healthy, load ${message.load}`
  if (message.type === 'scaled') return `version ${message.version}, awaits [${message.awaited}]`
  return message.type
}

/** The key of a request is the index of its exchange. */
function createUser(exchanges: readonly Exchange[]): NodeSpec {
  const ignore = () => {}
  return defineNode<object, ServingMessage, object, 'send'>('user', {
    client: true,
    initial: () => ({}),
    boot: (_state, ctx) => scheduleSteps(ctx, 'send', exchanges, ({ at }) => at),
    on: { response: ignore, reject: ignore, healthy: ignore, scaled: ignore },
    timeout: {
      send(_state, ctx, key) {
        const { to, message, timeLeft = 100 } = exchanges[Number(key)]!
        const id = firstId + Number(key)
        ctx.send(to, message ?? { type: 'request', id, key, timeLeft: ms(timeLeft), attempt: 1 })
      },
    },
  })()
}

function createStub(exchanges: readonly Exchange[]): NodeSpec {
  interface Stub {
    readonly replies: { caller: Caller; message: ServingMessage }[]
  }
  return defineNode<Stub, ServingMessage, object, 'reply'>('stub', {
    initial: () => ({ replies: [] }),
    on: {
      request({ replies }, { id, key }, ctx) {
        const planned: readonly Reply[] = exchanges[Number(key)]!.replies?.[ctx.self] ?? [{}]
        for (const { after = 0, reason, isFinal = false } of planned) {
          ctx.after(ms(after), 'reply', `${replies.length}`)
          replies.push({
            caller: ctx.caller,
            message: reason ? { type: 'reject', id, reason, isFinal } : { type: 'response', id },
          })
        }
      },
      healthCheck: (_state, { round }, ctx) => ctx.reply({ type: 'healthy', round, load: 0 }),
    },
    timeout: {
      reply({ replies }, ctx, index) {
        const { caller, message } = replies[Number(index)]!
        ctx.replyTo(caller, message)
      },
    },
  })()
}

interface Memory {
  /** The exchange of each request, by its sender and id. */
  readonly indexByRequest: Map<string, number>
  /** The number of transcript lines seen, by exchange. */
  readonly lineCounts: number[]
  /** The exchange of the last `message`. */
  lastMessage: number
}

/**
 * The scenario fields that play a script. Each key of `script` states the rule that its exchanges
 * test, and names it in violations.
 */
export function playScript(
  nodes: Readonly<Record<string, NodeSpec>>,
  stubs: readonly string[],
  script: Readonly<Record<string, readonly Exchange[]>>,
) {
  const exchanges = Object.entries(script).flatMap(([rule, list]) =>
    list.map((exchange) => ({ ...exchange, rule })),
  )
  const stub = createStub(exchanges)

  /** The index of a message's exchange; `null` for periodic health checks and a node's own work. */
  function findExchange(memory: Memory, { from, to, at, message }: Send<ServingMessage>) {
    const { indexByRequest } = memory
    if (message.type === 'request') {
      indexByRequest.set(`${from} ${message.id}`, Number(message.key))
      return Number(message.key)
    }
    // A `balancerClient` replies with the id of its own request.
    if (message.type === 'response' || message.type === 'reject')
      return (
        indexByRequest.get(`${to} ${message.id}`) ?? indexByRequest.get(`${from} ${message.id}`)
      )
    if (from === 'user')
      memory.lastMessage = exchanges.findIndex((other) => other.message && ms(other.at) === at)
    return to === 'user' ? memory.lastMessage : null
  }

  const followsTranscripts = traceProperty<Memory, never, ServingMessage>(
    'messages follow the transcripts',
    {
      memory: () => ({
        indexByRequest: new Map(),
        lineCounts: exchanges.map(() => 0),
        lastMessage: 0,
      }),
      onSend(memory, send) {
        const { from, to, message } = send
        const index = findExchange(memory, send)
        if (index === null || from === 'user' || stubs.includes(from)) return null
        const exchange = exchanges[index ?? -1]
        if (exchange === undefined) return `${from} sends ${to} a ${message.type} of no exchange`
        const { rule, at, transcript } = exchange
        const line = `${toMillis(send.at) - at} ${from} → ${to}: ${describeMessage(message)}`
        const expected = transcript[memory.lineCounts[index!]!++] ?? 'nothing'
        return line === expected || `${rule} (at ${at} ms): expected '${expected}', got '${line}'`
      },
      atEnd({ lineCounts }, { at: end, isCutShort }) {
        for (const [index, { rule, at, transcript }] of exchanges.entries()) {
          const missing = transcript[lineCounts[index]!]
          if (missing === undefined) continue
          if (!isCutShort || at + Number.parseInt(missing, 10) < toMillis(end))
            return `${rule} (at ${at} ms): expected '${missing}', got nothing`
        }
        return true
      },
    },
  )

  return {
    nodes: {
      ...nodes,
      ...Object.fromEntries(stubs.map((id) => [id, stub])),
      user: createUser(exchanges),
    } as Record<string, NodeSpec>,
    network: { latency: constant(ms(1)) },
    until: ms(Math.max(...exchanges.map(({ at, timeLeft = 100 }) => at + 2 * timeLeft + 100))),
    seeds: 15,
    holds: [followsTranscripts],
  }
}
