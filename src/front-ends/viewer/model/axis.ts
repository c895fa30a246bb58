import type { Micros } from '../../../simulator/kernel/time.ts'
import { firstAbove, type Timeline } from './timeline.ts'

/**
 * `time` draws time to scale, and `order` spaces simulation steps evenly. `focus` is like `order`,
 * but shows only the events of a failure's explanation, and gives them most of the room.
 */
export type AxisKind = 'time' | 'order' | 'focus'

interface AxisContext {
  /** The run that is drawn beside this one. Both get the same position for the same time. */
  readonly other?: Timeline | undefined
  /** Per entry, the room that it gets if it belongs to the explanation, and otherwise 0. */
  readonly focus?: Uint8Array | null
  /** The most room that the other steps take together, per step of `focus`. @defaultValue 0.5 */
  readonly routineShare?: number
}

/** Maps times and entries (indices into the run's event log) to horizontal positions. */
export class Axis {
  readonly kind: AxisKind
  /** The position of the end of the run. */
  readonly end: number
  private readonly endTime: Micros
  private readonly entryPositions: Float64Array
  /** A slot holds one step of each run. `slotPositions` has one more element, for the end. */
  private readonly slotTimes: number[] = []
  private readonly slotPositions: number[] = [0]

  constructor(
    timeline: Timeline,
    kind: AxisKind,
    { other, focus, routineShare = 0.5 }: AxisContext = {},
  ) {
    this.kind = kind
    this.endTime = Math.max(timeline.end, other?.end ?? 0)
    if (kind === 'time') {
      this.end = this.endTime
      this.entryPositions = timeline.times
      return
    }
    const own = listStepTimes(timeline)
    const others = other ? listStepTimes(other) : []
    const focused = new Map<number, number>()
    for (const [entry, room] of focus?.entries() ?? []) {
      const step = timeline.entrySteps[entry]!
      if (room > (focused.get(step) ?? 0)) focused.set(step, room)
    }
    const routineWidth =
      focused.size === 0 ? 1 : Math.min(0.3, (focused.size / own.length) * routineShare)
    const stepPositions: number[] = []
    let position = 0
    for (let step = 0, otherStep = 0; step < own.length || otherStep < others.length;) {
      const time = Math.min(own[step] ?? this.endTime, others[otherStep] ?? this.endTime)
      if (others[otherStep] === time) otherStep++
      if (own[step] === time) stepPositions[step++] = position
      position += focused.get(step) ?? routineWidth
      this.slotTimes.push(time)
      this.slotPositions.push(position)
    }
    this.end = position
    this.entryPositions = Float64Array.from(timeline.entrySteps, (step) => stepPositions[step]!)
  }

  entryPosition(entry: number): number {
    return this.entryPositions[entry]!
  }

  timePosition(time: Micros): number {
    if (this.kind === 'time') return time
    const slot = Math.max(0, firstAbove(this.slotTimes, time) - 1)
    const before = this.slotTimes[slot]!
    const after = this.slotTimes[slot + 1] ?? this.endTime
    const left = this.slotPositions[slot]!
    const right = this.slotPositions[slot + 1]!
    return left + (after > before ? ((right - left) * (time - before)) / (after - before) : 0)
  }

  timeAt(position: number): Micros {
    if (this.kind === 'time') return Math.max(0, Math.min(this.end, Math.round(position)))
    const next = firstAbove(this.slotPositions, position)
    const slot = Math.max(0, Math.min(this.slotTimes.length, next) - 1)
    const from = this.slotTimes[slot]!
    const to = this.slotTimes[slot + 1] ?? this.endTime
    const left = this.slotPositions[slot]!
    const right = this.slotPositions[slot + 1]!
    return Math.round(
      from + (to - from) * Math.max(0, Math.min(1, (position - left) / (right - left))),
    )
  }

  /** How many entries lie between two positions. */
  countBetween(from: number, to: number): number {
    return firstAbove(this.entryPositions, to) - firstAbove(this.entryPositions, from)
  }

  /** The first entry at or after a position; the number of entries when there is none. */
  firstEntryFrom(position: number): number {
    return firstAbove(this.entryPositions, position - 1e-9)
  }

  /** The entry nearest to a position. */
  entryAt(position: number): number {
    const values = this.entryPositions
    const above = Math.min(values.length - 1, firstAbove(values, position))
    const below = Math.max(0, above - 1)
    return Math.abs(values[above]! - position) < Math.abs(values[below]! - position) ? above : below
  }
}

function listStepTimes({ recording, times }: Timeline): Micros[] {
  return recording.steps.map((length, step) =>
    step === 0 ? 0 : (times[Math.max(0, length - 1)] ?? 0),
  )
}
