// A plan refers to messages and random draws by their position, and to faults by their time, so an
// unrelated edit of the code moves them all. A schedule says, by name, what they meant in the run
// that was saved. It holds positions in random streams, and not latencies or losses, so that a
// replay stays within the network that the scenario declares by then.

import type { TimedFault } from '../../simulator/faults/fault.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import * as is from '../../simulator/options/checks.ts'
import type { NamedSend } from './named-sends.ts'

export type NumbersByName = Readonly<Record<string, readonly number[]>>

/** Ties a timed fault to the traffic of its nodes. */
export interface FaultAnchor {
  /** The time and type of the fault in the plan. */
  readonly at: Micros
  readonly type: string
  /** The last send before the fault. */
  readonly previous?: NamedSend
  /** The first send while the fault lasted. */
  readonly hit?: NamedSend
}

/** What happened in a failing run, by name. */
export interface Schedule {
  /** By sender, receiver and name (`MessageNamer`), each message's position on its link, from 1. */
  readonly messages: NumbersByName
  /** By node and timer, each delay that was chosen from a range, in µs. */
  readonly timers: NumbersByName
  /** By node and handler, the position of each draw in the node's random stream, from 1. */
  readonly draws: NumbersByName
  /** For each node with real code, whose steps have no names, the time of each draw in µs. */
  readonly drawTimes: NumbersByName
  readonly anchors: readonly FaultAnchor[]
  /** The faults at calls that were chosen during the run, and so are not in the plan. */
  readonly chosenFaults: readonly TimedFault[]
  /** Sends that led to the failure, in order. They show whether a later run takes the same path. */
  readonly milestones: readonly NamedSend[]
}

/** The most numbers of each kind in a schedule, which keeps its file small. */
export const scheduleEntriesMax = 4_000

/** A run with more milestones keeps a sample. */
export const milestonesMax = 16

const time = is.integer({ min: 0 })
const positions = is.record(is.list(is.size({}, scheduleEntriesMax)))
const times = is.record(is.list(time))
const send = is.options<NamedSend>(
  {
    from: is.name(),
    to: is.name(),
    name: is.name(),
    nth: is.integer({ min: 1 }),
    phase: is.oneOf(['request', 'reply']),
    at: time,
  },
  ['from', 'to', 'name', 'nth', 'phase', 'at'],
)

export const checkSchedule: is.Check<Schedule> = is.options<Schedule>(
  {
    messages: positions,
    timers: times,
    draws: positions,
    drawTimes: times,
    anchors: is.list(
      is.options<FaultAnchor>({ at: time, type: is.name(), previous: send, hit: send }, [
        'at',
        'type',
      ]),
    ),
    chosenFaults: is.list(is.options({ at: time, fault: is.record(is.anything) }, ['at', 'fault'])),
    milestones: is.list(send),
  },
  ['messages', 'timers', 'draws', 'drawTimes', 'anchors', 'chosenFaults', 'milestones'],
)

/** For a plan that was saved without a schedule. */
export const emptySchedule: Schedule = {
  messages: {},
  timers: {},
  draws: {},
  drawTimes: {},
  anchors: [],
  chosenFaults: [],
  milestones: [],
}
