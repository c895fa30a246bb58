// What each kind of fault of `serviceFaults()` does at a call, and the ways in which systematic runs
// try it. Each kind has a mode for the request and the reply, and for the caller and the callee if it
// affects a node. `test/search/systematic/victims.ts` has a bug that only that mode reveals.
// `disk-error` differs: it hits a program's own calls, and has a mode for each error.

import type { CallAction, CallFault, CallPhase, Disconnect } from '../../faults/fault.ts'
import type { CallFaultKind } from '../../faults/service-faults.ts'
import { type Micros, ms, seconds } from '../../kernel/time.ts'
import { parseConnection } from '../../node/connection.ts'
import type { NodeSpec } from '../../node/definition.ts'
import { readTcpData } from '../../node/packet.ts'
import type { DatabaseFaultKind } from '../../node/runtime-fault-kinds.ts'
import { type DiskError, diskErrors } from '../../storage/disk.ts'
import { countTornBytes, type TearPoint, tearPoints } from '../../storage/torn-write.ts'
import type { Call } from '../../trace/calls/call.ts'
import { measureHead } from '../../trace/wire/http.ts'
import { readFrame } from '../../trace/wire/http2.ts'

/** A way to fail a call, before it is fitted to what a scenario allows. */
export interface FailureMode {
  readonly kind: CallFaultKind
  readonly phase: CallPhase
  /** The node to affect, if the kind affects one. */
  readonly target: 'from' | 'to'
  /** The preferred duration in µs, if the kind has one. */
  readonly duration: Micros
  /** The time in µs from the sending to the fault. */
  readonly after?: Micros
  /** For `close` and `silence`: whether a part of the request or reply arrives first. */
  readonly truncates?: boolean
  /**
   * For `silence` with `truncates`: whether the body of the request stalls. `phase` cannot say that,
   * because a call without a reply gets the modes of the reply at its request.
   */
  readonly stallsRequest?: true
  /** For `kill` and `crash`: whether the callee dies before its reply has left. */
  readonly before?: boolean
  /** For `pause`: whether overdue timers run before the data that has waited. */
  readonly timersFirst?: true
  /** For `crash`: whether nothing unsynced survives, in place of a random part. */
  readonly losesUnsynced?: boolean
  /** For `kill` and `crash` at a disk write: the point up to which the write is stored. */
  readonly tears?: TearPoint
  /** For `error-reply` at a request: whether the status is 429, and not 503. */
  readonly throttles?: boolean
  /** For `disk-error`. */
  readonly error?: DiskError
}

export interface RankedMode extends FailureMode {
  /** Modes of a lower rank are tried sooner, and at more calls. */
  readonly rank: number
  /** It outlasts limits on retries, so every link gets it as if it were a kind of its own. */
  readonly isLongOutage?: true
}

interface ActionContext {
  readonly call: Call
  readonly mode: FailureMode
  /** The mode's target. */
  readonly node: string
  readonly definition: NodeSpec['definition']
  readonly writesFiles: boolean
  /** The mode's duration in µs, within what the scenario allows. */
  readonly lasts: Micros
  /** The time until all faults must have ended, in µs. */
  readonly timeLeft: Micros
  /** Whether the call is a heartbeat, and the scenario allows a fault that never ends. */
  readonly testsHeartbeat: boolean
}

interface ServiceKind {
  /** What it acts on. An action on a message or disk cannot begin some time after the call. */
  readonly scope: 'message' | 'connection' | 'node' | 'disk'
  /** It also applies at a write to a file. */
  readonly hitsFiles?: true
  /** Returns `null` if it does not apply. */
  readonly createAction: (context: ActionContext) => CallAction | null
  /** By default a mode targets the callee, and has no duration. */
  readonly modes: readonly (Pick<RankedMode, 'rank' | 'phase'> & Partial<RankedMode>)[]
}

/** Lets other requests overtake, but stays within usual timeouts. */
const brief = ms(750)
/** Outlasts the timeouts of requests, and a few retries. */
const long = seconds(15)
/** Outlasts leases and watchdogs. */
const veryLong = seconds(70)
const restartTime = ms(100)
/** By then a message has arrived, and the work that it starts is often still running. */
const duringWork = ms(50)

/** Long enough for an orderly shutdown to finish. `kill` covers one that is cut short. */
const grace = seconds(120)

/** The bytes that a truncated HTTP packet lacks: more than the terminator of a chunked body. */
const truncatedLength = 8

/** Modes from this rank on rarely reveal a bug that no other does, and have their own share of runs. */
export const rareRank = 5

