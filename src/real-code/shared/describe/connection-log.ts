// Records the client's side of each TCP connection in a run that is being explained, so that reports
// can say which line made a request, and whether its reply arrived.
//
// A driver often writes a request long after the user's call, or together with others: from a queue,
// a pool or a batch. The code that writes then leads to the wrong line, or to none. But the driver
// has given its caller a promise, which it settles as it reads the reply, and that promise was
// created under the right line.

import { getOrCreate, groupBy, partitionPoint } from '../../../simulator/data/collections.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import type { Connection } from '../../../simulator/node/context.ts'
import type { RequestPosition } from '../../../simulator/node/event-describer.ts'
import { grpcPackage } from '../http2/grpc-package.ts'

/** The user's line behind some running code. */
export interface CodeSource {
  /** Such as `orders.ts:12`; empty if none is known. */
  readonly location: string
  /**
   * How the code descends from that line: by synchronous calls, through callbacks, or through an
   * event of a connection that the line has opened.
   */
  readonly link: 'stack' | 'callback' | 'connection'
}

/** The operation of a client to which some running code belongs. */
export interface OperationSource {
  /** Its index in the history. */
  readonly index: number
  /** Whether the code descends from it through an event of a connection that it has opened. */
  readonly isFromConnection: boolean
}

/** What a kind of node knows about its running code. */
export interface SourceTracker {
  findSource(isDatabaseCall: boolean): CodeSource
  findOperation?(): OperationSource | undefined
  /**
   * Runs `receive`, which handles a packet. Returns the creators of the earlier promises of packages
   * that it has settled, in that order. The list may grow until the event ends.
   */
  trackReceipt(receive: () => void, isDatabaseCall: boolean): CodeSource[]
}

/** `end` is the position after some bytes in all that went in their direction. */
export interface ConnectionLog {
  readonly opener: OperationSource | undefined
  readonly writes: {
    readonly end: number
    readonly at: Micros
    readonly source: CodeSource
    readonly operation: OperationSource | undefined
  }[]
  readonly reads: { readonly end: number; readonly at: Micros; settled: readonly CodeSource[] }[]
  /** Whether the first request comes from the line that connected, as in a pool. */
  readonly isOpenedOnDemand: boolean
  isOpen(): boolean
}

const logsByRun = new WeakMap<object, Map<Connection, ConnectionLog>>()

export function getConnectionLogs(environment: object): Map<Connection, ConnectionLog> {
  return getOrCreate(logsByRun, environment, () => new Map())
}

/**
 * Returns the operation that made each of a connection's requests. What a connection's own events
 * write after its first request may come from a queue, and so belongs to no known operation.
 */
export function findOperations(
  environment: object,
  connection: Connection,
  requests: readonly RequestPosition[],
): (number | undefined)[] {
  const log = getConnectionLogs(environment).get(connection)
  if (log === undefined) return []
  const first = requests.find(({ isHandshake }) => !isHandshake)
  return requests.map((request) => {
    const write = log.writes[partitionPoint(log.writes, ({ end }) => end <= request.offset)]
    const source = request.isHandshake ? log.opener : write?.operation
    const isOpener = request === first || request.isHandshake
    return isOpener || !source?.isFromConnection ? source?.index : undefined
  })
}

/** Returns the location of the client's code behind each of a connection's requests. */
export function locateRequests(
  environment: object,
  connection: Connection,
  requests: readonly RequestPosition[],
): (string | null)[] {
  const log = getConnectionLogs(environment).get(connection)
  if (log === undefined) return []
  const findRead = ({ replyEnd }: RequestPosition) =>
    log.reads[partitionPoint(log.reads, ({ end }) => end < (replyEnd ?? Infinity))]
  const byRead = groupBy(requests, findRead)
  const first = requests.find(({ isHandshake }) => !isHandshake)
  return requests.map((request) => {
    const writer =
      log.writes[partitionPoint(log.writes, ({ end }) => end <= request.offset)]?.source
    const read = findRead(request)
    const answered = byRead.get(read)!
    const receiver =
      read?.settled.length === answered.length ? read.settled[answered.indexOf(request)] : undefined
    const candidates = writer?.link === 'stack' ? [writer] : [receiver, writer]
    const isOpener = log.isOpenedOnDemand && (request === first || request.isHandshake)
    const source = candidates.find((it) => it?.location && (isOpener || it.link !== 'connection'))
    // A line of grpc-js would be the same for all calls.
    return source === undefined || source.location.startsWith(grpcPackage) ? null : source.location
  })
}
