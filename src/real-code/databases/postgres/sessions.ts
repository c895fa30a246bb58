// Runs the sessions of PostgreSQL one at a time. A backend runs until it has answered, or reports
// that it waits for a lock. A waiter is stopped with SIGSTOP, because the waiters that one commit
// wakes would otherwise race; those that are free again resume one by one, in a seeded order.
// Invariant: between calls, every backend is idle, in a pause, or stopped and still blocked.

import { writeFileSync } from 'node:fs'
import { getOrCreate } from '../../../simulator/data/collections.ts'
import { ms } from '../../../simulator/kernel/time.ts'
import type { DatabaseFaultKind } from '../../../simulator/node/runtime-fault-kinds.ts'
import { headerLength } from '../../../simulator/trace/wire/postgres.ts'
import { type Activity, type DriverHost, isDemoted, refuse } from '../driver.ts'
import type { MessageStream } from '../message-stream.ts'
import { Batch, refuseComputedTimeout } from './batch.ts'
import { quote } from './catalog.ts'
import { ClockFile } from './clock-file.ts'
import {
  closeConnection,
  createError,
  execute,
  frame,
  int32,
  readField,
  readInt32,
  readUntilReady,
  requireSimulable,
} from './messages.ts'
import { PauseLocks, pauseMark } from './pauses.ts'
import type { RunDatabase } from './run-database.ts'
import { Session } from './session.ts'
import {
  isInvalidTimeout,
  parseTimeout,
  renameSettings,
  settingPrefix,
  timeoutNames,
} from './sql.ts'

type Connect = (parameters: Record<string, string>) => { stream: MessageStream; greeting: string[] }

/** The codes that a connection's first message has in place of a protocol version. */
const requestCodes = { cancel: 80_877_102, tls: 80_877_103, gss: 80_877_104 }

/** The time between a statement outside a transaction and its commit, or the length of a pause. */
const commitDelay = [0, ms(2)] as const

const shutdownError = createError(
  'FATAL',
  '57P01',
  'terminating connection due to administrator command',
)
const startingError = createError('FATAL', '57P03', 'the database system is starting up')

export class Sessions {
  readonly clock: ClockFile
  private readonly host: DriverHost
  private readonly folder: string
  /** A connection to another database, for questions about locks. */
  private readonly control: MessageStream
  private readonly database: RunDatabase
  private readonly pauseLocks: PauseLocks
  private readonly connect: Connect
  private readonly sessions = new Map<string, Session>()
  /** All sessions of this run that have logged in. */
  private readonly sessionsByPid = new Map<number, Session>()
  /** Exceeds the size of that map once the system reuses a process id. */
  private loginCount = 0
  private firstOid = Infinity
  private hasVirtualOids = false
  /** Whether some function runs LISTEN, so that any session may be listening. */
  private hasListeningFunction = false
  fault: DatabaseFaultKind | null = null

  constructor(
    host: DriverHost,
    folder: string,
    control: MessageStream,
    database: RunDatabase,
    connect: Connect,
  ) {
    this.host = host
    this.folder = folder
    this.control = control
    this.connect = connect
    this.database = database
    this.pauseLocks = new PauseLocks(() => connect({ database: database.name }).stream)
    this.clock = new ClockFile(folder)
  }

  startRun(firstOidOfRun: number, hasListeningFunction: boolean): void {
    this.hasListeningFunction = hasListeningFunction
    this.firstOid = firstOidOfRun
    this.hasVirtualOids = false
    this.sessionsByPid.clear()
    this.loginCount = 0
  }

  /** Sets the times that the next backend to run will see. */
  writeClock(session?: Session): void {
    const { now } = this.host
    const isStandby = session?.isOnStandby || isDemoted(this.fault)
    const { transactionStart = now, number = 0 } = session ?? {}
    this.clock.write({ transactionStart, now, session: number, isStandby: Number(isStandby) })
  }

  /** Runs a task during which a statement that reads the time fails. */
  withoutClock<Result>(task: () => Result): Result {
    this.clock.clear()
    try {
      return task()
    } finally {
      this.writeClock()
    }
  }

  receive(connection: string, bytes: string): void {
    const session = getOrCreate(this.sessions, connection, () => new Session(connection))
    session.unread.append(bytes)
    while (this.sessions.has(connection)) {
      const { unread, offset, stream } = session
      const message = unread.take()
      if (message === '') break
      session.offset += message.length
      if (stream === null) this.greet(session, message)
      else session.inbox.push({ message, offset })
    }
    this.settle()
  }

  /** As in production, a backend notices a lost client only when it has finished its commands. */
  disconnect(connection: string): void {
    const session = this.sessions.get(connection)
    if (session === undefined) this.host.close(connection)
    session?.inbox.push({ message: frame('X'), offset: session.offset })
    this.settle()
  }

