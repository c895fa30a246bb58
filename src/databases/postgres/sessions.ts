// Runs the sessions of PostgreSQL one at a time. A backend runs until it has answered, or reports
// that it waits for a lock. A waiter is stopped with SIGSTOP, because the waiters that one commit
// wakes would otherwise race; those that are free again resume one by one, in a seeded order.
// Invariant: between calls, every backend is idle, or stopped and still blocked.

import { fchmodSync, openSync, writeFileSync, writeSync } from 'node:fs'
import { getOrCreate } from '../../simulator/data/collections.ts'
import { ms } from '../../simulator/kernel/time.ts'
import { type Activity, type DriverHost, refuse } from '../driver.ts'
import type { MessageStream } from '../message-stream.ts'
import { type Batch, createBatch, refuseComputedTimeout, type Statement } from './batch.ts'
import { quote } from './catalog.ts'
import {
  closeConnection,
  createError,
  execute,
  frame,
  headerLength,
  int32,
  measure,
  readField,
  readInt32,
  readUntilReady,
  requireSimulable,
} from './messages.ts'
import { parseTimeout, renameSettings, settingPrefix, timeoutNames } from './sql.ts'

type Connect = (parameters: Record<string, string>) => { stream: MessageStream; greeting: string[] }

/** The codes that a connection's first message has in place of a protocol version. */
const requestCodes = { cancel: 80_877_102, tls: 80_877_103, gss: 80_877_104 }

/** The time between a statement outside a transaction and its commit, in which others may run. */
const commitDelay = [0, ms(2)] as const

class Session {
  readonly connection: string
  /** `null` until the client has logged in. */
  stream: MessageStream | null = null
  pid = 0
  /** What the client sees in place of `pid`. */
  number = 0
  /** The start of an incomplete message, and its position in all that the client has sent. */
  unread = ''
  offset = 0
  readonly inbox: { readonly message: string; readonly offset: number }[] = []
  readonly statements = new Map<string, Statement>()
  /** The batch that runs, waits for a lock or waits to commit. */
  batch: Batch | null = null
  /** From the latest ReadyForQuery: idle, in a transaction or in a failed one. */
  status = 'I'
  /** Whether ReadyForQuery was its last reply. */
  isReady = true
  isSkipping = false
  isStopped = false
  listens = false
  transactionStart = 0
  /** Counts its steps, so that a timer can tell whether the session has moved on. */
  stepCount = 0
  /** The values of the timeouts now, and outside the current transaction. */
  timeouts = new Map<string, string | undefined>()
  sessionTimeouts = this.timeouts
  /** Whether it has set a timeout, so that any statement may change one back. */
  setsTimeouts = false

  constructor(connection: string) {
    this.connection = connection
  }
}

