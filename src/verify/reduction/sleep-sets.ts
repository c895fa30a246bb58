import { assert } from '../../simulator/kernel/errors.ts'
import { GrowingInts } from '../order/growing-ints.ts'
import type { IdImporter } from '../shards/portable-states.ts'
import { type Action, actions, isMessageStep, type SleepSet } from '../states/action.ts'
import type { NextState } from '../states/next-state.ts'
import type { TransitionSystem } from '../states/transition-system.ts'
import { Independence } from './independence.ts'
import type { Symmetry } from './symmetry.ts'

/** The header length of a serialized sleep set: its number of steps, and the state's id. */
export const sleepSetHeaderLength = 2

/** The sleep sets of the states of one depth, in id order. */
class LevelSleepSets {
  /** The id of the first state. */
  first = 0
  /** Per state, the offset and length of its set in `steps`. */
  readonly offsets = new GrowingInts()
  readonly counts = new GrowingInts()
  readonly steps = new GrowingInts()
  /** Per step, its cached transition and effect (see `Independence.encodeCache`), if needed. */
  readonly caches = new GrowingInts()
  /**
   * Per state, the symmetry renaming (a permutation of node names) that was applied to its `steps`.
   */
  readonly renamings = new GrowingInts()

  get bytes(): number {
    const lists = [this.offsets, this.counts, this.steps, this.caches, this.renamings]
    return lists.reduce((sum, { bytes }) => sum + bytes, 0)
  }

  clear(): void {
    for (const list of [this.offsets, this.counts, this.steps, this.caches, this.renamings])
      list.length = 0
  }
}

/**
 * Sleep sets (Godefroid 1996, ch. 5) for breadth-first search. If steps t and u commute and u was
 * explored first, then u sleeps (is skipped) after t, until a step occurs that does not commute
 * with u. Every state is still visited, at its true depth; only transitions are saved.
 *
 * A state gets its set when it is found. Each further step to it from the previous depth intersects
 * that set with its own. Other steps to it are ignored, and no state is expanded twice.
 *
 * Proof. Let Z(x) be the set of x when it is expanded, and P(x, t) the steps that sleep after t:
 * those that commute with t in x and are in Z(x) or were taken before t. Claim: let w lead from a
 * visited x to s, on a shortest path from the initial state. If no step of Z(x) can be commuted to
 * the front of w, then s is visited, |w| steps after x. By induction on |w|: no step that can be
 * commuted to the front of w is in Z(x), so all of them are taken. Let t be the first, with w
 * equivalent to t w'. The state after t is one level deeper (or s would have a shorter path), so
 * its set is a subset of P(x, t). Suppose that a step v in that set could be commuted to the front
 * of w'. It commutes with t in x, so it could be commuted to the front of w too. Then it is not in
 * Z(x) and is taken after t, so it is not in P(x, t): a contradiction. Hence the claim holds for w'
 * and for w. Nothing sleeps in an initial state, so all states are visited at their depths.
 *
 * A sleeping step has already shown its violations and `ctx.note` labels where it was taken,
 * because its node's state was the same there; `Independence` accounts for the properties' history
 * variables. Self-loops never sleep, so a state with a sleeping step is not terminal. Under
 * symmetry, sets are stored under the names of the canonical representative, and the paths in the
 * proof are renamed with them.
 */
export class SleepSets implements SleepSet {
  private readonly nodeCount: number
  private readonly system: TransitionSystem
  private readonly symmetry: Symmetry | null
  private readonly independence: Independence
  private readonly usesCaches: boolean
  private current = new LevelSleepSets()
  private next = new LevelSleepSets()
  /** Per step: the expansion in which it was last seen, and its index in `steps` then. */
  private readonly seenInExpansion = new GrowingInts()
  private readonly seenAtIndex = new GrowingInts()
  private expansionId = 0
  /** Per renaming, a lazily filled map from steps to renamed steps. */
  private readonly renamings: GrowingInts[] = []
  private readonly action: Action = { type: 0, node: 0, detail: 0 }
  /** The steps of the state being expanded, sleeping ones first. */
  private readonly steps = new GrowingInts(64)
  /** The number of sleeping steps in the state being expanded. */
  sleepingCount = 0

