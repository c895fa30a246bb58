// Runs a real Redis one command at a time. A blocking command waits without a limit in the server,
// until its virtual deadline ends it with CLIENT UNBLOCK.

import { getOrCreate } from '../../../simulator/data/collections.ts'
import type { DatabaseFaultKind } from '../../../simulator/node/runtime-fault-kinds.ts'
import {
  type Activity,
  type Driver,
  type DriverHost,
  decodeUtf8,
  encodeUtf8,
  formatBytes,
  isDemoted,
  QueryError,
  refusalMark,
  refuse,
  type ServerType,
} from '../driver.ts'
import { MessageBuffer } from '../message-buffer.ts'
import { MessageStream, type RunningServer } from '../message-stream.ts'
import { Commands, commandScript, findTimeout } from './commands.ts'
import { rewriteReply, unblockedError, unknownCommand } from './fault-replies.ts'
import { privateDatabase, sweepScript } from './prelude.ts'
import { createMeasure, encodeCommand, encodeString, parse, type RespValue } from './resp.ts'
import { normalizeSettings, sortCommands, sortList } from './sorted-replies.ts'
import { stampScript } from './stream-claims.ts'

// Hashes and sorted sets stay in their ordered encodings. DEBUG RELOAD restores the data of `setup`.
const settings = `--port 0 --unixsocket socket --save '' --databases ${privateDatabase + 1} \
  --hash-max-listpack-entries 1000000 --hash-max-listpack-value 100000000 \
  --zset-max-listpack-entries 1000000 --zset-max-listpack-value 100000000 \
  --enable-debug-command yes --busy-reply-threshold 1000000 --loglevel warning`

const pingMarker = 'lightcone marker'
const stableInfo = /^(redis_version|redis_mode|loading|role|maxmemory_policy):.*\r\n/gm

interface Command {
  readonly words: readonly string[]
  /** The position of its first byte in all that the client has sent. */
  readonly offset: number
}

class Session {
  readonly connection: string
  readonly stream: MessageStream
  readonly id: number
  /** What the client has sent after the commands that have run, and its position. */
  readonly unread = new MessageBuffer(createMeasure())
  offset = 0
  database = '0'
  /** The command that blocks it. */
  blocked: Command | null = null
  isInMulti = false
  isSubscriber = false
  /** Whether it has stayed with the old master after a `demotion`. */
  isOnReplica = false
  /** Its XREADGROUP commands whose deliveries still have real times. */
  readonly groupReads: (readonly string[])[] = []

  constructor(connection: string, stream: MessageStream) {
    this.connection = connection
    this.stream = stream
    this.id = Number(execute(stream, 'CLIENT', 'ID'))
  }
}

function execute(stream: MessageStream, ...words: (string | number)[]): RespValue {
  stream.write(encodeCommand(words))
  const reply = stream.read()
  if (reply[0] === '-') throw new QueryError(reply.slice(1).trim())
  return parse(reply)!.value
}

export const redisType: ServerType = {
  kind: 'redis',
  name: 'Redis',
  port: 6379,
  file: 'redis-server',
  majorVersionMin: 7,
  listFolders: () => ['/usr/bin', '/opt/homebrew/bin', '/usr/local/bin'],
  installCommands: '`apt-get install redis-server` or `brew install redis`',
  shellCommand: `exec "$0/redis-server" ${settings}`,
  signal: 'KILL',
  socketName: 'socket',
  formatAddress: (folder) => `${folder}/socket`,
  createDriver: (server, host) => new RedisDriver(server, host),
}

class RedisDriver implements Driver {
  private readonly server: RunningServer
  private readonly host: DriverHost
  private readonly control: MessageStream
  private readonly commands: Commands
  private readonly sessions = new Map<string, Session>()
  private sweptAt = 0
  /** No key expires up to this time, in ms. A command that does not block may change that. */
  private nextExpiry = 0
  private fault: DatabaseFaultKind | null = null

  constructor(server: RunningServer, host: DriverHost) {
    this.server = server
    this.host = host
    this.control = this.connect()
    const { scanPages } = server.options
    this.commands = new Commands(host, (...words) => execute(this.control, ...words), scanPages)
  }

  finishSetup(): void {
    this.restart()
    execute(this.control, 'SAVE')
  }

  reset(): void {
    this.restart()
    this.sweptAt = 0
    this.nextExpiry = 0
    execute(this.control, 'DEBUG', 'RELOAD', 'NOSAVE')
  }