  /**
   * Every fault begins with a fast shutdown. The end of a `failover`, unlike that of a `demotion`,
   * shuts the demoted server down, so that its clients reconnect to the new primary.
   */
  setFault(fault: DatabaseFaultKind | null): void {
    if (fault !== null || this.fault === 'failover') {
      for (const session of this.sessions.values()) {
        if (session.stream !== null) this.host.send(session.connection, shutdownError)
        this.host.close(session.connection)
        this.reportNotice(session, 'the server shuts down', 'FATAL 57P01')
      }
      this.endAll()
    }
    this.fault = fault
  }

  /** Ends waiters first, so that none of them goes on to commit. */
  endAll(): void {
    const all = [...this.sessions.values()]
    for (const session of all) if (session.batch !== null) process.kill(session.pid, 'SIGTERM')
    for (const session of all) this.end(session)
    this.pauseLocks.close()
    this.fault = null
  }

  private end(session: Session): void {
    this.sessions.delete(session.connection)
    session.stepCount++
    this.setStopped(session, false)
    closeConnection(session.stream)
  }

  private close(session: Session, cause: string): void {
    this.host.close(session.connection)
    if (session.status !== 'I') this.reportNotice(session, cause, 'ROLLBACK')
    this.end(session)
  }

  private reportNotice({ connection, offset }: Session, command: string, outcome: string): void {
    this.host.report?.({ type: 'notice', command, outcome, isError: true, connection, offset })
  }

  private greet(session: Session, request: string): void {
    const code = readInt32(request, 4)
    // Simulated TLS has no handshake, so the client goes on in plain text.
    const acceptsTls = code === requestCodes.tls && !this.host.isSetup
    if (code === requestCodes.tls || code === requestCodes.gss)
      this.host.send(session.connection, acceptsTls ? 'S' : 'N')
    else if (code === requestCodes.cancel) {
      const target = [...this.sessions.values()].find((it) => it.number === readInt32(request, 8))
      if (target?.isStopped) this.cancel(target, '57014', 'user request')
      this.close(session, '')
    } else if (this.fault === 'restart') {
      this.host.send(session.connection, startingError)
      this.reportNotice(session, 'the server is starting', 'FATAL 57P03')
      this.close(session, '')
    } else if (!this.logIn(session, request)) this.close(session, '')
  }

  /** Returns whether the server accepted the login. */
  private logIn(session: Session, request: string): boolean {
    const pairs = renameSettings(request.slice(8)).matchAll(/([^\0]+)\0([^\0]*)\0/g)
    const {
      user = '',
      database = user,
      host: _,
      ...parameters
    } = Object.fromEntries([...pairs].map(([, name, value]) => [name!, value!]))
    if ('replication' in parameters) throw refuse('A replication connection')
    // A role that `setup` has created has its own rights and row-level security.
    const roles = `select rolname from pg_authid where rolcanlogin and rolname = ${quote(user)}`
    const [role = 'postgres'] = execute(this.control, roles)
    session.isOnStandby = isDemoted(this.fault)
    if (session.isOnStandby) parameters.default_transaction_read_only = 'on'
    this.database.open(database)
    session.database = this.database.name
    const { stream, greeting } = this.connect({
      ...parameters,
      database: session.database,
      user: role,
    })
    const key = greeting.find((message) => message[0] === 'K')
    const number = this.loginCount + 1
    const hideKey = (message: string) =>
      message === key ? frame('K', int32(number) + int32(0)) : message
    const replies = greeting.map(hideKey).map(session.isOnStandby ? announceStandby : String)
    this.host.send(session.connection, replies.join(''))
    session.stream = stream
    if (key === undefined) return false
    Object.assign(session, { pid: readInt32(key, headerLength), number })
    this.loginCount++
    this.sessionsByPid.set(session.pid, session)
    this.clock.addProcess(session.pid)
    this.readTimeouts(session, `select real_setseed(${this.host.random()});`)
    this.setIdleTimeout(session)
    return true
  }

  /** Runs all that can run. Waiters that are no longer blocked go first. */
  private settle(): void {
    for (;;) {
      const all = [...this.sessions.values()]
      const free: Session[] = []
      for (const session of all)
        if (session.isStopped && this.listBlockers(session).length === 0) free.push(session)
        else if (session.listens) this.forwardNotifications(session)
      const next = all.find((session) => session.batch === null && findBatchEnd(session) >= 0)
      if (free.length > 0) this.advance(free[Math.floor(this.host.random() * free.length)]!)
      else if (next === undefined) return
      else if (next.inbox[findBatchEnd(next)]!.message[0] !== 'X') this.startBatch(next)
      else this.close(next, 'the connection ends')
    }
  }

