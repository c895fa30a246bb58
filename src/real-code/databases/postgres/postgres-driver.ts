// Starts PostgreSQL, and connects its sessions, its data and `query` to the simulation.

import { existsSync, readdirSync } from 'node:fs'
import { UnavailableStateError } from '../../../simulator/kernel/errors.ts'
import { measureMessage } from '../../../simulator/trace/wire/postgres.ts'
import {
  type Driver,
  type DriverHost,
  decodeUtf8,
  encodeUtf8,
  QueryError,
  type ServerType,
} from '../driver.ts'
import { measureBy } from '../message-buffer.ts'
import { MessageStream, type RunningServer } from '../message-stream.ts'
import { createCatalogSql, quote } from './catalog.ts'
import { createIdViewsSql, virtualXidStart } from './ids.ts'
import {
  closeConnection,
  encodeStatement,
  execute,
  frame,
  int32,
  readField,
  readUntilReady,
  readValues,
  requireSuccess,
} from './messages.ts'
import { pauseProcedure } from './pauses.ts'
import { controlDatabase, RunDatabase } from './run-database.ts'
import { Sessions } from './sessions.ts'
import { runSetupScript } from './setup-script.ts'
import { rewriteSql, settingPrefix, virtualSettings } from './sql.ts'
import { timeInputSql } from './time-input.ts'
import { tokenize } from './tokens.ts'

// With the first three, a backend that has waited 1 ms for a lock runs the deadlock detector, and
// then tells its client that it waits. The others turn off background work and durability.
const settings = `log_lock_waits=on deadlock_timeout=1ms client_min_messages=log
  log_min_messages=fatal listen_addresses= timezone=UTC dynamic_shared_memory_type=mmap
  fsync=off full_page_writes=off wal_level=minimal max_wal_senders=0 shared_buffers=16MB
  checkpoint_timeout=1d autovacuum=off jit=off max_parallel_workers_per_gather=0
  max_parallel_maintenance_workers=0 bgwriter_lru_maxpages=0 synchronize_seqscans=off`
  .split(/\s+/)
  .concat(virtualSettings.map((name) => `${settingPrefix}${name}=0`))

/** For the driver's own changes, which must not fire triggers or depend on settings of `setup`. */
const maintenanceSettings = {
  role: 'none',
  search_path: 'pg_catalog',
  session_replication_role: 'replica',
  default_transaction_read_only: 'off',
  allow_system_table_mods: 'on',
}

/** What crash recovery does to unlogged tables and sequences. */
const resetUnloggedSql = `do $$
  declare tables text := (select string_agg('only ' || oid::regclass, ', ' order by oid)
    from pg_class where relpersistence = 'u' and relkind = 'r');
  begin
    if tables is not null then execute 'truncate ' || tables; end if;
    perform setval(seqrelid, seqstart, false) from pg_sequence
      join pg_class on oid = seqrelid where relpersistence = 'u';
  end $$`

const packageFolders = ['/usr/lib/postgresql', '/usr', '/opt/homebrew/opt', '/usr/local/opt']
const protocolVersion = int32(3 << 16)
const cannotConnectNow = '57P03'
const lockNotAvailable = '55P03'

export const postgresType: ServerType = {
  kind: 'postgres',
  name: 'PostgreSQL',
  port: 5432,
  file: 'initdb',
  majorVersionMin: 15,
  // The newest first.
  listFolders: () =>
    packageFolders.filter(existsSync).flatMap((parent) =>
      readdirSync(parent)
        .filter((name) => /^(pgsql-|postgresql@)?\d+$/.test(name))
        .sort((a, b) => b.localeCompare(a, 'en', { numeric: true }))
        .map((name) => `${parent}/${name}/bin`),
    ),
  installCommands: '`apt-get install postgresql` or `brew install postgresql@17`',
  shellCommand: `"$0/initdb" -D data -U postgres -A trust -N --locale="$2" --lc-messages=C -E UTF8 >/dev/null &&
    exec "$0/postgres" -D data -k "$1" -c ${settings.join(' -c ')}`,
  signal: 'QUIT',
  socketName: '.s.PGSQL.5432',
  // A client that ignores `?host=` must not fall back to localhost, where a real database may be.
  formatAddress: (folder) =>
    `postgres://postgres@${encodeURIComponent(folder)}:5432/app?host=${folder}`,
  createDriver,
}

