import {
  allEqual,
  always,
  type Context,
  defineNode,
  each,
  eventually,
  eventuallyAlways,
  type Micros,
  part,
  traceProperty,
} from 'lightcone'
import {
  type ChubbyAnswer,
  type ChubbyClient,
  type ChubbyClientOptions,
  chubbyClient,
  type FileRequest,
  type Stat,
} from 'lightcone/chubby'

// A client for the swarm test. It creates, changes and deletes a file that only it writes, so it
// knows every response in advance. Meanwhile it caches the file of another owner, and follows a
// shared file by its events.

interface Options {
  readonly session: ChubbyClientOptions
  readonly thinkTime: readonly [Micros, Micros]
}

interface FileOwner {
  /** The number of steps taken. */
  steps: number
  /** The index of the next step in the script. */
  next: number
  /** Part of the file's name. A lost session leaves the file in an unknown state, so it changes. */
  fileNumber: number
  session: string | null
  /** The latest generation of the shared file that it has read. */
  seen: number
  /** The first response that Chubby must not give. */
  error: string | null
}

type Ctx = Context<never, Options, 'step'>
type Purpose = 'script' | 'peer' | 'shared'

const stepCount = 24
const sharedPath = '/ls/local/shared'
const getPath = (owner: string, fileNumber: number) => `/ls/local/${owner}-${fileNumber}`

/** Requests, each with a pattern for its refusal or for its value as JSON. */
function listSteps(path: string): (readonly [FileRequest, RegExp])[] {
  const child = `${path}/child`
  return [
    [{ type: 'open', path }, /there is no/],
    [{ type: 'open', path, create: { contents: 'old' } }, /^\d+$/],
    [{ type: 'getContentsAndStat', path }, /"old"/],
    [{ type: 'setContents', path, contents: 'new' }, /^2$/],
    [{ type: 'setContents', path, contents: 'late', ifGeneration: 1 }, /of generation 2/],
    [{ type: 'open', path: child, create: {} }, /^\d+$/],
    [{ type: 'delete', path }, /has children/],
    [{ type: 'readDir', path }, /^\["child"\]$/],
    [{ type: 'delete', path: child }, /^null$/],
    [{ type: 'setAcl', path, acl: { write: 'nobody', change: 'nobody' } }, /^2$/],
    [{ type: 'getContentsAndStat', path }, /"new".*"aclGeneration":2/],
    [{ type: 'open', path }, /no right/],
    [{ type: 'open', path: child, create: {} }, /no right/],
    [{ type: 'setAcl', path, acl: {} }, /no right/],
    [{ type: 'delete', path }, /^null$/],
    [{ type: 'getContentsAndStat', path }, /is gone/],
  ]
}

const session = part('session', chubbyClient, {
  options: ({ session }: Options) => session,
  answered(state: FileOwner, answer: ChubbyAnswer, ctx: Ctx, purpose: Purpose) {
    if (purpose === 'script') checkStep(state, answer, ctx)
    else if (answer.type === 'refused') return
    else if (answer.type !== 'done') read(state, answer.path, purpose, ctx)
    else if (answer.request.type !== 'getContentsAndStat')
      read(state, answer.request.path, purpose, ctx)
    else if (purpose === 'shared') state.seen = (answer.value as Stat).contentGeneration
  },
  changed(state: FileOwner, client: ChubbyClient, ctx: Ctx) {
    if (client.session === state.session) return
    state.session = client.session
    if (client.session === null) ctx.output({ type: 'sessionLost' })
    else session.ask(state, ctx, { type: 'open', path: sharedPath, create: {} }, 'shared')
  },
})

function read(state: FileOwner, path: string, purpose: Purpose, ctx: Ctx): void {
  session.ask(state, ctx, { type: 'getContentsAndStat', path }, purpose)
}

function checkStep(state: FileOwner, answer: ChubbyAnswer, ctx: Ctx): void {
  if (!('request' in answer)) return
  const script = listSteps(answer.request.path)
  const [{ type }, pattern] = script[state.next]!
  const result = answer.type === 'done' ? JSON.stringify(answer.value) : answer.why
  if (/expired|not open/.test(result)) {
    state.fileNumber++
    state.next = 0
  } else {
    if (!pattern.test(result)) state.error ??= `step ${state.next} (${type}) gives ${result}`
    state.next = (state.next + 1) % script.length
  }
  if (++state.steps < stepCount) ctx.after(ctx.options.thinkTime, 'step')
}

export const fileOwner = defineNode<FileOwner, never, Options, 'step'>('file-owner', {
  initial: () => ({ steps: 0, next: 0, fileNumber: 0, session: null, seen: 0, error: null }),
  persistent: ['steps', 'fileNumber'],
  parts: [session],
  boot(state, ctx) {
    state.fileNumber++
    ctx.after(ctx.options.thinkTime, 'step')
  },
  timeout: {
    step(state, ctx) {
      const [request] = listSteps(getPath(ctx.self, state.fileNumber))[state.next]!
      session.ask(state, ctx, request, 'script')
      if (ctx.random.chance(1, 5))
        session.ask(state, ctx, { type: 'setContents', path: sharedPath, contents: '' }, 'shared')
      else if (ctx.random.chance(1, 2)) {
        const path = getPath(ctx.random.pick(ctx.peers), ctx.random.int(1, 2))
        session.ask(state, ctx, { type: 'open', path, mode: 'read' }, 'peer')
      }
    },
  },
  steady: ['step'],
})

/** `stableAt` is the time in µs by which the cell has recovered from its faults. */
export const listOwnerProperties = (stableAt: Micros) => [
  always(
    'owners get the expected responses',
    fileOwner,
    each(({ error }, { id }) => error === null || `${id}: ${error}`),
  ),
  traceProperty('a healthy cell keeps its sessions', {
    memory: () => ({}),
    onOutput: (_memory, { value, node, at }) =>
      value.type !== 'sessionLost' || at < stableAt || `${node} loses its session`,
  }),
  eventually(
    'every owner finishes',
    fileOwner,
    each(({ steps }, { id }) => steps >= stepCount || `${id} has taken ${steps} steps`),
  ),
  eventuallyAlways(
    'every owner learns of the last write',
    fileOwner,
    allEqual(({ seen }) => seen),
  ),
]
