// Client sessions, which give the commands of a replicated log exactly-once semantics.

import { className } from '../../simulator/data/kind.ts'
import { serialize } from '../../simulator/data/serialize.ts'
import { emitFailureHint } from '../../simulator/kernel/diagnostics.ts'
import { type MachineCall, type Service, serviceWatcher } from '../../simulator/node/service.ts'
import * as is from '../../simulator/options/checks.ts'
import { warnOfDefaultCommand } from './default-commands.ts'
import type { StateMachine } from './state-machine.ts'

/** A client's entry in a replicated log. Protocols add their own entry types. */
export type LoggedCommand =
  /** Opens a session. */
  | { readonly type: 'register' }
  | {
      readonly type: 'command'
      /** The session id, or `''` if the state machine deduplicates commands itself. */
      readonly session: string
      /** Per-session sequence number, starting at 1. A retry reuses the original number. */
      readonly sequence: number
      readonly command: unknown
    }

/** The response to the client whose entry was applied. */
export type Applied =
  | { readonly type: 'registered'; readonly session: string }
  | { readonly type: 'result'; readonly output: unknown }
  | { readonly type: 'sessionExpired' }

interface Session {
  /** The sequence number and output of the latest applied command. */
  sequence: number
  output: unknown
  /** The index of the latest entry that used the session. */
  usedAt: number
}

/** A replica's state machine state and client sessions. Plain data. */
export interface Replica {
  machine: unknown
  sessions: Record<string, Session>
}

export interface SessionOptions {
  /**
   * The maximum number of sessions. The least recently used one is evicted.
   * @defaultValue 1000
   */
  readonly sessionsMax?: number
}

/** Creates a replica in its initial state. */
export function newReplica(machine: StateMachine): Replica {
  return { machine: machine.initial(), sessions: {} }
}

/**
 * Returns the text of a snapshot. A class is not refused, because a test may never restore a
 * snapshot, or call no method afterwards.
 */
export function serializeReplica(replica: Replica): string {
  return serialize(replica, { onLostPrototype: reportLostPrototype })
}

function reportLostPrototype(value: object): void {
  emitFailureHint(
    `A snapshot has lost the prototype of ${className(value)}, so a server that restores it gets no instance of that class. Keep the state machine's state and outputs as plain data.`,
  )
}

// `is.limit` also accepts `Infinity`.
const checkOptions = is.options<SessionOptions>({ sessionsMax: is.limit(is.integer()) })

/**
 * Applies the entry at `index`. A session's command takes effect only once, even if it is logged
 * several times (Ongaro, "Consensus: Bridging Theory and Practice", 2014, §6.3). The result depends
 * only on the log, so replicas stay identical.
 */
export function applyOnce(
  replica: Replica,
  machine: StateMachine,
  index: number,
  entry: LoggedCommand,
  options?: SessionOptions,
): Applied {
  const { sessions } = replica
  if (entry.type === 'register') {
    const { sessionsMax = 1_000 } = checkOptions(options, 'applyOnce()')
    const session = `s${index}`
    sessions[session] = { sequence: 0, output: null, usedAt: index }
    evictOldestSession(sessions, sessionsMax)
    return { type: 'registered', session }
  }
  if (entry.session === '')
    return { type: 'result', output: applyCommand(replica, machine, index, entry) }
  const session = sessions[entry.session]
  if (!session) return { type: 'sessionExpired' }
  session.usedAt = index
  if (entry.sequence > session.sequence) {
    session.sequence = entry.sequence
    session.output = applyCommand(replica, machine, index, entry)
  } else
    serviceWatcher?.callMachine(
      { ...describeCall(replica, index, entry), isDuplicate: true },
      () => session.output,
    )
  return { type: 'result', output: session.output }
}

function applyCommand(
  replica: Replica,
  machine: StateMachine,
  index: number,
  entry: Extract<LoggedCommand, { type: 'command' }>,
): unknown {
  warnOfDefaultCommand(machine, entry.command)
  if (serviceWatcher === null) return machine.apply(replica.machine, entry.command)
  const call = describeCall(replica, index, entry)
  return serviceWatcher.callMachine(call, () => machine.apply(replica.machine, entry.command))
}

function describeCall(
  { machine: state }: Replica,
  index: number,
  { type, session, sequence, command }: Extract<LoggedCommand, { type: 'command' }>,
): MachineCall {
  const request = { type, session, sequence, command }
  return { index, request, state, input: command }
}

/** Returns the output of a read-only command. */
export function evaluateQuery(
  { machine: state }: Replica,
  machine: StateMachine,
  command: unknown,
): unknown {
  if (serviceWatcher === null) return machine.read(state, command)
  const request = { type: 'query', command }
  const call = { index: null, request, state, input: command }
  return serviceWatcher.callMachine(call, () => machine.read(state, command))
}

/** What the services have in common that keep a `Replica` in their field `replica`. */
export const logService: Pick<Service, 'requests' | 'machine'> = {
  requests: ['register', 'command', 'query'],
  machine: ['replica', 'machine'],
}

function evictOldestSession(sessions: Record<string, Session>, sessionsMax: number): void {
  const names = Object.keys(sessions)
  if (names.length <= sessionsMax) return
  const oldest = names.reduce((a, b) => (sessions[b]!.usedAt < sessions[a]!.usedAt ? b : a))
  delete sessions[oldest]
}