  private startBatch(session: Session): void {
    const received = session.inbox.splice(0, findBatchEnd(session) + 1)
    const batch = new Batch(session, received[0]!.offset, this.host.isSetup)
    const isAlone = session.status === 'I'
    try {
      for (const { message } of received) batch.add(message)
      batch.finish(this.hasVirtualOids)
    } catch (error) {
      throw locate(error, session, batch)
    }
    if (isAlone && session.isReady) session.transactionStart = this.host.now
    const mayListen = batch.words.some((words) => /\blisten\b/.test(words))
    this.hasListeningFunction ||= mayListen && batch.words.some((words) => /^create /.test(words))
    session.listens ||= mayListen || this.hasListeningFunction
    session.setsTimeouts ||= batch.settings.size > 0
    Object.assign(session, { batch, isReady: false })
    this.advance(session, batch.requests.join(''))
  }

  /**
   * Lets one backend run until it has answered or waits for a lock.
   * @param cancellation Replaces the error of a backend that was interrupted.
   */
  private advance(session: Session, requests = '', cancellation?: string): void {
    const { stream, batch } = session as { stream: MessageStream; batch: Batch }
    // A waiter may repeat its report until it has the lock.
    let isInOldWait = session.isStopped
    session.stepCount++
    this.writeClock(session)
    this.database.rename(session.database)
    if (batch.pauses.length > 0 && !session.isStopped) this.pauseLocks.advance(session.number)
    this.setStopped(session, false)
    if (requests !== '') stream.write(requests)
    try {
      while (batch.awaitedCount > 0) {
        const message = stream.read()
        const type = message[0]
        if (type === 'N' && readField(message, 'V') === 'LOG') {
          requireSimulable([message])
          const text = readField(message, 'M')
          if (text === pauseMark) {
            this.pause(session, batch, requests !== '')
            return
          }
          if (/^process \d+ acquired /.test(text)) isInOldWait = false
          else if (!isInOldWait && /^process \d+ (still waiting|avoided deadlock)/.test(text))
            if (this.stopIfBlocked(session)) return
          continue
        }
        if (type === 'E' && /^(FATAL|PANIC)$/.test(readField(message, 'V'))) {
          this.end(session)
          throw new Error(`The real server ended a session: ${readField(message, 'M')}.`)
        }
        if (type === 'Z') Object.assign(session, { status: message[headerLength], isReady: true })
        if (type === 'E' || type === 'Z') session.isSkipping = type === 'E'
        if (type === 'E' && /due to \w+ timeout/.test(readField(message, 'M')))
          throw refuseComputedTimeout()
        const reply = type === 'E' ? (cancellation ?? message) : this.hidePid(message)
        batch.addReply(reply, this.firstOid)
      }
    } catch (error) {
      throw locate(error, session, batch)
    }
    if (session.isSkipping) this.waitForAbort(session)
    if (batch.holdsCommit) this.delayCommit(session, batch)
    else this.reply(session, batch)
  }

  /** A backend sends an error before it releases its locks, and then nothing until the next Sync. */
  private waitForAbort({ pid }: Session): void {
    // One command, so that the limit on a command's real time applies.
    const sql = `do $$ begin
      while exists (select from pg_stat_get_activity(${pid}) where wait_event_type is distinct from 'Client')
      loop perform pg_sleep(0.001), pg_stat_clear_snapshot(); end loop; end $$`
    execute(this.control, sql)
  }

  private delayCommit(session: Session, batch: Batch): void {
    batch.releaseCommit()
    this.report(session, 'uncommitted')
    this.resumeLater(session, frame('S'))
  }

  private pause(session: Session, batch: Batch, isFirst: boolean): void {
    batch.isPaused = true
    if (isFirst) this.report(session, 'uncommitted')
    this.resumeLater(session, '')
  }

  private resumeLater(session: Session, requests: string): void {
    this.host.after(commitDelay, () => {
      if (!this.sessions.has(session.connection)) return
      this.advance(session, requests)
      this.settle()
    })
  }

  private reply(session: Session, batch: Batch): void {
    const { connection, status } = session
    this.pauseLocks.release(session.number)
    this.hasVirtualOids ||= batch.hasVirtualOids
    this.host.send(connection, batch.replies.join(''))
    this.report(session, 'reply')
    session.batch = null
    // A failed transaction has already undone its settings, and refuses SHOW.
    if (status === 'E') session.timeouts = session.sessionTimeouts
    else if (session.setsTimeouts && session.isReady) this.readTimeouts(session)
    if (session.isReady) this.setIdleTimeout(session)
  }

  private report(
    { connection, batch, status }: Session,
    type: Activity['type'],
    blockers?: string[],
  ) {
    // A batch may only prepare a statement.
    if (batch!.hasOutcome || blockers)
      this.host.report?.({
        ...batch!.describe(),
        connection,
        type,
        blockers,
        isInTransaction: status !== 'I',
      })
  }

