import type { Micros } from '../../kernel/time.ts'
import { configured } from '../../node/configured.ts'
import type { Caller, Context, NodeId } from '../../node/context.ts'
import { defineNode } from '../../node/define-node.ts'
import type { NodeFactory } from '../../node/definition.ts'
import type {
  ChubbyMessage,
  FileRequest,
  Granted,
  Messages,
  Notice,
  Outcome,
  Path,
  RequestOf,
  Sequencer,
  SessionId,
} from './messages.ts'
import { type ChubbyClientOptions, type ClientSettings, clientSettings } from './options.ts'
import { isOfLock, mayChange, objectionTo } from './requests.ts'

/** What the library answers the program that uses it; `modified` and `failOver` come later, to who has opened a file. */
export type ChubbyAnswer =
  | { readonly type: 'done'; readonly request: FileRequest; readonly value: unknown }
  | { readonly type: 'refused'; readonly request: FileRequest; readonly why: string }
  | { readonly type: 'modified'; readonly path: Path }
  /** There is another master, and a `modified` may have been lost with the old one (§2.9). */
  | { readonly type: 'failOver'; readonly path: Path }

/** A session with a cell, as its client sees it (§2.8). */
export interface ChubbyClient {
  /** In jeopardy its lease is over, and the master may have ended it, or not; nothing is answered then. */
  status: 'opening' | 'safe' | 'jeopardy'
  session: SessionId | null
  master: NodeId | null
  epoch: number
  /** When its lease is over for sure, by its steady clock. */
  leaseEnd: Micros
  /** The last notice heard from this master. */
  heard: number
  lastNumber: number
  /** What waits for an answer, by number. */
  calls: Record<number, PendingCall>
  /** What is open. */
  handles: Record<Path, Handle>
  /** Contents, and that there is no such file; good while the session is safe (§2.7). */
  copies: Record<Path, { readonly type: FileRequest['type']; readonly outcome: Outcome }>
  /** The master has answered since it was last asked whether it is one. */
  isAnswered: boolean
}

interface PendingCall {
  /** `null` for what the library asks for itself. */
  readonly caller: Caller | null
  readonly instance: number
  readonly request: FileRequest
  readonly sequencer?: Sequencer
  /** Nothing has changed since it was sent that its answer may be too old for. */
  mayKeep: boolean
}

interface Handle {
  readonly instance: number
  readonly request: RequestOf<'open'>
  readonly caller: Caller
  sequencer?: Sequencer
}

type Timeout = 'retry' | 'lease' | 'grace'
type Ctx = Context<ChubbyMessage | ChubbyAnswer | FileRequest, ClientSettings, Timeout>

const unopened = {
  status: 'opening',
  session: null,
  leaseEnd: 0,
  heard: 0,
  lastNumber: 0,
} as const

/**
 * The library that Chubby's clients are linked with (§2.6–2.9): keeps a session alive over changes of master, and copies
 * of files that are never older than what others have been told.
 */
const client = defineNode<ChubbyClient, ChubbyMessage | ChubbyAnswer | FileRequest, ClientSettings, Timeout>(
  'chubby-client',
  {
    initial: () => ({
      ...unopened,
      master: null,
      epoch: 0,
      calls: {},
      handles: {},
      copies: {},
      isAnswered: false,
    }),
    boot: (state, ctx) => retry(state, ctx),
    on: {
      open: ask,
      close: ask,
      getContentsAndStat: ask,
      readDir: ask,
      setContents: ask,
      setAcl: ask,
      delete: ask,
      acquire: ask,
      tryAcquire: ask,
      release: ask,
      getSequencer: ask,
      setSequencer: ask,
      checkSequencer: ask,
      master: followMaster,
      sessionOpened,
      kept,
      sessionEnded(state, { session }, ctx) {
        if (session === state.session) endSession(state, ctx)
      },
      returned,
    },
    timeout: { retry, lease: checkLease, grace: endSession },
    steady: ['retry', 'lease', 'grace'],
  },
)

/** The library that Chubby's clients are linked with, as a part of their nodes. */
export const chubbyClient: NodeFactory<ChubbyClient, ChubbyClientOptions> = configured(client, clientSettings)

