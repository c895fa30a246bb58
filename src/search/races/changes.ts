// Lists the changes that can be made to a run, and turns one into faults. The times of that run give
// the length of each delay, so the result is an ordinary plan.

import { drawLogUniform } from '../../simulator/faults/generator.ts'
import type { Random } from '../../simulator/kernel/random.ts'
import { type Micros, ms } from '../../simulator/kernel/time.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Call, CallProtocol } from '../../simulator/trace/calls/call.ts'
import { getLayer } from '../systematic/call-sites.ts'
import { areInConflict, ConflictIndex, haveCommonKey } from './conflict-index.ts'
import type { FaultSet } from './fault-set.ts'
import type { Transfer } from './transfers.ts'

/** `cost` holds before any change is tried. Each attempt draws other durations. */
export const changeKinds = {
  /** A conflicting request arrives first. */
  conflict: { cost: 0, attempts: 2 },
  /** A stall of the reply to a read, whose result another task overwrites meanwhile. */
  staleRead: { cost: 0, attempts: 2 },
  drop: { cost: 1, attempts: 1 },
  /** A long delay, which lets timers and leases expire. */
  stall: { cost: 1, attempts: 2 },
  /** Like `conflict`, but other conflicts, such as those at a lock, seem to forbid it. */
  ordered: { cost: 2, attempts: 2 },
  /** A reply and another transfer change places, since the tasks of a node may share memory. */
  reply: { cost: 2.5, attempts: 2 },
  /** Like `conflict`, for requests whose keys differ, or that both seem to read, as `getNextId` does. */
  unlikely: { cost: 3, attempts: 2 },
} as const

/** A passing run that the search builds on. */
export interface ParentRun {
  /** Its plan, without the faults of the search. */
  readonly base: Plan
  readonly faults: FaultSet
  readonly arrived: readonly Transfer[]
  /** The number of changes that led to it. */
  readonly depth: number
}

export interface Change {
  readonly parent: ParentRun
  readonly kind: keyof typeof changeKinds
  readonly target: Transfer
  /** The transfer that is to overtake the target; `null` for a drop or a stall. */
  readonly rival: Transfer | null
}

/** The range of the time by which a rival is to arrive first. */
const margins = [ms(1), ms(20)] as const
/** Clients send concurrent calls of these protocols on one connection, which keeps their order. */
const pipelinedProtocols: readonly CallProtocol[] = ['redis', 'http2', 'websocket', 'tcp']
/** A pool opens a further connection if one is busy, which takes about this many transfers. */
const transfersToConnect: Partial<Record<CallProtocol, number>> = { http: 2, postgres: 4 }
/** The chance in percent that other tasks' equal requests are delayed with the target. */
const twinPercentage = 70
/** One reversal delays at most this many transfers. */
const overtakenMax = 4

export function listChanges(parent: ParentRun): Change[] {
  const { faults } = parent
  const { delayMax } = faults
  const transfers = parent.arrived.filter(({ call }) => getLayer(call) === 0)
  const index = new ConflictIndex(transfers)
  const changes: Change[] = []
  const overwrittenReads = new Set<Call>()
  for (const target of transfers) {
    if (faults.allows('drop', target)) changes.push({ parent, kind: 'drop', target, rival: null })
    if (!faults.allows('delay', target)) continue
    const stall = overwrittenReads.has(target.call) ? 'staleRead' : 'stall'
    changes.push({ parent, kind: stall, target, rival: null })
    for (const rival of index.listRivals(target)) {
      if (rival.arrivedAt - target.arrivedAt >= delayMax) break
      const kind = classifyReversal(target, rival, index)
      if (kind !== null) changes.push({ parent, kind, target, rival })
      if (kind === 'conflict' && target.isRead) overwrittenReads.add(target.call)
    }
  }
  return changes
}

