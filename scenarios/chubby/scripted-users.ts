import {
  always,
  type Context,
  constant,
  defineNode,
  each,
  eventually,
  ms,
  type NodeFactory,
  part,
} from 'lightcone'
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

// Users that send requests to a nested client at fixed times. A script lists every response and
// event with the interval in which it is due; a missing or additional one is a violation. All times
// in scripts are in ms.

type Interval = readonly [from: number, to: number]
type Request = { readonly type: string }

interface Step {
  readonly sendAt?: number
  readonly request?: Request
  /** The fields that the response or event must have. A `RegExp` matches a string. */
  readonly expected: object
  readonly due: Interval
}

interface User {
  /** The monotonic clock's value at the start of the run, since the wall clock may jump. */
  origin: number
  /** The indexes of the steps whose response or event has arrived. */
  completed: number[]
  status: ChubbyClient['status']
  /** The first response or event that the script does not allow. */
  error: string | null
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

/** An event for the caller of the request that was sent at `requestedAt`. */
export const event = (due: Interval, fields: object, requestedAt: number): Step => ({
  expected: { ...fields, requestedAt },
  due,
})

/** A change of the session's status. A script that lists one must list all. */
export const status = (due: Interval, to: ChubbyClient['status']): Step => ({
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

const format = (value: object) =>
  JSON.stringify(value, (_key, field) =>
    field instanceof RegExp || typeof field === 'string' ? String(field).slice(0, 80) : field,
  )

function matches(expected: unknown, actual: unknown): boolean {
  if (expected instanceof RegExp) return typeof actual === 'string' && expected.test(actual)
  if (typeof expected !== 'object' || expected === null) return expected === actual
  if (typeof actual !== 'object' || actual === null) return false
  if (Array.isArray(expected) && expected.length !== (actual as unknown[]).length) return false
  return Object.entries(expected).every(([key, value]) => matches(value, Reflect.get(actual, key)))
}

/** Completes the step that allows `received`: the response step `index`, or else any event step. */
function check(script: readonly Step[], state: User, ctx: Ctx, received: object, index?: number) {
  const now = ctx.steadyNow - state.origin
  const found = script.findIndex(
    ({ request, expected, due: [from, to] }, candidate) =>
      (index === undefined ? request === undefined : candidate === index) &&
      !state.completed.includes(candidate) &&
      now >= ms(from) &&
      now <= ms(to) &&
      matches(expected, received),
  )
  if (found >= 0) state.completed.push(found)
  else state.error ??= `at ${Math.floor(now / ms(1))} ms: ${format(received)}`
}

/** Returns a scenario's nodes, network and properties: the replica `n1` and one user per script. */
export function defineScriptedCell<State, Options>(
  client: NodeFactory<State, Options>,
  options: { readonly cell: ChubbyClusterOptions; readonly client?: Partial<Options> },
  scripts: Readonly<Record<string, readonly Step[]>>,
) {
  const cell = chubbyCluster({ servers: 1, masterLease: ms(300), ...options.cell })
  const session = part('session', client, {
    options: () => ({ ...cell.client, retryEvery: ms(100), ...options.client }) as Options,
    answered(state: User, answer: object, ctx: Ctx, index: number) {
      const script = scripts[ctx.self]!
      const received = { requestedAt: script[index]!.sendAt, ...answer }
      check(script, state, ctx, received, state.completed.includes(index) ? undefined : index)
    },
    changed(state: User, clientState: State, ctx: Ctx) {
      const script = scripts[ctx.self]!
      const { status: current } = clientState as Partial<ChubbyClient>
      if (current === undefined || current === state.status) return
      state.status = current
      if (script.some(({ expected }) => 'status' in expected))
        check(script, state, ctx, { status: current })
    },
  })
  const user = defineNode<User, never, object, 'send'>('scripted-user', {
    initial: () => ({ origin: 0, completed: [], status: 'opening', error: null }),
    persistent: ['completed', 'error'],
    parts: [session],
    boot(state, ctx) {
      state.origin = ctx.steadyNow - ctx.now
      for (const [index, { sendAt }] of scripts[ctx.self]!.entries())
        if (sendAt !== undefined && ms(sendAt) >= ctx.now)
          ctx.after(ms(sendAt) - ctx.now, 'send', String(index))
    },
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
  return {
    nodes: { ...cell.nodes, ...users } as Record<string, (typeof users)[string]>,
    network: { latency: constant(ms(1)) },
    holds: [
      // A single replica has chosen every value that it has accepted.
      ...safety.filter(({ name }) => name !== 'accepted values are kept'),
      always(
        'users receive only what their scripts expect',
        user,
        each(({ error }, { id }) => error === null || `${id} receives ${error}`),
      ),
      eventually(
        'users receive all that their scripts expect',
        user,
        each(({ completed }, { id }) => {
          const missing = scripts[id]!.find((_step, index) => !completed.includes(index))
          return missing === undefined || `${id} lacks ${format(missing)}`
        }),
      ),
    ],
  }
}