  constructor(system: TransitionSystem, symmetry: Symmetry | null) {
    this.system = system
    this.symmetry = symmetry
    this.nodeCount = system.local.ids.length
    this.independence = new Independence(system)
    this.usesCaches = this.independence.needsEffects
  }

  /** Memory use in bytes. */
  get bytes(): number {
    return this.current.bytes + this.next.bytes
  }

  /** Moves on to the next level. `first` is the id of the next state to be found. */
  startNextLevel(first: number): void {
    const { next, current } = this
    this.current = next
    this.next = current
    current.clear()
    current.first = first
  }

  /** Serializes the sleep sets of the current or the next level, from state `first` on. */
  serialize(isNextLevel: boolean, first: number): Int32Array {
    const level = isNextLevel ? this.next : this.current
    const records = new GrowingInts()
    // Under symmetry nothing is saved, because the reader would also need each state's renaming.
    const last = this.symmetry === null ? level.offsets.length : 0
    for (let stateIndex = Math.max(0, first - level.first); stateIndex < last; stateIndex++) {
      const count = level.counts.items[stateIndex]!
      const offset = level.offsets.items[stateIndex]!
      records.push(count)
      records.push(level.first + stateIndex)
      for (let cursor = offset; cursor < offset + count; cursor++)
        records.push(level.steps.items[cursor]!)
    }
    return records.all
  }

  /** Resets the current or the next level to `count` empty sets, for the states from `first` on. */
  resetLevel(isNextLevel: boolean, first: number, count: number): void {
    const level = isNextLevel ? this.next : this.current
    level.clear()
    level.first = first
    for (const list of [level.offsets, level.counts, level.renamings]) {
      list.grow(count)
      list.items.fill(0, 0, count)
      list.length = count
    }
    level.renamings.items.fill(-1, 0, count)
  }

  /** Loads sleep sets that another search has serialized. */
  restore(isNextLevel: boolean, records: Int32Array, importer: IdImporter): void {
    const level = isNextLevel ? this.next : this.current
    for (
      let cursor = 0;
      cursor < records.length;
      cursor += sleepSetHeaderLength + records[cursor]!
    ) {
      const stateIndex = records[cursor + 1]! - level.first
      assert(stateIndex >= 0, 'a saved sleep set belongs to a state of its level')
      level.offsets.items[stateIndex] = level.steps.length
      level.counts.items[stateIndex] = records[cursor]!
      for (let index = 0; index < records[cursor]!; index++)
        this.put(
          level,
          this.importStep(records[cursor + sleepSetHeaderLength + index]!, importer),
          0,
        )
    }
  }

  /**
   * Starts expanding the state with this id. Its encoding as integers is in `vector` at `start`.
   */
  enter(id: number, vector: Int32Array, start: number): void {
    this.expansionId++
    this.steps.length = 0
    this.independence.reset(vector, start)
    const { offsets, counts, steps, caches, renamings } = this.current
    const stateIndex = id - this.current.first
    // A state without a recorded set has an empty one.
    const isKnown = stateIndex >= 0 && stateIndex < offsets.length
    this.sleepingCount = isKnown ? counts.items[stateIndex]! : 0
    const begin = isKnown ? offsets.items[stateIndex]! : 0
    const inverse =
      this.symmetry === null || !isKnown
        ? -1
        : this.symmetry.getInverse(renamings.items[stateIndex]!)
    for (let cursor = begin; cursor < begin + this.sleepingCount; cursor++) {
      const step = this.rename(steps.items[cursor]!, inverse)
      this.addStep(step)
      this.independence.addSleeping(
        this.decodeStep(step),
        this.usesCaches ? caches.items[cursor]! : 0,
      )
    }
  }

  /** Whether a step sleeps in the state being expanded. Call it before taking the step. */
  has(type: number, node: number, detail: number): boolean {
    return this.indexOf(this.encodeStep(type, node, detail)) >= 0
  }

  /** Records a step taken from the state being expanded to a different state. */
  take(action: Action, next: NextState): void {
    this.addStep(this.encodeStep(action.type, action.node, action.detail))
    this.independence.addTaken(action, next)
  }

