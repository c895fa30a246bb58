import {
  always,
  at,
  type Caller,
  clockJump,
  constant,
  crash,
  defineNode,
  each,
  evenly,
  type Micros,
  minutes,
  ms,
  scenario,
  seconds,
  traceProperty,
} from 'lightcone'
import { type ServingMessage, traffic } from 'lightcone/load-balancing'

const latency = ms(1)
const deadline = ms(120)
// Each incarnation ends just after a full second, when its expired requests have been counted.
const [crashAt, restartAt] = [seconds(2) + 1, ms(2_003) + 1]
const until = restartAt + seconds(2) + 1

/** The replies to a request, chosen by its id, with their round-trip times. */
const plans: (readonly ['response' | 'reject', Micros])[][] = [
  [['response', ms(7)]],
  [['response', deadline + 1]],
  [['response', deadline]],
  [],
  [
    ['response', ms(9)],
    ['response', ms(11)],
    ['reject', ms(13)],
  ],
  [
    ['reject', ms(5)],
    ['reject', ms(6)],
    ['response', ms(8)],
  ],
  [['response', ms(70)]],
]
/** How many plans begin with a timely response. A longer streak has missed a failure. */
const timelyPlans = 4

const server = defineNode<
  { callers: Record<string, Caller> },
  ServingMessage,
  object,
  'response' | 'reject'
>('scripted-server', {
  initial: () => ({ callers: {} }),
  on: {
    request({ callers }, { id }, ctx) {
      callers[id] = ctx.caller
      for (const [index, [type, roundTrip]] of plans[id % plans.length]!.entries())
        ctx.after(roundTrip - 2 * latency, type, `${id} ${index}`)
    },
  },
  timeout: {
    response({ callers }, ctx, key) {
      const id = Number.parseInt(key, 10)
      ctx.replyTo(callers[id]!, { type: 'response', id })
    },
    reject({ callers }, ctx, key) {
      const id = Number.parseInt(key, 10)
      ctx.replyTo(callers[id]!, { type: 'reject', id, reason: 'error', isFinal: false })
    },
  },
})

interface Request {
  readonly id: number
  readonly sentAt: Micros
  readonly to: string
  readonly key: string
}

/** The values of each metric: only a request's first reply counts, and only if it is timely. */
function predictMetrics(requests: readonly Request[]): Record<string, number[]> {
  const metrics = { latency: [] as number[], success: [] as number[], goodput: [0, 0, 0, 0] }
  for (const { id, sentAt } of requests) {
    const [start, end, firstSecond] = sentAt < crashAt ? [0, crashAt, 0] : [restartAt, until, 2]
    const [type, roundTrip] = plans[id % plans.length]![0] ?? ['none', deadline + 1]
    const endsAt = sentAt + Math.min(roundTrip, deadline + 1)
    if (endsAt >= end) continue
    const isSuccess = type === 'response' && roundTrip <= deadline
    metrics.success.push(isSuccess ? 100 : 0)
    if (!isSuccess) continue
    metrics.latency.push(roundTrip)
    metrics.goodput[firstSecond + Math.floor((endsAt - start) / seconds(1))]!++
  }
  return metrics
}

const metricsMatchTheModel = traceProperty<Request[], never, ServingMessage>(
  'metrics match the model',
  {
    memory: () => [],
    onSend(requests, { to, at, message }) {
      if (message.type !== 'request') return null
      const { id, key, timeLeft } = message
      requests.push({ id, sentAt: at, to, key })
      return timeLeft === deadline || `a request has ${timeLeft} µs left, not ${deadline}`
    },
    atEnd(requests, { measures, at: end }) {
      if (end < until) return null
      const targets = new Set(requests.map(({ to, key }) => `${key} at ${to}`))
      if (targets.size !== 4) return `expected two keys at both servers, got ${[...targets]}`
      for (const [name, values] of Object.entries(predictMetrics(requests))) {
        const [expected, actual] = [values, [...(measures![name]?.values ?? [])]].map((list) =>
          list.sort((a, b) => a - b).join(),
        )
        if (actual !== expected) return `${name} has the values ${actual}, not ${expected}`
      }
      return true
    },
  },
)

export default scenario({
  title: 'Traffic counts each request once, despite late and repeated replies and a restart',
  nodes: {
    users: traffic({ to: ['a', 'b'], arrivals: evenly(20), deadline, keys: 2 }),
    a: server(),
    b: server(),
  },
  network: { latency: constant(latency) },
  faults: [
    at(ms(720), clockJump('users', minutes(1))),
    at(crashAt, crash('users', { lasts: restartAt - crashAt })),
  ],
  until,
  seeds: 15,
  holds: [
    metricsMatchTheModel,
    always(
      'a failure resets the count of consecutive successes',
      traffic,
      each(({ answeredInARow }) => answeredInARow <= timelyPlans),
    ),
  ],
})
