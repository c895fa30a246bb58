import { doubleCapacity } from '../../data/collections.ts'
import { reportProgress } from '../../kernel/activity.ts'
import { Configuration } from './configuration.ts'
import type { Model } from './model.ts'
import { StateSpace } from './state-space.ts'
import { OPTIONAL, OVERWRITES, READ, type Timeline } from './timeline.ts'
import { VisitedConfigurations } from './visited-configurations.ts'

/** The remaining budget, shared by all searches of one check. */
export interface Limits {
  /** Remaining steps. A step tries one operation as the next in a linearization. */
  steps: number
  /** Polled periodically; true ends the check. */
  readonly stop?: (() => boolean) | undefined
}

/** The operations linearized so far, in order, and the resulting state. */
export interface PartialLinearization<State> {
  /** Timeline indices. */
  readonly order: readonly number[]
  readonly state: State
  /** The interned id of `state`. */
  readonly stateId: number
}

/** Collects the partial linearizations that get stuck at a given return, one per distinct state. */
interface DeadEnds<State> {
  /** The index of the return. */
  readonly at: number
  /** The search stops after finding this many. */
  readonly countMax: number
  readonly found: PartialLinearization<State>[]
}

const STOP_POLL_INTERVAL = 1024

// Field offsets within a stack frame, which holds a configuration and a cursor over its moves.
const EVENT = 0
const STATE = 1
/** The move that led to this frame: an operation, or `~operation` if it was hidden. */
const MOVE = 2
const PHASE = 3
/** The operation tried early because it enables the awaited one, or −1. */
const ENABLER = 4
const FLAGS = 5
/** The start of the `done` and `hideable` bit sets. */
const BITS = 6

// Values of a frame's `PHASE`: which move to try next. From `TRY_SLOTS` on, each value denotes one
// slot.
const TRY_HIDE = 1
const TRY_AWAITED = 0
const TRY_ENABLER = 2
const TRY_SLOTS = 3

/** Frame flag: the last move was an unobserved overwrite, so a further overwrite is redundant. */
const UNOBSERVED_OVERWRITE = 1
/**
 * Frame flag: the awaited operation was already hideable before the last move, so hiding it now is
 * redundant.
 */
const WAS_HIDEABLE = 2

const NO_MOVE = 0x7fffffff

/**
 * Searches for a linearization of one timeline (the operations on one object). This is the
 * depth-first search of Wing & Gong (1993), without recursion, and with Lowe's (2017) just-in-time
 * linearization and memoization: nothing is linearized until a return requires it, and equal
 * configurations are explored once.
 *
 * A configuration is the next pending return (`event`), whose operation is the awaited one, the
 * model state, and the set of linearized in-flight operations. Each in-flight operation has a slot:
 * its position in the bit sets. In addition:
 * - Reads are linearized as soon as the state allows, because they cannot block a later step.
 * - An overwrite (a blind write) can be hidden: inserted retroactively just before another
 *   overwrite.
 * - Of several equivalent in-flight operations, the first to return goes first.
 * - Dominated configurations are pruned (see `VisitedConfigurations`).
 */
export class LinearizationSearch<State, Input, Output> {
  /** The index of the latest return that any configuration has reached. */
  furthest = 0
  /** The number of operations tried. */
  steps = 0

  private readonly timeline: Timeline<Input, Output>
  private readonly space: StateSpace<State, Input, Output>
  private readonly configuration: Configuration<State, Input, Output>
  private readonly visited: VisitedConfigurations
  private readonly stride: number
  private frames: Int32Array
  private depth = 0
  /** The state reached by the move that `nextMove` last returned. */
  private nextState = 0

  constructor(
    timeline: Timeline<Input, Output>,
    model: Model<State, Input, Output>,
    keepsOrder = false,
  ) {
    this.timeline = timeline
    this.space = new StateSpace(timeline, model, keepsOrder)
    this.configuration = new Configuration(timeline, this.space)
    this.visited = new VisitedConfigurations(this.configuration.words)
    this.stride = BITS + 2 * this.configuration.words
    this.frames = new Int32Array(64 * this.stride)
  }

