import { type Context, constant, defineNode, ms, type NodeFactory, part } from 'lightcone'
import {
  type ChubbyClient,
  type ChubbyClusterOptions,
  chubbyClient,
  chubbyCluster,
  chubbySafety,
  type FileRequest,
  type LockMode,
  type Sequencer,
} from 'lightcone/chubby'
import {
  expectResults,
  type Interval,
  reportResult,
  scheduleSteps,
} from '../scripting/expected-results.ts'

// Users that send requests to a nested client at fixed times. A script lists every response and
// event with the interval in which it is due; a missing or additional one is a violation. All times
// in scripts are in ms.

type Request = { readonly type: string }
/** `path` names the file of a client's event, and `name` the lock of a lock client's. */
type Answer = { readonly type: string; readonly path?: string; readonly name?: string }

interface Step {
  readonly sendAt?: number
  readonly request?: Request
  /** The stream to which an event belongs. A script lists the events of a stream in order. */
  readonly stream?: string
  /** The fields that the response or event must have. A `RegExp` matches a string. */
  readonly expected: object
  readonly due: Interval
}

export interface User {
  status: ChubbyClient['status']
}

type Ctx = Context<never, object, 'send'>

/** The time allowed for a request that waits for nothing but a few round trips. */
const responseTimeMax = 30

/** A request and its response, which by default is due at once. */
export const call = <R extends Request>(
  sendAt: number,
  request: R,
  expected: object,
  due: Interval = [sendAt, sendAt + responseTimeMax],
): Step => ({ sendAt, request, expected, due })

const nameStream = ({ type, path, name }: Answer, requestedAt: number) =>
  `${type} events of ${path ?? name} for the request at ${requestedAt} ms`

/** An event for the caller of the request that was sent at `requestedAt`. */
export const event = (due: Interval, expected: Answer, requestedAt: number): Step => ({
  stream: nameStream(expected, requestedAt),
  expected,
  due,
})

/** A change of the session's status. A script that lists one must list all. */
export const status = (due: Interval, to: ChubbyClient['status']): Step => ({
  stream: 'session',
  expected: { status: to },
  due,
})

export const done = (value: unknown) => ({ type: 'done', value })
export const opened = { type: 'done' }
export const refused = (why: RegExp) => ({ type: 'refused', why })

/** The requests, sequencers and events of the file `/ls/local/<name>`. */
export function describeFile(name: string) {
  const path = `/ls/local/${name}`
  const request = (type: FileRequest['type'], fields: object = {}) => ({ type, path, ...fields })
  return {
    request,
    open: request('open'),
    create: (create: object = {}) => request('open', { create }),
    close: request('close'),
    read: request('getContentsAndStat'),
    write: (contents: string, fields: object = {}) =>
      request('setContents', { contents, ...fields }),
    acquire: (mode: LockMode = 'exclusive', lockDelayMs?: number) =>
      request('acquire', { mode, ...(lockDelayMs && { lockDelay: ms(lockDelayMs) }) }),
    tryAcquire: request('tryAcquire'),
    release: request('release'),
    sequencer: (lockGeneration: number, mode: LockMode = 'exclusive'): Sequencer => ({
      path,
      mode,
      lockGeneration,
    }),
    modified: { type: 'modified', path },
    failOver: { type: 'failOver', path },
  }
}

function matches(expected: unknown, actual: unknown): boolean {
  if (expected instanceof RegExp) return typeof actual === 'string' && expected.test(actual)
  if (typeof expected !== 'object' || expected === null) return expected === actual
  if (typeof actual !== 'object' || actual === null) return false
  if (Array.isArray(expected) && expected.length !== (actual as unknown[]).length) return false
  return Object.entries(expected).every(([key, value]) => matches(value, Reflect.get(actual, key)))
}

const responseTypes = ['done', 'refused', 'locked', 'unlocked']

/** Returns a scenario's nodes, network and properties: the replica `n1` and one user per script. */
export function defineScriptedCell<State, Options>(
  client: NodeFactory<State, Options>,
  options: { readonly cell: ChubbyClusterOptions; readonly client?: Partial<Options> },
  scripts: Readonly<Record<string, readonly Step[]>>,
) {
  const cell = chubbyCluster({ servers: 1, masterLease: ms(300), ...options.cell })
  const session = part('session', client, {
    options: () => ({ ...cell.client, retryEvery: ms(100), ...options.client }) as Options,
    answered(_state: User, answer: Answer, ctx: Ctx, index: number) {
      const subject = responseTypes.includes(answer.type)
        ? `step ${index}`
        : nameStream(answer, scripts[ctx.self]![index]!.sendAt!)
      reportResult(ctx, `${ctx.self}, ${subject}`, answer)
    },
    changed(state: User, clientState: State, ctx: Ctx) {
      const { status: current } = clientState as Partial<ChubbyClient>
      if (current === undefined || current === state.status) return
      state.status = current
      if (scripts[ctx.self]!.some(({ stream }) => stream === 'session'))
        reportResult(ctx, `${ctx.self}, session`, { status: current })
    },
  })
  const user = defineNode<User, never, object, 'send'>('scripted-user', {
    initial: () => ({ status: 'opening' }),
    parts: [session],
    boot: (_state, ctx) => scheduleSteps(ctx, 'send', scripts[ctx.self]!, ({ sendAt }) => sendAt),
    timeout: {
      send(state, ctx, key) {
        session.ask(state, ctx, scripts[ctx.self]![Number(key)]!.request!, Number(key))
      },
    },
    steady: ['send'],
  })
  // The invariants that read a client's state cannot see the client inside `chubbyLock`.
  const safety = client.kind === chubbyClient.kind ? cell.safety : chubbySafety
  const users = Object.fromEntries(Object.keys(scripts).map((id) => [id, user()]))
  const expectations = Object.entries(scripts).flatMap(([id, script]) =>
    script.map(({ stream, expected, due }, index) => ({
      subject: `${id}, ${stream ?? `step ${index}`}`,
      value: expected,
      due,
    })),
  )
  return {
    nodes: { ...cell.nodes, ...users } as Record<string, (typeof users)[string]>,
    network: { latency: constant(ms(1)) },
    holds: [
      // A single replica has chosen every value that it has accepted.
      ...safety.filter(({ name }) => name !== 'accepted values are kept'),
      ...expectResults(expectations, matches),
    ],
  }
}