  private stopIfBlocked(session: Session): boolean {
    const blockers = this.listBlockers(session)
    if (blockers.length === 0) return false
    this.setStopped(session, true)
    const { stepCount } = session
    this.report(session, 'wait', blockers)
    this.startTimer(session, 'lock_timeout', () => {
      if (session.stepCount === stepCount) this.cancel(session, '55P03', 'lock timeout')
    })
    // A statement that does not wait takes no virtual time.
    const batch = session.batch!
    if (!batch.hasWaited)
      this.startTimer(session, 'statement_timeout', () => {
        if (session.batch === batch && session.isStopped)
          this.cancel(session, '57014', 'statement timeout')
      })
    batch.hasWaited = true
    return true
  }

  private listBlockers({ pid }: Session): string[] {
    const pids = execute(this.control, `select unnest(pg_blocking_pids(${pid}))`)
    return pids.flatMap((other) => this.sessionsByPid.get(Number(other))?.connection ?? []).sort()
  }

  private setStopped(session: Session, isStopped: boolean): void {
    if (session.isStopped === isStopped) return
    session.isStopped = isStopped
    // For the shell that ends the server.
    const stopped = [...this.sessions.values()].filter((other) => other.isStopped)
    writeFileSync(`${this.folder}/stopped`, stopped.map(({ pid }) => pid).join(' '))
    process.kill(session.pid, isStopped ? 'SIGSTOP' : 'SIGCONT')
  }

  private cancel(session: Session, code: string, reason: string): void {
    process.kill(session.pid, 'SIGINT')
    const error = createError('ERROR', code, `canceling statement due to ${reason}`)
    this.advance(session, '', error)
  }

  /** SHOW takes no snapshot, so it does not disturb the transaction. */
  private readTimeouts(session: Session, firstSql = ''): void {
    const sql = firstSql + timeoutNames.map((name) => `show ${settingPrefix}${name};`).join('')
    const values = execute(session.stream!, sql).slice(-timeoutNames.length)
    session.timeouts = new Map(timeoutNames.map((name, index) => [name, values[index]]))
    if (session.status === 'I') session.sessionTimeouts = session.timeouts
    for (const [name, value] of session.timeouts)
      if (value && isInvalidTimeout(value))
        throw new Error(
          `'${value}' is not a valid ${name}. Write a number of ms, or one like '5s'.`,
        )
    if (parseTimeout(session.timeouts.get('transaction_timeout')) > 0)
      throw refuse('transaction_timeout', 'Use idle_in_transaction_session_timeout.')
  }

  private startTimer(session: Session, name: string, expire: () => void): void {
    const delay = parseTimeout(session.batch?.settings.get(name) ?? session.timeouts.get(name))
    if (delay > 0)
      this.host.after(delay, () => {
        expire()
        this.settle()
      })
  }

  private setIdleTimeout(session: Session): void {
    const { stepCount, status, connection } = session
    const [name, code, reason] =
      status === 'I'
        ? ['idle_session_timeout', '57P05', 'idle-session timeout']
        : ['idle_in_transaction_session_timeout', '25P03', 'idle-in-transaction timeout']
    this.startTimer(session, name, () => {
      if (session.stepCount !== stepCount) return
      this.host.send(
        connection,
        createError('FATAL', code, `terminating connection due to ${reason}`),
      )
      this.close(session, `${name} ends the connection`)
    })
  }

  /** The reply to Sync follows all notifications of the commits so far. */
  private forwardNotifications({ stream, connection, isReady, status }: Session) {
    if (!isReady || status !== 'I') return
    stream!.write(frame('S'))
    const notifications = readUntilReady(stream!).filter((message) => message[0] === 'A')
    if (notifications.length > 0)
      this.host.send(connection, notifications.map((message) => this.hidePid(message)).join(''))
  }

  private hidePid(message: string): string {
    if (message[0] !== 'A') return message
    const sender = this.sessionsByPid.get(readInt32(message, headerLength))
    return frame('A', int32(sender?.number ?? 0) + message.slice(headerLength + 4))
  }
}

function announceStandby(message: string): string {
  const createStatus = (value: string) => frame('S', `in_hot_standby\0${value}\0`)
  return message === createStatus('off') ? createStatus('on') : message
}

/** Finds a Query, Sync, Flush or Terminate, or the end of the data of COPY. */
function findBatchEnd({ inbox }: Session): number {
  return inbox.findIndex(({ message }) => 'QSHXcf'.includes(message[0]!))
}

function locate(error: unknown, { connection }: Session, batch: Batch): Error {
  const client = connection.replace(/[~#].*/, '')
  return new Error(`${(error as Error).message} '${client}' sent \`${batch.formatCommand()}\`.`)
}