/** Modes of equal rank are tried in the order of this table. */
export const serviceKinds: Readonly<Record<CallFaultKind, ServiceKind>> = {
  drop: {
    scope: 'message',
    createAction: () => ({ type: 'drop' }),
    modes: [
      { rank: 1, phase: 'reply' },
      { rank: 1.25, phase: 'request' },
    ],
  },
  'half-open': {
    scope: 'connection',
    createAction: ({ call }) => createDisconnect(call, 'silence'),
    modes: [
      { rank: 2, phase: 'reply' },
      { rank: 5, phase: 'request' },
    ],
  },
  restart: {
    scope: 'node',
    createAction: (context) => createDatabaseFault(context, 'restart'),
    modes: [
      { rank: 2, phase: 'request', duration: seconds(2) },
      // Between two statements, so that the next one meets a server that is still starting.
      { rank: 3, phase: 'reply', duration: seconds(2), after: duringWork },
    ],
  },
  failover: {
    scope: 'node',
    createAction: (context) => createDatabaseFault(context, 'failover'),
    modes: [
      { rank: 3, phase: 'request', duration: seconds(2) },
      { rank: 6, phase: 'reply', duration: seconds(2), after: duringWork },
    ],
  },
  demotion: {
    scope: 'node',
    createAction: (context) => createDatabaseFault(context, 'demotion'),
    modes: [
      { rank: 2, phase: 'request', duration: long },
      { rank: 6, phase: 'reply', duration: long, after: duringWork },
    ],
  },
  'error-reply': {
    scope: 'message',
    createAction({ call, mode: { phase, throttles } }) {
      if (call.protocol !== 'http' || !call.expectsReply) return null
      return { type: 'answer', status: phase === 'reply' ? 502 : throttles ? 429 : 503 }
    },
    modes: [
      { rank: 1.25, phase: 'request' },
      { rank: 1.75, phase: 'reply' },
      { rank: 1.75, phase: 'request', throttles: true },
    ],
  },
  deploy: {
    scope: 'node',
    createAction: ({ node, definition, lasts, timeLeft }) =>
      definition.isReal && !definition.database
        ? { type: 'deploy', node, grace: Math.min(grace, timeLeft), lasts }
        : null,
    modes: [
      { rank: 3, phase: 'request', target: 'from', duration: restartTime },
      { rank: 3, phase: 'request', duration: restartTime, after: duringWork },
      { rank: 6, phase: 'reply', target: 'from', duration: restartTime },
      { rank: 6, phase: 'reply', duration: restartTime },
    ],
  },
  delay: {
    scope: 'message',
    createAction: ({ lasts }) => ({ type: 'hold', by: lasts }),
    modes: [
      { rank: 1.25, phase: 'request', duration: brief },
      { rank: 1.25, phase: 'request', duration: long },
      { rank: 3, phase: 'reply', duration: brief },
      { rank: 5, phase: 'reply', duration: long },
    ],
  },
  close: {
    scope: 'connection',
    createAction({ call, mode }) {
      const afterBytes = mode.truncates ? choosePrefixLength(call, mode.phase) : 0
      return { ...createDisconnect(call, 'close'), ...(afterBytes > 0 && { afterBytes }) }
    },
    modes: [
      { rank: 1.5, phase: 'request' },
      { rank: 3, phase: 'reply', truncates: true },
      { rank: 5, phase: 'reply' },
      { rank: 5, phase: 'request', truncates: true },
    ],
  },
  silence: {
    scope: 'connection',
    createAction({ call, mode, lasts, testsHeartbeat }) {
      const silence = createDisconnect(call, 'silence')
      if (mode.truncates) {
        const afterBytes = findBodyStart(call, mode.stallsRequest ? 'request' : 'reply')
        return afterBytes === null ? null : { ...silence, afterBytes, lasts }
      }
      // Code that sends heartbeats means to notice a dead connection.
      return testsHeartbeat ? silence : { ...silence, lasts }
    },
    modes: [
      { rank: 2, phase: 'reply', duration: veryLong, truncates: true },
      { rank: 3, phase: 'reply', duration: veryLong },
      { rank: 5, phase: 'request', duration: veryLong },
    ],
  },
  kill: {
    scope: 'node',
    hitsFiles: true,
    createAction(context) {
      const { mode, node, lasts } = context
      return mode.before && !canForgetWork(context) ? null : { type: 'kill', node, lasts }
    },
    modes: [
      { rank: 1, phase: 'request', target: 'from', duration: restartTime },
      { rank: 1.25, phase: 'request', duration: long },
      { rank: 1.3, phase: 'request', duration: veryLong, isLongOutage: true },
      { rank: 1.5, phase: 'reply', duration: restartTime, before: true },
      { rank: 2, phase: 'reply', duration: restartTime },
      { rank: 6, phase: 'reply', target: 'from', duration: restartTime },
    ],
  },
  crash: {
    scope: 'node',
    hitsFiles: true,
    createAction(context) {
      const { mode, node, definition, lasts, writesFiles } = context
      if (!writesFiles || (mode.before && !canForgetWork(context))) return null
      if (!mode.losesUnsynced) return { type: 'crash', node, lasts }
      // The disk of a handler node loses them in any case.
      return definition.isReal ? { type: 'crash', node, lasts, losesUnsynced: true } : null
    },
    modes: withBothOutcomes([
      { rank: 1.5, phase: 'request', target: 'from', duration: restartTime },
      { rank: 1.5, phase: 'reply', duration: restartTime },
      { rank: 5, phase: 'reply', duration: restartTime, before: true },
      { rank: 6, phase: 'request', duration: restartTime },
      { rank: 6, phase: 'reply', target: 'from', duration: restartTime },
    ]),
  },
  pause: {
    scope: 'node',
    createAction({ node, lasts, mode: { timersFirst }, definition }) {
      if (!timersFirst) return { type: 'pause', node, lasts }
      return definition.isReal ? { type: 'pause', node, lasts, timersFirst } : null
    },
    modes: [
      { rank: 4, phase: 'request', target: 'from', duration: veryLong },
      { rank: 5, phase: 'request', duration: veryLong },
      { rank: 6, phase: 'reply', target: 'from', duration: veryLong },
      { rank: 6, phase: 'reply', duration: veryLong },
      // Either order can hide a stale write. If the reply comes first, the write may go to a pooled
      // connection that the server has closed. If the timers do, the call may time out.
      { rank: 7, phase: 'reply', target: 'from', duration: veryLong, timersFirst: true },
    ],
  },
  partition: {
    scope: 'node',
    createAction: ({ node, lasts }) => ({
      type: 'partition',
      cut: { shape: 'isolate', node },
      lasts,
    }),
    modes: [
      { rank: 4, phase: 'reply', duration: veryLong },
      { rank: 5, phase: 'request', target: 'from', duration: veryLong },
      { rank: 6, phase: 'request', duration: veryLong },
      { rank: 6, phase: 'reply', target: 'from', duration: veryLong },
    ],
  },
  'disk-error': {
    scope: 'disk',
    createAction: ({ call, mode: { error } }) =>
      error && call.possibleErrors?.has(error) ? { type: 'disk-error', error } : null,
    modes: diskErrors.map((error) => ({ rank: 1.25, phase: 'request', error })),
  },
}

