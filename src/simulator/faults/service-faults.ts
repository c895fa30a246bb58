import { ms, seconds } from '../kernel/time.ts'
import * as is from '../options/checks.ts'
import type { Span } from './generator.ts'
import { checkKinds, targetsShape, timingShape } from './generators/options.ts'
import type { FaultTrigger } from './trigger.ts'

const defaultKinds = [
  'drop',
  'close',
  'delay',
  'silence',
  'partition',
  'pause',
  'kill',
  'deploy',
  'crash',
  'restart',
  'failover',
] as const

/** Code that survives the default kinds may fail under these. */
const optionalKinds = ['error-reply', 'demotion', 'half-open', 'disk-error'] as const

/** What healthy machines do. These hold for a whole jitter run, and are not placed at calls. */
const jitterKinds = ['rechunked-tcp', 'early-timers'] as const

type JitterKind = (typeof jitterKinds)[number]

const allKinds = [...defaultKinds, ...jitterKinds, ...optionalKinds] as const

/** A kind of fault that is placed at a call. */
export type CallFaultKind = (typeof defaultKinds | typeof optionalKinds)[number]

export type ServiceFaultKind = (typeof allKinds)[number]

/** Options for {@link serviceFaults}. */
export interface ServiceFaultOptions {
  /**
   * The nodes that may be stopped, and whose incoming and outgoing calls may fail.
   * @defaultValue all nodes except clients and the test body
   */
  readonly nodes?: readonly string[]
  /**
   * - `drop`: a request or reply is lost, and its connection is reset.
   * - `close`: it is lost or truncated, and its connection is closed.
   * - `delay`: it arrives late.
   * - `silence`: its connection carries nothing for a while.
   * - `half-open`: its connection never carries anything again, and neither end is notified.
   * - `partition`, `pause`, `kill`, `deploy`: the caller or callee is cut off, frozen, killed, or
   *   sent SIGTERM and restarted.
   * - `crash`: a node that writes files loses power.
   * - `restart`, `failover`: of PostgreSQL or Redis.
   * - `demotion`: a failover that leaves clients connected to the read-only old primary.
   * - `error-reply`: a gateway answers an HTTP request with 429 or 503, or with 502 after the work.
   * - `disk-error`: a program's change to a file fails with ENOSPC or EIO, or its write is short.
   * - `rechunked-tcp`, `early-timers`: reads split and join data, and timers are up to 1 ms early.
   * @defaultValue all except `error-reply`, `demotion`, `half-open` and `disk-error`
   */
  readonly kinds?: readonly ServiceFaultKind[]
  /** Kinds to add, such as `['error-reply', 'demotion']`. */
  readonly include?: readonly ServiceFaultKind[]
  /** Kinds to leave out. */
  readonly exclude?: readonly ServiceFaultKind[]
  /**
   * Range of fault durations in µs.
   * @defaultValue 1 ms to 2 minutes; a `silence` at the ping of a heartbeat never ends
   */
  readonly lastFor?: Span
  /**
   * The names of the calls that are heartbeats, such as `data HEARTBEAT`. A `silence` at one never
   * ends, unless `lastFor` or `healAt` is set.
   * @defaultValue each `ping` on a WebSocket or plain socket
   */
  readonly heartbeats?: readonly string[]
}

export interface ServiceFaultSettings {
  readonly nodes?: readonly string[]
  readonly kinds: readonly CallFaultKind[]
  readonly jitterKinds: readonly JitterKind[]
  /** The optional kinds that the user has not excluded. */
  readonly suggestedKinds: readonly CallFaultKind[]
  readonly heartbeats?: readonly string[]
  /** Whether a seed delays many calls, in place of failing a few. */
  readonly delaysManyCalls?: true
  readonly lastFor: Span
  /** Whether the user has chosen `lastFor`. */
  readonly isBounded: boolean
}

/** A trigger without callbacks: the simulator itself chooses its faults, at calls. */
export interface ServiceFaults extends FaultTrigger {
  readonly service: ServiceFaultSettings
}