/** The program asks for something: a copy answers at once, else the master does. */
function ask(state: ChubbyClient, request: FileRequest, ctx: Ctx): void {
  checkLease(state, ctx)
  const { path, type } = request
  const handle = state.handles[path]
  const sequencer = type === 'open' || type === 'close' ? undefined : handle?.sequencer
  // Only the master knows whether a sequencer is still valid.
  const copy = sequencer === undefined ? state.copies[path] : undefined
  if (copy?.type === type && state.status === 'safe' && !mayChange(request)) {
    ctx.note('a read is answered from a copy')
    ctx.reply(answerTo(request, copy.outcome))
    return
  }
  const refused = objectionTo(request, handle?.request)
  if (refused !== null) {
    ctx.reply(answerTo(request, { refused }))
    return
  }
  if (type === 'setSequencer') {
    handle!.sequencer = request.sequencer
    ctx.reply(answerTo(request, { value: null }))
    return
  }
  const instance = type === 'open' ? 0 : handle!.instance
  call(state, { caller: ctx.caller, instance, request, mayKeep: true, ...(sequencer && { sequencer }) }, ctx)
}

function call(state: ChubbyClient, pending: PendingCall, ctx: Ctx): void {
  const { path } = pending.request
  if (mayChange(pending.request)) outdate(state, path)
  if (pending.request.type === 'close') {
    delete state.handles[path]
    outdate(state, path)
  }
  const number = ++state.lastNumber
  state.calls[number] = pending
  sendCall(state, number, ctx)
}

function sendCall({ session, master, epoch, calls }: ChubbyClient, number: number, ctx: Ctx): void {
  if (session === null || master === null) return
  const { instance, request, sequencer } = calls[number]!
  if (isBehind(request, number, calls)) return
  const waiting = Math.min(...Object.keys(calls).map(Number))
  ctx.send(master, {
    type: 'call',
    session,
    epoch,
    number,
    waiting,
    instance,
    request,
    ...(sequencer && { sequencer }),
  })
}

/** What is asked of a file, or of its lock, takes effect in the order in which it was asked: one waits for the other. */
function isBehind(request: FileRequest, number: number, calls: ChubbyClient['calls']): boolean {
  return Object.entries(calls).some(
    ([other, pending]) =>
      Number(other) < number &&
      pending.request.path === request.path &&
      isOfLock(pending.request) === isOfLock(request),
  )
}

function returned(state: ChubbyClient, message: Messages['returned'], ctx: Ctx): void {
  checkLease(state, ctx)
  const { session, number, outcome, isCacheable } = message
  const pending = state.calls[number]
  if (session !== state.session || pending === undefined) return
  state.isAnswered = true
  delete state.calls[number]
  const { caller, request, mayKeep } = pending
  const { path, type } = request
  if (mayChange(request)) outdate(state, path)
  const isChanging = Object.values(state.calls).some(
    (other) => other.request.path === path && mayChange(other.request),
  )
  if (isCacheable && mayKeep && !isChanging && state.status === 'safe') state.copies[path] = { type, outcome }
  // What the library opens again for a new master stays the handle that it was.
  if (request.type === 'open' && 'value' in outcome && caller !== null)
    state.handles[path] = { instance: outcome.value as number, request, caller }
  for (const [next, { request: other }] of Object.entries(state.calls))
    if (other.path === path && isOfLock(other) === isOfLock(request)) sendCall(state, Number(next), ctx)
  if (caller !== null) ctx.replyTo(caller, answerTo(request, outcome))
}

function answerTo(request: FileRequest, outcome: Outcome): ChubbyAnswer {
  return 'value' in outcome
    ? { type: 'done', request, value: outcome.value }
    : { type: 'refused', request, why: outcome.refused }
}

/** Forgets the copy of a file, and what is on its way that may be older (§2.7). */
function outdate(state: ChubbyClient, path: Path): void {
  delete state.copies[path]
  for (const pending of Object.values(state.calls)) if (pending.request.path === path) pending.mayKeep = false
}

/** Asks again for all that has no answer: the master, the session, and what the program wants. */
function retry(state: ChubbyClient, ctx: Ctx): void {
  const { master, isAnswered, calls } = state
  const { cell, retryEvery } = ctx.options
  // A master that answers, but not what it was asked, may be one no more.
  const isFound = master !== null && isAnswered && Object.keys(calls).length === 0
  ctx.broadcast({ type: 'masterLocation' }, isFound ? [master] : cell)
  state.isAnswered = false
  if (state.session !== null) sendAll(state, ctx)
  ctx.after(retryEvery, 'retry')
}