  /**
   * Returns `stuck` if no linearization gets past the return `furthest`, and `unknown` if the
   * limits were reached or enough dead ends were collected.
   */
  run(limits: Limits, deadEnds?: DeadEnds<State>): 'linearizable' | 'stuck' | 'unknown' {
    const { configuration } = this
    let stepsUntilPoll = STOP_POLL_INTERVAL
    this.furthest = configuration.event
    this.push(NO_MOVE, 0)
    while (!configuration.isComplete) {
      const before = this.steps
      const move = this.nextMove()
      limits.steps -= this.steps - before
      stepsUntilPoll -= this.steps - before
      if (limits.steps < 0) return 'unknown'
      if (stepsUntilPoll < 0) {
        reportProgress()
        if (limits.stop?.()) return 'unknown'
        stepsUntilPoll = STOP_POLL_INTERVAL
      }
      if (move !== NO_MOVE) this.applyMove(move)
      else {
        if (configuration.event === deadEnds?.at && this.collectDeadEnd(deadEnds)) return 'unknown'
        if (--this.depth === 0) return 'stuck'
        this.restore()
      }
    }
    return 'linearizable'
  }

  /** Returns the current path, which is a full linearization once `run` has succeeded. */
  linearization(): PartialLinearization<State> {
    const order: number[] = []
    const replay = new Configuration(this.timeline, this.space, order)
    for (let frame = 1; frame < this.depth; frame++) {
      const move = this.frames[frame * this.stride + MOVE]!
      if (move < 0) replay.hide(~move)
      else replay.linearize(move, this.space.next(replay.state, move))
    }
    return { order, state: this.space.get(replay.state), stateId: replay.state }
  }

  private collectDeadEnd({ found, countMax }: DeadEnds<State>): boolean {
    const { state } = this.configuration
    if (found.every(({ stateId }) => stateId !== state)) found.push(this.linearization())
    return found.length >= countMax
  }

  private applyMove(move: number): void {
    const { configuration } = this
    const { event } = configuration
    const hideable = configuration.isHideable(configuration.awaited)
    if (move < 0) configuration.hide(~move)
    else configuration.linearize(move, this.nextState)
    let flags = 0
    if (configuration.event > event) {
      if (configuration.event > this.furthest) this.furthest = configuration.event
    } else {
      if (this.isOverwrite(move) && configuration.readsEnabled === 0) flags |= UNOBSERVED_OVERWRITE
      if (hideable) flags |= WAS_HIDEABLE
    }
    if (configuration.isComplete || this.visited.tryAdd(configuration)) this.push(move, flags)
    else this.restore()
  }

  /**
   * Returns the top frame's next move: an operation to linearize, `~operation` to hide, or
   * `NO_MOVE`.
   */
  private nextMove(): number {
    const { frames, configuration } = this
    const { awaited } = configuration
    const frame = (this.depth - 1) * this.stride
    const flags = frames[frame + FLAGS]!
    for (;;) {
      const phase = frames[frame + PHASE]!++
      if (phase === TRY_HIDE) {
        if (configuration.isHideable(awaited) && (flags & WAS_HIDEABLE) === 0) return ~awaited
      } else if (phase === TRY_AWAITED) {
        if (
          this.isRead(awaited) ||
          this.isRedundantOverwrite(awaited, flags) ||
          !this.tryStep(awaited)
        )
          continue
        frames[frame + PHASE] = TRY_HIDE
        return awaited
      } else if (phase === TRY_ENABLER) {
        const enabler = this.findEnabler(awaited, flags)
        frames[frame + ENABLER] = enabler
        if (enabler >= 0 && this.tryStep(enabler)) return enabler
      } else {
        this.steps++
        const slot = this.findPendingUpdate(phase - TRY_SLOTS)
        frames[frame + PHASE] = slot < 0 ? phase : TRY_SLOTS + slot + 1
        if (slot < 0) return NO_MOVE
        const operation = configuration.operationBySlot[slot]!
        if (operation === awaited || operation === frames[frame + ENABLER]) continue
        if (
          !this.isRedundantOverwrite(operation, flags) &&
          !this.hasEarlierEquivalent(operation) &&
          this.tryStep(operation)
        )
          return operation
      }
    }
  }