const checkOptions = is.options<ServiceFaultOptions>(
  {
    ...targetsShape,
    kinds: checkKinds(allKinds),
    include: is.list(is.oneOf(allKinds)),
    heartbeats: is.list(is.name()),
    exclude: is.list(is.oneOf(allKinds)),
    lastFor: timingShape.lastFor,
  },
  [],
  { only: 'kinds', lasts: 'lastFor', downFor: 'lastFor' },
)

/**
 * The faults that a service meets in production, placed at its calls. A test first runs without
 * faults, and then fails each distinct call in turn, and pairs of calls. After that, each seed
 * fails random calls. Stopped nodes come back, and sockets get the timeouts of Linux.
 *
 * An inline test needs no `healAt`: `sim.endFaults()` ends the faults. In a scenario, `healAt`
 * defaults to half of `until`.
 * @throws UsageError for an unknown option or an invalid value.
 * @example
 * faults: [serviceFaults({ exclude: ['failover'], lastFor: [ms(1), seconds(20)] })]
 */
export function serviceFaults(options: ServiceFaultOptions = {}): FaultTrigger {
  checkOptions(options, 'serviceFaults()')
  const { nodes, include = [], exclude = [], lastFor, heartbeats } = options
  const isAllowed = (kind: ServiceFaultKind) => !exclude.includes(kind)
  const given = options.kinds ?? [...defaultKinds, ...jitterKinds]
  const chosen = [...given, ...include.filter((kind) => !given.includes(kind))].filter(isAllowed)
  const service: ServiceFaultSettings = {
    ...(nodes && { nodes }),
    ...(heartbeats && { heartbeats }),
    kinds: chosen.filter((kind): kind is CallFaultKind => !isJitterKind(kind)),
    jitterKinds: chosen.filter(isJitterKind),
    suggestedKinds: optionalKinds.filter(isAllowed),
    lastFor: lastFor ?? [ms(1), seconds(120)],
    isBounded: lastFor !== undefined,
  }
  is.ensure(
    chosen.length > 0,
    'Expected serviceFaults({ exclude }) to leave some kind of fault, got all of them.',
  )
  const source: ServiceFaults = { name: 'serviceFaults()', trigger: {}, service }
  return source
}

/** Options for {@link races}. */
export interface RaceOptions {
  /**
   * The nodes whose incoming and outgoing calls may be slow, as may their own work and timers.
   * @defaultValue all nodes except clients and the test body; for own work and timers, all nodes
   */
  readonly nodes?: readonly string[]
  /**
   * Range of delays in µs. Delays that are close together add up to at most its end, so keep that
   * below the shortest timeout.
   * @defaultValue 1 ms to 750 ms
   */
  readonly lastFor?: Span
}

const checkRaceOptions = is.options<RaceOptions>({ ...targetsShape, lastFor: timingShape.lastFor })

/**
 * Slow calls without failures, to find races in a test that handles no errors. Each distinct request
 * and reply is delayed in turn, further runs reverse conflicting calls, and then each seed delays
 * many at random. A process's own files, loopback traffic, look-ups and thread pool can be slow too,
 * and its timers up to 3 ms late or 1 ms early. It ends as {@link serviceFaults} does.
 * @throws UsageError for an unknown option or an invalid value.
 * @example
 * faults: [races()]
 */
export function races(options: RaceOptions = {}): FaultTrigger {
  checkRaceOptions(options, 'races()')
  const { nodes, lastFor = [ms(1), ms(750)] } = options
  const service: ServiceFaultSettings = {
    ...(nodes && { nodes }),
    kinds: ['delay'],
    jitterKinds: [],
    suggestedKinds: [],
    lastFor,
    isBounded: true,
    delaysManyCalls: true,
  }
  const source: ServiceFaults = { name: 'races()', trigger: {}, service }
  return source
}

function isJitterKind(kind: ServiceFaultKind): kind is JitterKind {
  return jitterKinds.some((other) => other === kind)
}

/** Whether a source is `serviceFaults()` or `races()`, and has some kind that is placed at calls. */
export function failsCalls(source: unknown): source is ServiceFaults {
  return isServiceFaults(source) && source.service.kinds.length > 0
}

export function isServiceFaults(source: unknown): source is ServiceFaults {
  return is.isObject(source) && 'service' in source
}