export function createSessions(
  host: DriverHost,
  folder: string,
  /** A connection to another database, for questions about locks. */
  control: MessageStream,
  connect: Connect,
) {
  const sessions = new Map<string, Session>()
  /** All sessions of this run that have logged in. */
  const sessionsByPid = new Map<number, Session>()
  let firstOid = Infinity
  let hasVirtualOids = false

  const clockFile = `${folder}/clock`
  const clock = openSync(clockFile, 'w')
  fchmodSync(clock, 0o644)

  function startRun(firstOidOfRun: number): void {
    firstOid = firstOidOfRun
    hasVirtualOids = false
    sessionsByPid.clear()
  }

  /** Sets the times that the next backend to run will see. */
  function writeClock(session?: Session): void {
    const { now } = host
    const text = `${session?.transactionStart ?? now} ${now} ${session?.number ?? 0}`
    writeSync(clock, text.padEnd(50), 0)
  }

  function receive(connection: string, bytes: string): void {
    const session = getOrCreate(sessions, connection, () => new Session(connection))
    session.unread += bytes
    while (sessions.has(connection)) {
      const { unread, offset, stream } = session
      // The first message has no type byte.
      const length = stream === null ? measure(` ${unread}`) - 1 : measure(unread)
      if (length <= 0) break
      session.unread = unread.slice(length)
      session.offset += length
      if (stream === null) greet(session, unread.slice(0, length))
      else session.inbox.push({ message: unread.slice(0, length), offset })
    }
    settle()
  }

  /** As in production, a backend notices a lost client only when it has finished its commands. */
  function disconnect(connection: string): void {
    const session = sessions.get(connection)
    if (session === undefined) host.close(connection)
    session?.inbox.push({ message: frame('X'), offset: session.offset })
    settle()
  }

  /** Ends waiters first, so that none of them goes on to commit. */
  function endAll(): void {
    const all = [...sessions.values()]
    for (const session of all) if (session.batch !== null) process.kill(session.pid, 'SIGTERM')
    for (const session of all) end(session)
  }

  function end(session: Session): void {
    sessions.delete(session.connection)
    session.stepCount++
    setStopped(session, false)
    closeConnection(session.stream)
  }

  function close(session: Session, cause: string): void {
    const { connection, offset, status } = session
    host.close(connection)
    if (status !== 'I') {
      const notice = { type: 'notice', command: cause, outcome: 'ROLLBACK', isError: true } as const
      host.report?.({ ...notice, connection, offset })
    }
    end(session)
  }

  function greet(session: Session, request: string): void {
    const code = readInt32(request, 4)
    if (code === requestCodes.tls || code === requestCodes.gss) host.send(session.connection, 'N')
    else if (code === requestCodes.cancel) {
      const target = [...sessions.values()].find((it) => it.number === readInt32(request, 8))
      if (target?.isStopped) cancel(target, '57014', 'user request')
      close(session, '')
    } else if (!logIn(session, request)) close(session, '')
  }

  /** Returns whether the server accepted the login. */
  function logIn(session: Session, request: string): boolean {
    const pairs = renameSettings(request.slice(8)).matchAll(/([^\0]+)\0([^\0]*)\0/g)
    const {
      user = '',
      database,
      host: _,
      ...parameters
    } = Object.fromEntries([...pairs].map(([, name, value]) => [name!, value!]))
    if ('replication' in parameters) throw refuse('A replication connection')
    // A role that `setup` has created has its own rights and row-level security.
    const roles = `select rolname from pg_authid where rolcanlogin and rolname = ${quote(user)}`
    const [role = 'postgres'] = execute(control, roles)
    const { stream, greeting } = connect({ ...parameters, user: role })
    const key = greeting.find((message) => message[0] === 'K')
    const number = sessionsByPid.size + 1
    const hideKey = (message: string) =>
      message === key ? frame('K', int32(number) + int32(0)) : message
    host.send(session.connection, greeting.map(hideKey).join(''))
    session.stream = stream
    if (key === undefined) return false
    Object.assign(session, { pid: readInt32(key, headerLength), number })
    sessionsByPid.set(session.pid, session)
    readTimeouts(session, `select setseed(${host.random()});`)
    setIdleTimeout(session)
    return true
  }

  /** Runs all that can run. Waiters that are no longer blocked go first. */
  function settle(): void {
    for (;;) {
      const all = [...sessions.values()]
      const free: Session[] = []
      for (const session of all)
        if (session.isStopped && listBlockers(session).length === 0) free.push(session)
        else if (session.listens) forwardNotifications(session)
      const next = all.find((session) => session.batch === null && findBatchEnd(session) >= 0)
      if (free.length > 0) advance(free[Math.floor(host.random() * free.length)]!)
      else if (next === undefined) return
      else if (next.inbox[findBatchEnd(next)]!.message[0] !== 'X') startBatch(next)
      else close(next, 'the connection ends')
    }
  }

  function startBatch(session: Session): void {
    const received = session.inbox.splice(0, findBatchEnd(session) + 1)
    const batch = createBatch(received[0]!.offset)
    const isAlone = session.status === 'I'
    try {
      for (const { message } of received) batch.add(message, session.statements, host.isSetup)
      batch.finish(isAlone && !host.isSetup, session.isSkipping, hasVirtualOids)
    } catch (error) {
      throw locate(error, session, batch)
    }
    if (isAlone && session.isReady) session.transactionStart = host.now
    session.listens ||= batch.words.some((words) => /\blisten\b/.test(words))
    session.setsTimeouts ||= batch.settings.size > 0
    Object.assign(session, { batch, isReady: false })
    advance(session, batch.requests.join(''))
    if (!session.isStopped) return
    // A statement that does not wait takes no virtual time.
    startTimer(session, 'statement_timeout', () => {
      if (session.batch === batch && session.isStopped)
        cancel(session, '57014', 'statement timeout')
    })
  }

  /**
   * Lets one backend run until it has answered or waits for a lock.
   * @param cancellation Replaces the error of a backend that was interrupted.
   */
  function advance(session: Session, requests = '', cancellation?: string): void {
    const { stream, batch } = session as { stream: MessageStream; batch: Batch }
    // A waiter may repeat its report until it has the lock.
    let isInOldWait = session.isStopped
    session.stepCount++
    writeClock(session)
    setStopped(session, false)
    if (requests !== '') stream.write(requests)
    try {
      while (batch.awaitedCount > 0) {
        const message = stream.read()
        const type = message[0]
        if (type === 'N' && readField(message, 'V') === 'LOG') {
          requireSimulable([message])
          const text = readField(message, 'M')
          if (/^process \d+ acquired /.test(text)) isInOldWait = false
          else if (!isInOldWait && /^process \d+ (still waiting|avoided deadlock)/.test(text))
            if (stopIfBlocked(session)) return
          continue
        }
        if (type === 'Z') Object.assign(session, { status: message[headerLength], isReady: true })
        if (type === 'E' || type === 'Z') session.isSkipping = type === 'E'
        if (type === 'E' && /due to \w+ timeout/.test(readField(message, 'M')))
          throw refuseComputedTimeout()
        const reply = type === 'E' ? (cancellation ?? message) : hidePid(message)
        batch.addReply(reply, firstOid)
      }
    } catch (error) {
      throw locate(error, session, batch)
    }
    if (batch.holdsCommit) delayCommit(session, batch)
    else reply(session, batch)
  }

  function delayCommit(session: Session, batch: Batch): void {
    batch.releaseCommit()
    report(session, 'uncommitted')
    host.after(commitDelay, () => {
      advance(session, frame('S'))
      settle()
    })
  }

  function reply(session: Session, batch: Batch): void {
    const { connection, status } = session
    hasVirtualOids ||= batch.hasVirtualOids
    host.send(connection, batch.replies.join(''))
    report(session, 'reply')
    session.batch = null
    // A failed transaction has already undone its settings, and refuses SHOW.
    if (status === 'E') session.timeouts = session.sessionTimeouts
    else if (session.setsTimeouts && session.isReady) readTimeouts(session)
    if (session.isReady) setIdleTimeout(session)
  }

  function report(
    { connection, batch, status }: Session,
    type: Activity['type'],
    blockers?: string[],
  ) {
    // A batch may only prepare a statement.
    if (batch!.hasOutcome || blockers)
      host.report?.({
        ...batch!.describe(),
        connection,
        type,
        blockers,
        isInTransaction: status !== 'I',
      })
  }

  function stopIfBlocked(session: Session): boolean {
    const blockers = listBlockers(session)
    if (blockers.length === 0) return false
    setStopped(session, true)
    const { stepCount } = session
    report(session, 'wait', blockers)
    startTimer(session, 'lock_timeout', () => {
      if (session.stepCount === stepCount) cancel(session, '55P03', 'lock timeout')
    })
    return true
  }

  function listBlockers({ pid }: Session): string[] {
    const pids = execute(control, `select unnest(pg_blocking_pids(${pid}))`)
    return pids.flatMap((other) => sessionsByPid.get(Number(other))?.connection ?? []).sort()
  }

  function setStopped(session: Session, isStopped: boolean): void {
    if (session.isStopped === isStopped) return
    session.isStopped = isStopped
    // For the shell that ends the server.
    const stopped = [...sessions.values()].filter((other) => other.isStopped)
    writeFileSync(`${folder}/stopped`, stopped.map(({ pid }) => pid).join(' '))
    process.kill(session.pid, isStopped ? 'SIGSTOP' : 'SIGCONT')
  }

  function cancel(session: Session, code: string, reason: string): void {
    process.kill(session.pid, 'SIGINT')
    const error = createError('ERROR', code, `canceling statement due to ${reason}`)
    advance(session, '', error)
  }

  /** SHOW takes no snapshot, so it does not disturb the transaction. */
  function readTimeouts(session: Session, firstSql = ''): void {
    const sql = firstSql + timeoutNames.map((name) => `show ${settingPrefix}${name};`).join('')
    const values = execute(session.stream!, sql).slice(-timeoutNames.length)
    session.timeouts = new Map(timeoutNames.map((name, index) => [name, values[index]]))
    if (session.status === 'I') session.sessionTimeouts = session.timeouts
    if (parseTimeout(session.timeouts.get('transaction_timeout')) > 0)
      throw refuse('transaction_timeout', 'Use idle_in_transaction_session_timeout.')
  }

  function startTimer(session: Session, name: string, expire: () => void): void {
    const delay = parseTimeout(session.batch?.settings.get(name) ?? session.timeouts.get(name))
    if (delay > 0)
      host.after(delay, () => {
        expire()
        settle()
      })
  }

  function setIdleTimeout(session: Session): void {
    const { stepCount, status, connection } = session
    const [name, code, reason] =
      status === 'I'
        ? ['idle_session_timeout', '57P05', 'idle-session timeout']
        : ['idle_in_transaction_session_timeout', '25P03', 'idle-in-transaction timeout']
    startTimer(session, name, () => {
      if (session.stepCount !== stepCount) return
      host.send(connection, createError('FATAL', code, `terminating connection due to ${reason}`))
      close(session, `${name} ends the connection`)
    })
  }

  /** The reply to Sync follows all notifications of the commits so far. */
  function forwardNotifications({ stream, connection, isReady, status }: Session) {
    if (!isReady || status !== 'I') return
    stream!.write(frame('S'))
    const notifications = readUntilReady(stream!).filter((message) => message[0] === 'A')
    if (notifications.length > 0)
      host.send(connection, notifications.map((message) => hidePid(message)).join(''))
  }

  function hidePid(message: string): string {
    if (message[0] !== 'A') return message
    const sender = sessionsByPid.get(readInt32(message, headerLength))
    return frame('A', int32(sender?.number ?? 0) + message.slice(headerLength + 4))
  }

  return { clockFile, startRun, writeClock, receive, disconnect, endAll }
}

function findBatchEnd({ inbox }: Session): number {
  return inbox.findIndex(({ message }) => 'QSHX'.includes(message[0]!))
}

function locate(error: unknown, { connection }: Session, batch: Batch): Error {
  const client = connection.replace(/[~#].*/, '')
  return new Error(`${(error as Error).message} '${client}' sent \`${batch.formatCommand()}\`.`)
}