/** These apply only at a disk write. A kill and a power failure leave different parts of it. */
export const tearModes: readonly RankedMode[] = (['kill', 'crash'] as const).flatMap((kind) =>
  tearPoints.map((tears) => ({
    kind,
    rank: tears === 'middle' ? 1 : 2,
    phase: 'request',
    target: 'from',
    duration: restartTime,
    tears,
  })),
)

/** A handler then has the headers of a request for a long time before it gets the body. */
export const stalledRequestMode: RankedMode = {
  kind: 'silence',
  rank: 1,
  phase: 'request',
  target: 'to',
  duration: veryLong,
  truncates: true,
  stallsRequest: true,
}

/** Whether a fault lets only the start of a request arrive on time. */
export function isStalledRequest({ phase, action }: CallFault): boolean {
  const isSilence = action.type === 'disconnect' && action.how === 'silence'
  return phase === 'request' && isSilence && action.afterBytes !== undefined
}

/** Whether a mode can tear a call. */
export function canTear({ kind, tears }: FailureMode, { extent }: Call): boolean {
  const isStop = kind === 'kill' || kind === 'crash'
  return isStop && !!extent && countTornBytes(kind, extent, tears) > 0
}

/** Whether a mode can stop a program at a disk change, with all earlier changes on its disk. */
export function stopsCaller({ kind, target, losesUnsynced }: FailureMode): boolean {
  return serviceKinds[kind].hitsFiles === true && target === 'from' && !losesUnsynced
}

/** A random outcome often keeps the one write whose loss would show. */
function withBothOutcomes(modes: ServiceKind['modes']): ServiceKind['modes'] {
  return [...modes, ...modes.map((mode) => ({ ...mode, losesUnsynced: true }))]
}

/** A database forgets nothing, so for it a lost reply is the same test as a death before it. */
function canForgetWork({ call, definition }: ActionContext): boolean {
  return call.reply !== null && !call.isHandshake && !definition.database
}

function createDisconnect({ connection }: Call, how: Disconnect['how']): Disconnect {
  const { initiator: from, acceptor: to } = parseConnection(connection)
  return { type: 'disconnect', how, from, to }
}

function createDatabaseFault(
  { node, definition, lasts }: ActionContext,
  fault: DatabaseFaultKind,
): CallAction | null {
  return definition.database ? { type: 'database', node, fault, lasts } : null
}

/** Half of a message leaves a parser waiting for much more. HTTP is cut later, within its body. */
function choosePrefixLength(call: Call, phase: CallPhase): number {
  const { bytes, message, packetOffset } = call[phase]!
  if (call.protocol !== 'http' && call.protocol !== 'http2') return Math.floor(bytes.length / 2)
  return readTcpData(message).length - packetOffset - truncatedLength
}

/**
 * Returns the length of the head of an HTTP/1 request, or of an HTTP reply; `null` unless a body
 * follows it.
 */
export function findBodyStart(call: Call, phase: CallPhase): number | null {
  const { protocol, [phase]: part } = call
  if (part === null || !(protocol === 'http' || (protocol === 'http2' && phase === 'reply')))
    return null
  const start = protocol === 'http' ? measureHead(part.bytes) : readFrame(part.bytes)!.length
  return start < part.bytes.length ? start : null
}
