import { once } from 'node:events'
import { Worker } from 'node:worker_threads'
import { resolveLibraryModule } from '../../platform/package-paths.ts'
import { UsageError } from '../../simulator/kernel/errors.ts'
import type { NodeSpec } from '../../simulator/node/definition.ts'
import * as is from '../../simulator/options/checks.ts'
import { internalFolders } from '../inline/real-sockets/real-connection.ts'
import { getCurrentOwner } from '../inline/run/ownership.ts'
import { testRunner } from '../inline/run/test-runner.ts'
import { createDatabaseNode } from './database-node.ts'
import type { ServerType } from './driver.ts'
import { postgresType } from './postgres/postgres-driver.ts'
import { redisType } from './redis/redis-driver.ts'
import { withSetupClock } from './setup-clock.ts'

/** Enough to shrink a failure, which takes about a hundred runs. */
const testTimeoutMs = 300_000

/** The options of {@link postgres}. */
export interface PostgresOptions {
  /**
   * Creates the schema and the data from which every run starts: SQL, the output of `pg_dump`, or a
   * function that runs migrations against the given URL. Its timers are real, while `Date` and
   * `now()` stand at the start of the runs.
   */
  readonly setup?: string | ((url: string) => unknown)
  /**
   * The folder that contains `postgres` and `initdb`.
   * @defaultValue the first found in `PATH` or in the folders of Debian, Red Hat and Homebrew
   */
  readonly bin?: string
  /**
   * An installed locale, such as `C.UTF-8` or `en_US.UTF-8`. It decides how text is sorted, and
   * whether letters beyond ASCII have a case.
   * @defaultValue `'C'`
   */
  readonly locale?: string
}

/** A node that is a real PostgreSQL server, on port 5432. */
export interface Postgres extends NodeSpec {
  /**
   * Reads committed rows, as PostgreSQL converts them to JSON. It is synchronous and takes no
   * virtual time, so properties, `sim.always` and `sim.until` can call it. An integer beyond 2⁵³
   * becomes a string.
   * @param values The values of `$1`, `$2` and so on.
   * @throws UsageError if the statement fails or writes.
   */
  query<Row = Record<string, unknown>>(sql: string, values?: readonly unknown[]): Row[]
}

/** The options of {@link redis}. */
export interface RedisOptions {
  /** Writes the data from which every run starts, in real time, to the given Unix socket. */
  readonly setup?: (path: string) => unknown
  /**
   * Whether `SCAN` and its kind return pages of `COUNT` items, so that code which ignores the cursor
   * fails. Otherwise the first page has all items.
   * @defaultValue true for the clients of a run under `serviceFaults()`
   */
  readonly scanPages?: boolean
  /**
   * The folder that contains `redis-server`.
   * @defaultValue the first found in `PATH` or in the folders of Homebrew
   */
  readonly bin?: string
}

/** A node that is a real Redis server, on port 6379. */
export interface Redis extends NodeSpec {
  /**
   * Runs a command that only reads, such as `query('GET', 'lock')`, in database 0. It is
   * synchronous and takes no virtual time, so properties, `sim.always` and `sim.until` can call it.
   * @throws UsageError if the command fails or writes.
   */
  query<Reply = unknown>(command: string, ...args: readonly (string | number)[]): Reply
}

/**
 * Starts a private copy of the installed PostgreSQL (15 or later), to be a node of an inline test or
 * a scenario. Its time, timeouts, random values and order of lock waiters come from the simulation.
 * It ends with the calling thread, and leaves no files.
 * @throws UsageError if it is not installed, or an option is invalid, or `setup` fails.
 * @example
 * const db = await postgres({ setup: 'create table orders (id serial, status text)' })
 * test('an order is stored once', () =>
 *   simulated({ seeds: 30, faults: [chaos()], healAt: seconds(3) }, async (sim) => {
 *     sim.node('db', db)
 *     sim.node('api', program('./server.ts', { env: { DATABASE_URL: 'postgres://db/app' } }))
 *     await placeOrder()
 *     expect(db.query('select from orders')).toHaveLength(1)
 *   }))
 */
export function postgres(options: PostgresOptions = {}): Promise<Postgres> {
  is.options<PostgresOptions>({
    setup: is.either((setup) => typeof setup === 'function', is.callback(), is.string()),
    bin: is.name(),
    locale: is.name(),
  })(options, 'postgres()')
  return startDatabase(postgresType, options) as Promise<Postgres>
}

/**
 * Starts a private copy of the installed Redis (7 or later), to be a node of an inline test or a
 * scenario. Expiry and blocking commands follow virtual time. It ends with the calling thread, and
 * leaves no files.
 * @throws UsageError if it is not installed, or an option is invalid, or `setup` fails.
 */
export function redis(options: RedisOptions = {}): Promise<Redis> {
  is.options<RedisOptions>({ setup: is.callback(), bin: is.name(), scanPages: is.boolean() })(
    options,
    'redis()',
  )
  return startDatabase(redisType, options) as Promise<Redis>
}

async function startDatabase(type: ServerType, { setup = '', ...options }: PostgresOptions) {
  const { kind } = type
  is.ensure(
    getCurrentOwner() === null,
    `${kind}() starts a real server, so it cannot be called in a simulated test's body. Await it at the top of the file, and pass the result to sim.node.`,
  )
  if (process.platform === 'win32')
    throw new UsageError(`${kind}() needs Unix sockets and signals. On Windows, run it in WSL.`, {
      code: 'unsupported-feature',
    })
  testRunner.replaceDefaultTimeout?.(testTimeoutMs)
  const file = resolveLibraryModule('real-code/databases/server-worker')
  const worker = new Worker(file, { workerData: { kind, options }, execArgv: [] })
  const [server] = await once(worker, 'message').catch(({ message }) => {
    throw new UsageError(`${kind}() could not start its server. ${message}`)
  })
  internalFolders.push(`${server.folder}/`)
  const finishSetup = async () => {
    if (typeof setup === 'function')
      await withSetupClock(() => setup(type.formatAddress(`${server.folder}/setup`)))
    worker.postMessage(typeof setup === 'string' ? setup : '')
  }
  // A refusal reaches a client only as a lost connection, so the worker's error comes first.
  const finished = once(worker, 'message').catch(({ message }) => {
    throw new UsageError(`The setup of ${kind}() failed. ${message}`)
  })
  await Promise.all([
    finished,
    finishSetup().catch(async (error) => {
      await worker.terminate()
      throw error
    }),
  ])
  worker.unref()
  return createDatabaseNode(type, server)
}
