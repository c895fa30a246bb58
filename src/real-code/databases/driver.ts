// The contract between the simulation and the driver of each kind of real server.
// A driver runs one command at a time, and returns only when the server has nothing left to do, so
// its replies depend on nothing but the order of its calls. Bytes are Latin-1 strings.

import { epoch } from '../../simulator/kernel/epoch.ts'
import { Random } from '../../simulator/kernel/random.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { Delay } from '../../simulator/node/context.ts'
import type { DatabaseFaultKind } from '../../simulator/node/runtime-fault-kinds.ts'
import type { RunningServer } from './message-stream.ts'

/** Something that the server did for one connection, for explanations. */
export interface Activity {
  readonly connection: string
  /**
   * - `reply`: a command has ended, and its reply is sent.
   * - `uncommitted`: a statement outside a transaction has run. Its `reply` follows its commit.
   * - `wait`: a command is blocked.
   * - `notice`: the server acted by itself, as in a rollback after a lost connection.
   */
  readonly type: 'reply' | 'uncommitted' | 'wait' | 'notice'
  readonly command: string
  readonly outcome: string
  /** The position of the command's first byte in all that the client has sent. */
  readonly offset: number
  /** For a notice: how long ago it took effect. */
  readonly age?: Micros
  /** Whether a transaction is open afterwards. */
  readonly isInTransaction?: boolean
  /** Whether the command may have changed data. */
  readonly isWrite?: boolean
  readonly isError?: boolean
  /** The connections that hold or await the lock that it waits for. */
  readonly blockers?: readonly string[] | undefined
}

/** What the simulation offers a driver. */
export interface DriverHost {
  /** The virtual Unix time, in µs. */
  readonly now: number
  /** Whether the clients are the real ones of the option `setup`. */
  readonly isSetup: boolean
  /** Whether the clients are those of a run under `serviceFaults()`. */
  readonly hasServiceFaults: boolean
  /** Returns a seeded number from 0 up to 1. */
  random(): number
  send(connection: string, bytes: string): void
  close(connection: string): void
  after(delay: Delay, callback: () => void): void
  /** Reports an activity, after the reply that belongs to it. Only explained runs have it. */
  readonly report: ((activity: Activity) => void) | undefined
}

/** Creates a host that discards all effects. */
export function createHost(time: Micros = 0, seed = 0, hasServiceFaults = false): DriverHost {
  let random: Random | undefined
  return {
    now: 1_000 * epoch + time,
    isSetup: false,
    hasServiceFaults,
    random: () => (random ??= new Random(`${seed}`)).bits() / 2 ** 32,
    send() {},
    close() {},
    after() {},
    report: undefined,
  }
}

export interface Driver {
  /** Runs the SQL of `setup`, if any, and saves the data from which every run starts. */
  finishSetup(sql: string): void
  /** Ends all sessions and restores the saved data. */
  reset(): void
  /** Ends all sessions, as a crash does. */
  restart(): void
  /**
   * Starts to behave as a server that restarts or has been demoted or, with `null`, normally again.
   * `reset` and `restart` also end a fault.
   */
  setFault(fault: DatabaseFaultKind | null): void
  receive(connection: string, bytes: string): void
  disconnect(connection: string): void
  query(args: readonly unknown[]): unknown
  /**
   * Returns a key under which the result of a query holds until the server's next event; `undefined`
   * once the query has shown that it depends on the time.
   */
  identifyQuery?(args: readonly unknown[]): string | undefined
}

/** Whether a server is a read-only replica during this fault. */
export function isDemoted(fault: DatabaseFaultKind | null): boolean {
  return fault === 'failover' || fault === 'demotion'
}

export interface ServerType {
  readonly kind: 'postgres' | 'redis'
  readonly name: string
  readonly port: number
  /** The program to look for. */
  readonly file: string
  readonly majorVersionMin: number
  /** Where to look after `PATH`. */
  listFolders(): string[]
  readonly installCommands: string
  /** Ends by `exec` of the server. It runs in the folder `$1`; `$0` is `bin` and `$2` the locale. */
  readonly shellCommand: string
  /** Ends the server at once. */
  readonly signal: string
  readonly socketName: string
  /** Returns what the option `setup` gets for a socket in the given folder. */
  formatAddress(folder: string): string
  createDriver(server: RunningServer, host: DriverHost): Driver
}

/** An error that the server returned for `setup` or `query`. */
export class QueryError extends Error {}

/** Code in the server reports this, and a name, when it meets something that cannot be simulated. */
export const refusalMark = 'lightcone refuses '

/** Creates the error for something that would make runs differ, or would outlive a run. */
export function refuse(feature: string, advice = ''): Error {
  return new Error(`${feature} cannot be simulated. ${advice}`.trim())
}

export const encodeUtf8 = (text: string): string => Buffer.from(text).toString('latin1')

export const decodeUtf8 = (bytes: string): string => Buffer.from(bytes, 'latin1').toString()

/** Formats bytes as text on one line, with U+FFFD for those that cannot be printed. */
export function formatBytes(bytes: string, lengthMax: number): string {
  const text = decodeUtf8(bytes)
    .replace(/\s+/g, ' ')
    .replace(/\p{Cc}/gu, '\ufffd')
  // The end of a statement has its conditions.
  const endLength = lengthMax >> 2
  return text.length <= lengthMax
    ? text
    : `${text.slice(0, lengthMax - endLength)}…${text.slice(-endLength)}`
}