/** Returns `null` if the order of the two probably does not matter. */
function classifyReversal(
  target: Transfer,
  rival: Transfer,
  index: ConflictIndex,
): Change['kind'] | null {
  if (target.history === rival.history) return null
  if (target.phase === 'reply' || rival.phase === 'reply') return 'reply'
  if (target.isRead && rival.isRead && !haveCommonKey(target, rival)) return null
  const isOrdered = index.seemsOrdered(target, rival)
  if (areInConflict(target, rival)) return isOrdered ? 'ordered' : 'conflict'
  return isOrdered ? null : 'unlikely'
}

/**
 * A delay shifts the latencies of other calls, so a reversal can fall short. Returns the same
 * reversal among the changes of the resulting run, if its rival has at least come closer.
 */
export function findCorrection(
  { target, rival }: Change,
  changes: readonly Change[],
): Change | undefined {
  if (rival === null) return undefined
  return changes.find(
    (other) =>
      other.target.history === target.history &&
      other.rival?.history === rival.history &&
      other.rival.arrivedAt - other.target.arrivedAt < rival.arrivedAt - target.arrivedAt,
  )
}

/** Returns the faults of the changed run; `null` if the test does not allow them. */
export function applyChange(
  { parent, kind, target, rival }: Change,
  isFirstAttempt: boolean,
  random: Random,
): FaultSet | null {
  const faults = parent.faults.copyUpTo(rival && rival.part.at > target.part.at ? rival : target)
  if (kind === 'drop') return faults.drop(target) ? faults : null
  if (rival === null) {
    const fraction = isFirstAttempt ? 1 : random.int(1, 99) / 100
    return faults.stall(target, fraction) ? faults : null
  }
  const margin = drawMargin(target, rival, random)
  const includesTwins = random.chance(twinPercentage, 100)
  for (const overtaken of listOvertaken(parent, target, rival, includesTwins)) {
    const delayed = findDelayable(overtaken, rival)
    const by = rival.arrivedAt - Math.min(target.arrivedAt, overtaken.arrivedAt) + margin
    const isDelayed = delayed !== null && faults.delay(delayed, by)
    if (overtaken === target && !isDelayed) return null
  }
  return faults
}

/** Draws the time in µs by which a delay of the target is to outlast the rival's arrival. */
export function drawMargin(target: Transfer, rival: Transfer, random: Random): Micros {
  return drawLogUniform(random, ...margins) + estimateConnectionTime(target, rival)
}

/** Lists the target, and then the requests of other tasks that would take its place. */
function listOvertaken(
  { arrived }: ParentRun,
  target: Transfer,
  rival: Transfer,
  includesTwins: boolean,
): Transfer[] {
  const overtaken = [target]
  for (const other of arrived.slice(0, rival.arrival)) {
    if (overtaken.length === overtakenMax) break
    const isInTheWay =
      other.arrival > target.arrival
        ? areInConflict(other, rival)
        : includesTwins && other.contents === target.contents
    if (!isInTheWay || getLayer(other.call) > 0 || other.leadsTo(target) || other.leadsTo(rival))
      continue
    if (!overtaken.some((each) => each.leadsTo(other))) overtaken.push(other)
  }
  return overtaken
}

/** If the rival would wait behind a transfer, returns its nearest cause on another connection. */
function findDelayable(transfer: Transfer, rival: Transfer): Transfer | null {
  const { protocol, connection } = rival.call
  let delayed: Transfer | undefined = transfer
  if (pipelinedProtocols.includes(protocol))
    while (delayed?.call.connection === connection) delayed = delayed.cause
  return delayed === undefined || delayed.isLost || delayed.leadsTo(rival) ? null : delayed
}

/** The rival's task may have used the connection that the delayed target now occupies. */
function estimateConnectionTime({ call }: Transfer, rival: Transfer): Micros {
  if (call.connection !== rival.call.connection) return 0
  const latency = Math.min(rival.arrivedAt - rival.part.at, margins[1])
  return (transfersToConnect[call.protocol] ?? 0) * latency
}
