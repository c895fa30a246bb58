import { changeAlone, mayCache, usageOf } from './caches.ts'
import { childrenOf, isValid, locked, mayDo, refusalBy } from './database.ts'
import type { Messages, Outcome, Path, RequestOf, SessionId, Stat } from './messages.ts'
import { isOfLock } from './requests.ts'
import { keepSession, tell } from './sessions.ts'
import type { Call, Cell, Purpose } from './state.ts'

/** A client asks for something: the master reads for itself, and changes go through the log. */
export function serve(cell: Cell, message: Messages['call']): void {
  const { master, ctx } = cell
  const { session, number, waiting, instance, request, sequencer } = message
  const lease = master.sessions[session]
  if (lease === undefined) {
    ctx.reply({ type: 'sessionEnded', session })
    return
  }
  lease.waiting = Math.max(lease.waiting, waiting)
  if (number < lease.waiting) return
  // The client asks again (§2.9, step 4).
  if (!ctx.options.rules.mayServe(master.unawareCount)) return
  lease.used[request.path] = true
  const read = answerByReading(cell, message)
  if (read !== null) {
    master.reads++
    const usage = usageOf(cell, request.path)
    const refusal = refusalBy(cell.database, sequencer)
    const isCacheable = refusal === null && isKept(request.type, read) && mayCache(usage)
    if (isCacheable && !usage.cachedBy.includes(session)) usage.cachedBy.push(session)
    ctx.reply({ type: 'returned', session, number, outcome: refusal ?? read, isCacheable })
    return
  }
  const call: Call = {
    caller: ctx.caller,
    change: {
      f: 'call',
      session,
      number,
      waiting,
      instance,
      request: asRuled(request, ctx.options.rules),
      ...(sequencer && { sequencer }),
    },
  }
  // Who asks again keeps its place in the queue.
  if (request.type === 'acquire' && placeOf(cell, call) >= 0) return
  if (isOfLock(request)) cell.propose(call.change, { type: 'call', call })
  else changeAlone(cell, request.path, call.change, { type: 'call', call }, session)
}

/** What a client may keep a copy of: contents, and that there is no such file. */
function isKept(type: string, outcome: Outcome): boolean {
  return type === 'getContentsAndStat' || (type === 'open' && 'refused' in outcome)
}

function asRuled(
  request: Messages['call']['request'],
  { lockDelay }: Cell['ctx']['options']['rules'],
): Messages['call']['request'] {
  return (request.type === 'acquire' || request.type === 'tryAcquire') && request.lockDelay !== undefined
    ? { ...request, lockDelay: lockDelay(request.lockDelay) }
    : request
}

/** The answer to a request that changes nothing; `null` for others. */
function answerByReading(cell: Cell, { session, instance, request }: Messages['call']): Outcome | null {
  const { database } = cell
  const { path } = request
  const file = database.files[path]
  if (request.type === 'open') {
    const { mode = 'write' } = request
    if (file === undefined) return request.create === undefined ? { refused: `there is no ${path}` } : null
    if (!mayDo(database, session, file.acl[mode])) return { refused: `no right to ${mode} ${path}` }
    hasOpened(cell, path, session)
    return { value: file.instance }
  }
  if (request.type === 'close') {
    close(cell, path, session)
    return { value: null }
  }
  if (request.type === 'checkSequencer') return { value: isValid(database, request.sequencer) }
  const isRead =
    request.type === 'getContentsAndStat' || request.type === 'readDir' || request.type === 'getSequencer'
  if (!isRead) return null
  if (file?.instance !== instance) return { refused: `${path} is gone` }
  if (request.type === 'readDir') return { value: childrenOf(database, path) }
  const { contents, contentGeneration, lockGeneration, aclGeneration, holders, mode } = file
  if (request.type === 'getSequencer')
    return holders.includes(session)
      ? { value: { path, mode, lockGeneration } }
      : { refused: `the lock of ${path} is not held` }
  return { value: { contents, instance, contentGeneration, lockGeneration, aclGeneration } satisfies Stat }
}