function createDriver(server: RunningServer, host: DriverHost): Driver {
  function connect(parameters: Record<string, string>) {
    const body = Object.entries({ user: 'postgres', ...parameters }).flat()
    for (;;) {
      const stream = new MessageStream(server, postgresType.socketName, measureBy(measureMessage))
      stream.write(frame('', `${protocolVersion}${body.join('\0')}\0\0`))
      const greeting = readUntilReady(stream)
      if (readField(greeting[0]!, 'C') !== cannotConnectNow) return { stream, greeting }
      closeConnection(stream)
    }
  }

  const { stream: control } = connect({ database: controlDatabase })
  const database = new RunDatabase(control, `${server.folder}/data`)
  const sessions = new Sessions(host, server.folder, control, database, connect)
  /** The queries that have failed without a clock. */
  const timedQueries = new Set<unknown>()
  /** Serves `query`. */
  let observer: MessageStream | null = null
  /** Whether the database is an unused copy of the template. */
  let isPristine = false
  /** Whether a function of `setup` may run LISTEN. */
  let hasListeningFunction: boolean | undefined

  function withConnection(use: (stream: MessageStream) => void, parameters = {}): void {
    const { stream } = connect({ ...parameters, database: database.name })
    sessions.writeClock()
    use(stream)
    closeConnection(stream)
  }

  if (host.isSetup) {
    database.create()
    const sql = createCatalogSql(sessions.clock.path) + pauseProcedure + timeInputSql
    withConnection((stream) => execute(stream, sql))
  }

  return {
    finishSetup(sql) {
      sessions.endAll()
      withConnection((stream) => {
        execute(stream, 'select real_setseed(0)')
        // Like psql, skip the byte order mark that editors on Windows add.
        runSetupScript(stream, encodeUtf8(sql.replace(/^\ufeff/, '')), database.name)
        for (const last of ['commit', 'reset session authorization']) execute(stream, last)
      })
      withConnection((stream) => {
        execute(stream, createIdViewsSql(quote(sessions.clock.path)))
        execute(stream, 'vacuum freeze')
      }, maintenanceSettings)
      // A login rebuilds the file that caches the catalog, which each copy would otherwise do.
      withConnection(() => {})
      database.saveAsTemplate()
    },
    reset() {
      if (isPristine) return
      sessions.endAll()
      closeConnection(observer)
      observer = null
      const firstOid = database.reset()
      if (hasListeningFunction === undefined)
        withConnection((stream) => {
          const sql = "select 1 from pg_proc where prosrc ~* '\\mlisten\\M'"
          hasListeningFunction = execute(stream, sql).length > 0
        })
      const [lastXid] = execute(control, 'select pg_current_xact_id()')
      sessions.clock.startRun(Number(lastXid) - virtualXidStart)
      sessions.startRun(firstOid, hasListeningFunction!)
      isPristine = true
    },
    restart() {
      const wasShutDown = sessions.fault === 'restart'
      sessions.endAll()
      if (wasShutDown) return
      isPristine = false
      withConnection((stream) => execute(stream, resetUnloggedSql), maintenanceSettings)
    },
    setFault(fault) {
      isPristine = false
      sessions.setFault(fault)
    },
    receive(connection, bytes) {
      isPristine = false
      return sessions.receive(connection, bytes)
    },
    disconnect: (connection) => sessions.disconnect(connection),
    query([sql, values = []]) {
      // A session that holds a table's exclusive lock cannot go on while this one waits.
      observer ??= connect({
        database: database.name,
        lock_timeout: '1',
        default_transaction_read_only: 'on',
      }).stream
      const read = () => readRows(observer!, sql as string, values as unknown[])
      // A view or a function may read the time too, so only an attempt without a clock can tell.
      try {
        if (!timedQueries.has(sql)) return sessions.withoutClock(read)
      } catch (error) {
        if (!(error instanceof QueryError)) throw error
        timedQueries.add(sql)
      }
      sessions.writeClock()
      return read()
    },
    identifyQuery([sql, values = []]) {
      if (timedQueries.has(sql) || !Array.isArray(values)) return undefined
      return JSON.stringify([
        sql,
        values.map((value) => (value == null ? null : formatValue(value))),
      ])
    },
  }
}

function readRows(stream: MessageStream, sql: string, values: unknown[]): unknown {
  const { text, statements } = rewriteSql(encodeUtf8(sql), false)
  if (statements.length !== 1 || !/^[( ]*(select|with|table|values)\b/.test(statements[0]!))
    throw new QueryError(
      `query() takes one statement that reads, got \`${sql}\`. Write data in setup, or with a client.`,
    )
  if (!Array.isArray(values)) throw new QueryError('The values of query() must be an array.')
  const parts = tokenize(text).map((token) => (token.text === ';' ? '' : token.text))
  const wrapped = `select coalesce(json_agg(r.*), '[]') from (${parts.join('')}\n) r`
  const parameters = values.map((value) => (value == null ? null : encodeUtf8(formatValue(value))))
  stream.write(encodeStatement(wrapped, parameters).join('') + frame('S'))
  const replies = readUntilReady(stream)
  if (replies.some((reply) => reply[0] === 'E' && readField(reply, 'C') === lockNotAvailable))
    throw new UnavailableStateError(
      `query() cannot run \`${sql}\` while a client has locked its table, as a migration does. Call it in sim.until, which waits for the lock.`,
    )
  requireSuccess(replies, sql)
  return parseRows(decodeUtf8(readValues(replies.find((reply) => reply[0] === 'D')!)[0]!))
}

/** An integer that a number cannot hold exactly becomes a string. */
function parseRows(json: string): unknown {
  const keepDigits = (token: string) =>
    /^-?\d+$/.test(token) && !Number.isSafeInteger(Number(token)) ? `"${token}"` : token
  return JSON.parse(json.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g, keepDigits))
}

function formatValue(value: unknown): string {
  if (value instanceof Date) return value.toISOString()
  if (Array.isArray(value)) return `{${JSON.stringify(value).slice(1, -1)}}`
  return typeof value === 'object' ? JSON.stringify(value) : String(value)
}