  private tryStep(operation: number): boolean {
    this.steps++
    this.nextState = this.space.next(this.configuration.state, operation)
    return this.nextState >= 0
  }

  /** Returns the earliest-returning update that would enable the awaited operation, or −1. */
  private findEnabler(awaited: number, flags: number): number {
    const { configuration, space } = this
    const { returned } = this.timeline
    let best = -1
    for (let slot = this.findPendingUpdate(0); slot >= 0; slot = this.findPendingUpdate(slot + 1)) {
      const operation = configuration.operationBySlot[slot]!
      if (operation === awaited || this.isRedundantOverwrite(operation, flags)) continue
      if (best >= 0 && returned[operation]! >= returned[best]!) continue
      if (!this.tryStep(operation)) continue
      const possible = this.isRead(awaited)
        ? space.allows(this.nextState, awaited)
        : space.next(this.nextState, awaited) >= 0
      if (possible) best = operation
    }
    return best
  }

  /**
   * Whether an equivalent in-flight operation returns first or, if neither returns, was invoked
   * first.
   */
  private hasEarlierEquivalent(operation: number): boolean {
    const { configuration, space } = this
    const { kinds, returned } = this.timeline
    if ((kinds[operation]! & OPTIONAL) !== 0) {
      const previous = space.findPreviousOptional(operation)
      return previous >= 0 && !configuration.isDone(previous)
    }
    const operationClass = space.classify(operation)
    for (let slot = this.findPendingUpdate(0); slot >= 0; slot = this.findPendingUpdate(slot + 1)) {
      const other = configuration.operationBySlot[slot]!
      if ((kinds[other]! & OPTIONAL) !== 0 || returned[other]! >= returned[operation]!) continue
      if (space.classify(other) === operationClass) return true
    }
    return false
  }

  private isRead(operation: number): boolean {
    return (this.timeline.kinds[operation]! & READ) !== 0
  }

  private isOverwrite(operation: number): boolean {
    return operation >= 0 && (this.timeline.kinds[operation]! & OVERWRITES) !== 0
  }

  private isRedundantOverwrite(operation: number, flags: number): boolean {
    return (flags & UNOBSERVED_OVERWRITE) !== 0 && this.isOverwrite(operation)
  }

  /** Returns the first slot at or after `from` with an unlinearized in-flight update, or −1. */
  private findPendingUpdate(from: number): number {
    const { done, masks, words } = this.configuration
    let mask = -1 << from
    for (let wordIndex = from >>> 5; wordIndex < words; wordIndex++, mask = -1) {
      const updates =
        masks.strict[wordIndex]! | masks.overwriting[wordIndex]! | masks.optional[wordIndex]!
      const found = updates & ~done[wordIndex]! & mask
      if (found !== 0) return wordIndex * 32 + 31 - Math.clz32(found & -found)
    }
    return -1
  }

  private push(move: number, flags: number): void {
    const { configuration, stride } = this
    const frame = this.depth++ * stride
    if (frame + stride > this.frames.length) this.frames = doubleCapacity(this.frames)
    const { frames } = this
    frames[frame + EVENT] = configuration.event
    frames[frame + STATE] = configuration.state
    frames[frame + MOVE] = move
    frames[frame + PHASE] = TRY_AWAITED
    frames[frame + ENABLER] = -1
    frames[frame + FLAGS] = flags
    const { words, done, hideable } = configuration
    for (let wordIndex = 0; wordIndex < words; wordIndex++) {
      frames[frame + BITS + wordIndex] = done[wordIndex]!
      frames[frame + BITS + words + wordIndex] = hideable[wordIndex]!
    }
  }

  /** Backtracks to the configuration on top of the stack. */
  private restore(): void {
    const frame = (this.depth - 1) * this.stride
    this.configuration.restore(
      this.frames[frame + EVENT]!,
      this.frames[frame + STATE]!,
      this.frames,
      frame + BITS,
    )
  }
}