function sendAll(state: ChubbyClient, ctx: Ctx): void {
  sendKeepAlive(state, ctx)
  for (const number of Object.keys(state.calls)) sendCall(state, Number(number), ctx)
}

function sendKeepAlive({ session, master, epoch, heard }: ChubbyClient, ctx: Ctx): void {
  if (session !== null && master !== null)
    ctx.send(master, { type: 'keepAlive', session, epoch, sent: ctx.steadyNow, heard })
}

function followMaster(state: ChubbyClient, { master, epoch }: Messages['master'], ctx: Ctx): void {
  if (epoch < state.epoch) return
  state.isAnswered = true
  const isNew = epoch > state.epoch
  if (isNew) Object.assign(state, { master, epoch, heard: 0 })
  if (state.session === null) ctx.send(master, { type: 'openSession', sent: ctx.steadyNow })
  else if (isNew) sendAll(state, ctx)
}

function sessionOpened(state: ChubbyClient, message: Messages['sessionOpened'], ctx: Ctx): void {
  const { session, epoch, granted } = message
  // One that was asked for twice ends by itself.
  if (state.session !== null || epoch !== state.epoch) return
  state.session = session
  live(state, granted, ctx)
  sendAll(state, ctx)
}

/** A KeepAlive is answered: the session lives on, and the next goes out at once (§2.8). */
function kept(state: ChubbyClient, message: Messages['kept'], ctx: Ctx): void {
  const { session, epoch, granted, notices } = message
  if (session !== state.session || epoch !== state.epoch) return
  state.isAnswered = true
  live(state, granted, ctx)
  for (const notice of notices) if (notice.number > state.heard) hear(state, notice, ctx)
  sendKeepAlive(state, ctx)
}

function live(state: ChubbyClient, granted: Granted, ctx: Ctx): void {
  const { rules, driftBound } = ctx.options
  const end = rules.leaseEnd({ ...granted, arrived: ctx.steadyNow, driftBound })
  state.leaseEnd = Math.max(state.leaseEnd, end)
  if (state.leaseEnd <= ctx.steadyNow) return
  if (state.status === 'jeopardy') ctx.note('a session is safe again')
  state.status = 'safe'
  ctx.cancel('grace')
  ctx.after(state.leaseEnd - ctx.steadyNow, 'lease')
}

function hear(state: ChubbyClient, notice: Notice, ctx: Ctx): void {
  state.heard = notice.number
  switch (notice.type) {
    case 'invalidate':
      outdate(state, notice.path)
      break
    case 'modified': {
      const caller = state.handles[notice.path]?.caller ?? null
      if (caller !== null) ctx.replyTo(caller, { type: 'modified', path: notice.path })
      break
    }
    case 'failOver':
      // The old master may have died with something to tell; and the new one has to know what is open (§2.9).
      for (const path of Object.keys(state.copies)) outdate(state, path)
      for (const pending of Object.values(state.calls)) pending.mayKeep = false
      for (const { request, caller } of Object.values(state.handles)) {
        const { create: _, ...again } = request
        call(state, { caller: null, instance: 0, request: again, mayKeep: false }, ctx)
        ctx.replyTo(caller, { type: 'failOver', path: request.path })
      }
      break
    default:
      notice satisfies never
  }
}

/** When its lease is over, a client can't know whether its session lives: it looks for a master, and answers nothing (§2.8). */
function checkLease(state: ChubbyClient, ctx: Ctx): void {
  if (state.status !== 'safe' || ctx.steadyNow < state.leaseEnd) return
  state.status = 'jeopardy'
  state.copies = {}
  ctx.note('a session is in jeopardy')
  ctx.after(ctx.options.gracePeriod, 'grace')
}

/** The session is lost, with all that it held; another begins. */
function endSession(state: ChubbyClient, ctx: Ctx): void {
  ctx.note('a client loses its session')
  const calls = Object.values(state.calls)
  Object.assign(state, { ...unopened, calls: {}, handles: {}, copies: {} })
  ctx.cancel('grace')
  ctx.cancel('lease')
  for (const { caller, request } of calls)
    if (caller !== null) ctx.replyTo(caller, answerTo(request, { refused: 'the session has expired' }))
  retry(state, ctx)
}