  /** Creates the sleep set of the new state that the last step reached. See `Symmetry.renaming`. */
  found(renaming: number): void {
    const { next, steps, independence } = this
    const begin = next.steps.length
    next.offsets.push(begin)
    if (this.symmetry !== null) next.renamings.push(renaming)
    const last = steps.length - 1
    for (let index = 0; index < last; index++) {
      if (!independence.commute(index, last)) continue
      const cache = this.usesCaches
        ? independence.encodeCache(index, last, this.symmetry !== null)
        : 0
      this.put(next, this.rename(steps.items[index]!, renaming), cache)
    }
    next.counts.push(next.steps.length - begin)
  }

  /** Intersects the sleep set of a next-level state that the last step reached again. */
  foundAgain(id: number, renaming: number): void {
    const { next, independence, usesCaches } = this
    const { steps, caches, counts } = next
    const stateIndex = id - next.first
    const begin = next.offsets.items[stateIndex]!
    const end = begin + counts.items[stateIndex]!
    const last = this.steps.length - 1
    const inverse = this.symmetry === null ? -1 : this.symmetry.getInverse(renaming)
    let to = begin
    for (let cursor = begin; cursor < end; cursor++) {
      const step = steps.items[cursor]!
      const index = this.indexOf(this.rename(step, inverse))
      if (index < 0 || index === last || !independence.commute(index, last)) continue
      steps.items[to] = step
      if (usesCaches) caches.items[to] = caches.items[cursor]!
      to++
    }
    counts.items[stateIndex] = to - begin
  }

  private put(level: LevelSleepSets, step: number, cache: number): void {
    level.steps.push(step)
    if (this.usesCaches) level.caches.push(cache)
  }

  private importStep(step: number, importer: IdImporter): number {
    const { type, node, detail } = this.decodeStep(step, importer)
    return this.encodeStep(type, node, detail)
  }

  private addStep(step: number): void {
    if (step >= this.seenInExpansion.items.length) {
      this.seenInExpansion.grow(step + 1)
      this.seenAtIndex.grow(step + 1)
    }
    this.seenInExpansion.items[step] = this.expansionId
    this.seenAtIndex.items[step] = this.steps.length
    this.steps.push(step)
  }

  /** Returns a step's index among the current state's sleeping and taken steps, or -1. */
  private indexOf(step: number): number {
    return step < this.seenInExpansion.items.length &&
      this.seenInExpansion.items[step] === this.expansionId
      ? this.seenAtIndex.items[step]!
      : -1
  }

  /**
   * Encodes a step as a number: even for message steps, odd for the others. `detail` is the id of
   * its message or timer.
   */
  private encodeStep(type: number, node: number, detail: number): number {
    if (isMessageStep(type)) return 2 * (3 * detail + type)
    const isTimerStep = type === actions.timeout || type === actions.disk
    return 2 * ((isTimerStep ? detail + 2 : type - actions.crash) * this.nodeCount + node) + 1
  }

  /** Decodes a step. `importer` translates its ids if it comes from another search. */
  private decodeStep(step: number, importer: IdImporter | null = null): Action {
    const { action, nodeCount } = this
    const code = step >> 1
    if ((step & 1) === 0) {
      const envelope = Math.trunc(code / 3)
      action.detail = importer === null ? envelope : importer.envelope(envelope)
      action.type = code % 3
      action.node = this.system.local.envelopes.values[action.detail]!.to
      return action
    }
    const kind = Math.trunc(code / nodeCount)
    action.node = code % nodeCount
    action.detail = kind < 2 ? -1 : importer === null ? kind - 2 : importer.timer(kind - 2)
    action.type = kind < 2 ? actions.crash + kind : this.system.local.timers.types[action.detail]!
    return action
  }

  /** Applies a renaming to a step. */
  private rename(step: number, renaming: number): number {
    if (renaming < 0) return step
    const known = (this.renamings[renaming] ??= new GrowingInts())
    known.grow(step + 1)
    // Entries are offset by 1, because 0 means not yet computed.
    if (known.items[step] === 0) known.items[step] = 1 + this.computeRenamed(renaming, step)
    return known.items[step]! - 1
  }

  private computeRenamed(renaming: number, step: number): number {
    const { type, node, detail } = this.symmetry!.renameAction(renaming, this.decodeStep(step))
    return this.encodeStep(type, node, detail)
  }
}
