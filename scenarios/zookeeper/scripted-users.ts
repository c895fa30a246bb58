// Users that send requests at fixed times, and know every response and when it is due. All times
// are in ms. The users boot once a leader is established, so their first connection has no random
// delay: on a lone server, a 900 ms session sends its pings at 804, 1,106, 1,408, …

import { at, type Context, constant, crash, defineNode, ms, part, partition } from 'lightcone'
import {
  type ZookeeperAnswer,
  type ZookeeperClient,
  type ZookeeperClientOptions,
  type ZookeeperRequest,
  zookeeperClient,
  zookeeperCluster,
  zookeeperLock,
} from 'lightcone/zookeeper'
import {
  type Expectation,
  expectResults,
  reportResult,
  scheduleSteps,
} from '../scripting/expected-results.ts'

/** A response or a session event, and the earliest and latest time at which it may occur. */
type Expected = readonly [text: string, earliest: number, latest: number]

type Request = ZookeeperRequest | { readonly type: 'lock' | 'unlock'; readonly name: string }

type Answer =
  | ZookeeperAnswer
  | { readonly type: 'locked'; readonly token: number }
  | { readonly type: 'unlocked' | 'lost' }

/** A request and all responses to it. A response without times is due promptly. */
type Step = readonly [time: number, request: Request, ...responses: (string | Expected)[]]

interface Script extends Partial<ZookeeperClientOptions> {
  readonly steps: readonly Step[]
  /** Every `opened`, `disconnected`, `resumed` and `expired` event. Unchecked by default. */
  readonly events?: readonly Expected[]
  /** The most connections that the client may open. Unlimited by default. */
  readonly connectionsMax?: number
}

export interface User {
  /** The client's state after its previous event. */
  previous: Pick<ZookeeperClient, 'status' | 'session' | 'connection'>
  connections: number
}

type Ctx = Context<never, Script, 'step'>

/** A cluster's safety properties, without those that need watches or locks to be exercised. */
const serverSafety = zookeeperCluster().safety.filter(({ optionalKinds }) => !optionalKinds?.length)

const bootTime = 500
const promptResponseTime = 30

function formatAnswer(answer: Answer): string {
  if (answer.type === 'locked') return `token ${answer.token}`
  if (answer.type === 'changed') return answer.change.type
  if (answer.type === 'refused') return answer.why
  if (answer.type !== 'done') return answer.type
  const { request, value } = answer
  if (request.type === 'create') return value as string
  if (request.type === 'getChildren') return `[${value}]`
  if (request.type === 'getData') return `data ${(value as { data: string }).data}`
  if (request.type === 'exists') return value === null ? 'absent' : 'present'
  return 'done'
}

function reportEvents(state: User, { status, session, connection }: ZookeeperClient, ctx: Ctx) {
  const { previous } = state
  const { events, connectionsMax = Infinity } = ctx.options
  state.previous = { status, session, connection }
  const isNewConnection = connection !== null && connection !== previous.connection
  if (isNewConnection && ++state.connections > connectionsMax)
    reportResult(ctx, `${ctx.self}, connections`, `more than ${connectionsMax}`)
  if (events === undefined) return
  const subject = `${ctx.self}, session`
  if (session !== previous.session) reportResult(ctx, subject, session ? 'opened' : 'expired')
  else if (status !== previous.status)
    reportResult(ctx, subject, status === 'connected' ? 'resumed' : 'disconnected')
}

const callbacks = {
  options: ({ servers, sessionTimeout = ms(900) }: Script) => ({
    servers: servers ?? ['n1'],
    sessionTimeout,
  }),
  answered: (_state: User, answer: Answer, ctx: Ctx, index: string) =>
    reportResult(ctx, `${ctx.self}, step ${index}`, formatAnswer(answer)),
}

const sessionPart = part('session', zookeeperClient, { ...callbacks, changed: reportEvents })
const lockPart = part('lock', zookeeperLock, callbacks)

function listExpectations([id, { steps, events = [] }]: [string, Script]): Expectation[] {
  const expect = (subject: string, [value, ...due]: Expected) => ({
    subject: `${id}, ${subject}`,
    value,
    due,
  })
  const responses = steps.flatMap(([time, _request, ...texts], index) =>
    texts.map((text) =>
      expect(
        `step ${index}`,
        typeof text === 'string' ? [text, time, time + promptResponseTime] : text,
      ),
    ),
  )
  return [...responses, ...events.map((event) => expect('session', event))]
}

/** Returns a scenario's user nodes, the faults that delay their boot, and its properties. */
function createUsers(
  client: typeof sessionPart | typeof lockPart,
  scripts: Record<string, Script>,
) {
  const user = defineNode<User, never, Script, 'step'>('scripted-user', {
    initial: () => ({
      previous: { status: 'connecting', session: null, connection: null },
      connections: 0,
    }),
    parts: [client],
    boot: (_state, ctx) => scheduleSteps(ctx, 'step', ctx.options.steps, ([time]) => time),
    timeout: {
      step: (state, ctx, key) => client.ask(state, ctx, ctx.options.steps[Number(key)]![1], key),
    },
  })
  return {
    nodes: Object.fromEntries(Object.entries(scripts).map(([id, script]) => [id, user(script)])),
    faults: Object.keys(scripts).map((id) => at(0, crash<string>(id, { lasts: ms(bootTime) }))),
    holds: [...serverSafety, ...expectResults(Object.entries(scripts).flatMap(listExpectations))],
  }
}

/** Users of `zookeeperClient`. By default they connect to n1 and have 900 ms sessions. */
export const createSessionUsers = (scripts: Record<string, Script>) =>
  createUsers(sessionPart, scripts)

/** Users of `zookeeperLock`, with the same defaults. */
export const createLockUsers = (scripts: Record<string, Script>) => createUsers(lockPart, scripts)

/** A network whose connections time out after `timeout` ms, and send no probes. */
export const createNetwork = (timeout: number) => ({
  latency: constant(ms(1)),
  connections: { timeout: ms(timeout), keepAlive: ms(60_000) },
})

/**
 * Cuts a link for 4 ms around `time`. If connections time out before their first retransmission,
 * this breaks exactly those that send at that moment.
 */
export const cutLink = (time: number, from: string, to: string) =>
  at(ms(time - 1), partition<string>([[from], [to]], { lasts: ms(4) }))

export const create = (path: string, flags: { ephemeral?: true; sequential?: true } = {}) =>
  ({ type: 'create', path, data: 'new', ...flags }) as const
export const setData = (path: string) => ({ type: 'setData', path, data: 'changed' }) as const
export const remove = (path: string) => ({ type: 'delete', path }) as const
type ReadType = 'getData' | 'exists' | 'getChildren'
export const read = (type: ReadType, path: string) => ({ type, path })
export const watch = (type: ReadType, path: string) => ({ type, path, watch: true })
export const lock = (name: string) => ({ type: 'lock', name }) as const
export const unlock = (name: string) => ({ type: 'unlock', name }) as const