  /**
   * A demotion closes only the connections that are blocked. The end of a failover shuts the demoted
   * server down, so that its clients reconnect to the new master.
   */
  setFault(fault: DatabaseFaultKind | null): void {
    if (isDemoted(fault)) {
      this.allowWrites(false)
      for (const session of this.sessions.values()) {
        if (session.blocked === null) continue
        this.host.send(session.connection, unblockedError)
        this.report(session, session.blocked, 'reply', unblockedError)
        this.disconnect(session.connection)
      }
    } else if (fault === 'restart' || this.fault === 'failover') {
      for (const connection of this.sessions.keys()) this.host.close(connection)
      this.restart()
    } else if (this.fault === 'demotion') {
      for (const session of this.sessions.values()) session.isOnReplica = true
      this.allowWrites(true)
    }
    this.fault = fault
  }

  receive(connection: string, bytes: string): void {
    const session = getOrCreate(
      this.sessions,
      connection,
      () => new Session(connection, this.connect()),
    )
    session.unread.append(bytes)
    this.settle()
  }

  query(args: readonly unknown[]): unknown {
    const words = args.map((word) => encodeUtf8(String(word)))
    this.expireKeys()
    // The server refuses writes in a read-only script.
    const script = this.commands.evaluate('EVAL_RO', commandScript, ['0', ...words], '0')
    return decode(execute(this.control, ...script))
  }

  private connect(): MessageStream {
    return new MessageStream(this.server, redisType.socketName, createMeasure())
  }

  private allowWrites(isAllowed: boolean): void {
    execute(this.control, 'CONFIG', 'SET', 'min-replicas-to-write', isAllowed ? 0 : 1)
  }

  private translate(words: readonly string[], database: string): readonly (string | number)[] {
    if (this.fault === 'restart' && !this.commands.has(words, 'loading')) return [unknownCommand]
    // As a script, a write would be rejected only by EXEC, and with another text.
    const translated = this.commands.translate(words, database)
    return isDemoted(this.fault) && this.commands.has(words, 'write') ? words : translated
  }

  /** Gives virtual times to the stream entries that a session has just read as a consumer. */
  private stampDeliveries({ groupReads, database }: Session): void {
    for (const words of groupReads.splice(0))
      execute(
        this.control,
        ...this.commands.evaluate('EVAL', stampScript, ['0', ...words], database),
      )
  }

  private isBlocked({ id }: Session): boolean {
    return / flags=\w*b/.test(String(execute(this.control, 'CLIENT', 'LIST', 'ID', id)))
  }

  private report(session: Session, { words, offset }: Command, type: Activity['type'], reply = '') {
    if (!this.host.report) return
    const name = words[0]!.toUpperCase()
    const value = JSON.stringify(parse(reply)?.value ?? null)
    this.host.report({
      connection: session.connection,
      type,
      command: this.commands.format(name, words.slice(1)),
      outcome: formatBytes(/^[+-]/.test(reply) ? reply.slice(1, -2) : value, 120),
      offset,
      isInTransaction: session.isInMulti,
      isWrite:
        (this.commands.has(words, 'write') || /^(EVAL|EXEC|PUBLISH)/.test(name)) &&
        value !== 'null',
      isError: reply[0] === '-',
    })
  }

  private reply(session: Session, command: Command): void {
    let bytes = session.stream.read()
    const name = command.words.slice(0, 2).join(' ').toUpperCase()
    const refusal = bytes.split(refusalMark)[1]
    if (refusal !== undefined)
      throw refuse(`${/\w+( with an expiry)?/.exec(refusal)![0]} in a script`)
    if (/^INFO\b/.test(name) && !session.isInMulti)
      bytes = encodeString(bytes.match(stableInfo)?.join('') ?? '')
    else if (/^(HELLO|CLIENT ID)\b/.test(name))
      bytes = bytes.replace(/(?<=^|\nid\r\n):\d+/, `:${/\d+$/.exec(session.connection)}`)
    else if (name === 'CONFIG GET') bytes = normalizeSettings(bytes, this.server.folder)
    else if (name === 'COMMAND') bytes = sortCommands(bytes)
    else if (/^(COMMAND|MODULE) LIST$/.test(name)) bytes = sortList(bytes)
    if (this.fault !== null)
      bytes = rewriteReply(this.fault, name.split(' ')[0]!, bytes, this.commands.product)
    if (bytes === '+OK\r\n' || name === 'EXEC')
      session.isInMulti = name === 'MULTI' || (session.isInMulti && !/^(EXEC|DISCARD)$/.test(name))
    if (/^SELECT /.test(name) && bytes[0] === '+') session.database = command.words[1]!
    if (name.startsWith('XREADGROUP ') && bytes[0] !== '-') session.groupReads.push(command.words)
    if (!session.isInMulti) this.stampDeliveries(session)
    session.blocked = null
    this.host.send(session.connection, bytes)
    if (!/^(HELLO|INFO|CLIENT|PING)\b/.test(name)) this.report(session, command, 'reply', bytes)
  }