/** A change of the database has been made by all replicas. */
export function made(cell: Cell, outcome: Outcome, purpose: Purpose): void {
  if (purpose.type === 'openSession') {
    const session = (outcome as { value: SessionId }).value
    const { ctx, master } = cell
    const { caller, sent, since } = purpose
    const { lease } = ctx.options
    keepSession(cell, session, lease)
    const granted = { sent, held: ctx.steadyNow - since, lease }
    ctx.replyTo(caller, { type: 'sessionOpened', session, epoch: master.epoch, granted })
  }
  if (purpose.type === 'discard') usageOf(cell, purpose.path).underWay--
  if (purpose.type === 'call') answer(cell, outcome, purpose.call)
  if (purpose.type === 'endSession') beginLockDelays(cell, purpose.locks)
  passLocksOn(cell)
}

function answer(cell: Cell, outcome: Outcome, call: Call): void {
  const { master, ctx } = cell
  const { session, number, request } = call.change
  const { path, type } = request
  const usage = usageOf(cell, path)
  if (!isOfLock(request)) usage.underWay--
  if (type === 'acquire') {
    const place = placeOf(cell, call)
    if ('refused' in outcome && outcome.refused === locked) {
      master.waiting[place < 0 ? master.waiting.length : place] = { ...call, isProposed: false }
      return
    }
    if (place >= 0) master.waiting.splice(place, 1)
  }
  if ('value' in outcome) {
    if (type === 'open') hasOpened(cell, path, session)
    // What has changed can be read before anybody hears of it (§2.5).
    const version = `${call.change.instance}.${outcome.value}`
    if (type === 'setContents' && version !== usage.announced) {
      usage.announced = version
      for (const other of usage.openedBy) if (other !== session) tell(cell, other, { type: 'modified', path })
    }
  }
  ctx.replyTo(call.caller, { type: 'returned', session, number, outcome, isCacheable: false })
}

/** Where a request stands among those that wait for locks; -1 if it does not. */
function placeOf({ master }: Cell, { change: { session, number } }: Call): number {
  return master.waiting.findIndex(({ change }) => change.session === session && change.number === number)
}

/** The locks of holders that have vanished wait for their delay to pass. */
export function beginLockDelays({ master, database, ctx }: Cell, paths: readonly Path[]): void {
  for (const path of paths) {
    const file = database.files[path]
    if (!file?.isDelayed || master.delayed[path]) continue
    master.delayed[path] = true
    ctx.after(file.lockDelay, 'lockDelay', path)
  }
}

/** Locks that can be had go to who has waited longest. */
function passLocksOn({ master, database, propose }: Cell): void {
  const seen = new Set<Path>()
  for (const waiter of master.waiting) {
    const { caller, change, isProposed } = waiter
    const { path, mode } = change.request as RequestOf<'acquire' | 'tryAcquire'>
    if (seen.has(path)) continue
    seen.add(path)
    const file = database.files[path]
    const isClosed =
      file?.instance === change.instance &&
      (file.mode === null ? file.isDelayed : !(file.mode === 'shared' && mode === 'shared'))
    if (isProposed || isClosed) continue
    waiter.isProposed = true
    propose(change, { type: 'call', call: { caller, change } })
  }
}

/** The time has passed for which the lock of a holder that vanished stays closed. */
export function endLockDelay({ master, database, propose }: Cell, path: Path): void {
  delete master.delayed[path]
  const file = database.files[path]
  if (file?.isDelayed)
    propose({ f: 'endLockDelay', path, lockGeneration: file.lockGeneration }, { type: 'upkeep' })
}

function hasOpened(cell: Cell, path: Path, session: SessionId): void {
  const { openedBy } = usageOf(cell, path)
  // The session may have ended while the file was created.
  if (cell.master.sessions[session] === undefined) discardUnopened(cell, path)
  else if (!openedBy.includes(session)) openedBy.push(session)
}

/** Nobody has a file open any more: if it is ephemeral, it goes (§2.3). */
export function close(cell: Cell, path: Path, session: SessionId): void {
  const usage = usageOf(cell, path)
  usage.openedBy = usage.openedBy.filter((other) => other !== session)
  discardUnopened(cell, path)
}

export function discardUnopened(cell: Cell, path: Path): void {
  const file = cell.database.files[path]
  if (!file?.ephemeral || file.instance <= cell.master.inherited || usageOf(cell, path).openedBy.length > 0)
    return
  const change = { f: 'discard', path, instance: file.instance } as const
  changeAlone(cell, path, change, { type: 'discard', path }, null)
}