  private run(session: Session, command: Command): void {
    const { stream } = session
    const { words } = command
    const [index, unit] = findTimeout(words) ?? [0, 0]
    const timeout = Math.round(Number(words[index]) * unit)
    stream.write(
      encodeCommand(this.translate(timeout > 0 ? words.with(index, '0') : words, session.database)),
    )
    while (index > 0 && !stream.poll() && session.blocked === null)
      if (this.isBlocked(session)) session.blocked = command
    if (session.blocked === null) this.nextExpiry = 0
    if (/subscribe$/i.test(words[0]!)) session.isSubscriber = true
    else if (session.blocked === null) this.reply(session, command)
    else this.report(session, command, 'wait')
    if (session.blocked === null || !(timeout > 0)) return
    this.host.after(timeout, () => {
      if (session.blocked !== command) return
      execute(this.control, 'CLIENT', 'UNBLOCK', session.id)
      this.reply(session, command)
      this.settle()
    })
  }

  /** One server stands for both the new master and the old one. */
  private runOnReplica(session: Session, command: Command): void {
    this.fault = 'demotion'
    this.allowWrites(false)
    this.run(session, command)
    this.allowWrites(true)
    this.fault = null
  }

  /** The reply to PING follows all that a subscriber has been sent so far. */
  private forwardMessages({ stream, connection }: Session): void {
    stream.write(encodeCommand(['PING', pingMarker]))
    for (let bytes = stream.read(); !bytes.includes(pingMarker); bytes = stream.read())
      this.host.send(connection, bytes)
  }

  private expireKeys(): void {
    const now = Math.floor(this.host.now / 1_000)
    if (this.sweptAt === now) return
    this.sweptAt = now
    if (now <= this.nextExpiry) return
    if (isDemoted(this.fault)) this.allowWrites(true)
    const reply = execute(this.control, 'EVAL', sweepScript, 0, now)
    const [expired, nextExpiry] = reply as [[string, number][], string]
    this.nextExpiry = Number(nextExpiry)
    if (isDemoted(this.fault)) this.allowWrites(false)
    // The server lists keys in no fixed order.
    for (const [key, expiry] of expired.sort())
      this.host.report?.({
        connection: '',
        type: 'notice',
        command: `the key ${formatBytes(key, 100)} expires`,
        outcome: '',
        offset: 0,
        age: this.host.now - 1_000 * expiry,
      })
  }

  /** Runs the first command that can run, and returns its session; `null` if there was none. */
  private runNext(): Session | null {
    for (const session of this.sessions.values()) {
      const { connection, unread, offset, blocked } = session
      const command = blocked === null && unread.take()
      if (!command) continue
      if (command[0] !== '*') throw refuse('An inline command', 'Use a Redis client.')
      const words = parse(command)!.value as string[]
      session.offset += command.length
      if (words[0]!.toUpperCase() === 'QUIT') {
        this.host.send(connection, '+OK\r\n')
        this.disconnect(connection)
      } else if (session.isOnReplica && this.fault === null)
        this.runOnReplica(session, { words, offset })
      else this.run(session, { words, offset })
      return session
    }
    return null
  }

  /** Runs all commands that can run, each followed by the replies and messages that it releases. */
  private settle(): void {
    this.expireKeys()
    for (let sender = this.runNext(); sender !== null; sender = this.runNext())
      for (const session of this.sessions.values()) {
        if (session !== sender && session.blocked !== null && !this.isBlocked(session))
          this.reply(session, session.blocked)
        if (session.isSubscriber && session.blocked === null && !session.isInMulti)
          this.forwardMessages(session)
      }
  }

  disconnect(connection: string): void {
    this.host.close(connection)
    if (this.sessions.has(connection)) this.end(this.sessions.get(connection)!)
  }

  private end(session: Session): void {
    this.sessions.delete(session.connection)
    session.blocked = null
    execute(this.control, 'CLIENT', 'KILL', 'ID', session.id)
    session.stream.close()
  }

  restart(): void {
    for (const session of this.sessions.values()) this.end(session)
    if (isDemoted(this.fault)) this.allowWrites(true)
    this.fault = null
    this.commands.forgetScripts()
    execute(this.control, 'SCRIPT', 'FLUSH')
  }
}

function decode(value: RespValue): RespValue {
  if (Array.isArray(value)) return value.map(decode)
  return typeof value === 'string' ? decodeUtf8(value) : value
}
