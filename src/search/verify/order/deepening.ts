import type { NextState, SuccessorVisitor } from '../states/next-state.ts'
import type { TransitionSystem } from '../states/transition-system.ts'
import { BitSet } from './bit-set.ts'
import type { Order } from './order.ts'
import { StateStack } from './stack.ts'

/** Maps states to their ids in the visited set. */
interface StateIndex {
  readonly system: TransitionSystem
  findId(next: NextState): number
}

/**
 * Iterative deepening (Korf 1985) with a visited set. Each round goes depth-first from the initial
 * states to those that the previous round found, and expands only those. The stack holds only the
 * branches of one path, at the cost of repeating the steps in each round. State ids increase with
 * distance, so longer paths to a state are pruned, and every counterexample is shortest. See
 * `Order` for the members; `current.chunk` is the encoded state being expanded.
 */
export class Deepening implements Order, SuccessorVisitor {
  depth = -1
  exhaustedBound: 'depth' | null = null
  readonly isRepeated = false
  readonly walks = null
  readonly levels: number[] = []
  readonly current = new StateStack()
  private readonly stateIndex: StateIndex
  private readonly depthLimit: number
  /** The first state id at each depth, followed by the number of known states. */
  private readonly levelStarts = [0]
  private readonly seenThisRound = new BitSet()
  private knownCount = 0
  private expandedCount = 0
  /** Each state's encoding as integers, and the halves of its 64-bit hash. */
  private readonly initialStates: {
    readonly vector: Int32Array
    readonly high: number
    readonly low: number
  }[] = []

  /** @param depthLimit the depth at which states are no longer expanded */
  constructor(stateIndex: StateIndex, depthLimit: number) {
    this.stateIndex = stateIndex
    this.depthLimit = depthLimit
  }

  get queued(): number {
    return this.knownCount - this.expandedCount
  }

  get bytes(): number {
    return this.current.bytes + this.seenThisRound.bytes
  }

  push({ vector, length, high, low }: NextState): void {
    this.knownCount++
    if (this.depth < 0) this.initialStates.push({ vector: vector.slice(0, length), high, low })
  }

  revisit(): boolean {
    return false
  }

  advance(): boolean {
    const { current } = this
    const { system } = this.stateIndex
    for (;;) {
      if (!current.pop()) {
        if (!this.deepen()) return false
      } else if (current.depth === this.depth) {
        this.expandedCount++
        return true
      } else system.expand(current.chunk, 0, current.high, current.low, this)
    }
  }

  /** Receives the successors of a state that was expanded in an earlier round. */
  found(next: NextState): void {
    const { current, levelStarts, stateIndex } = this
    const id = stateIndex.findId(next)
    const depth = current.depth + 1
    if (id < levelStarts[depth]! || id >= levelStarts[depth + 1]! || !this.seenThisRound.add(id))
      return
    const { vector, length, high, low } = next
    current.push(vector, length, id, high, low, depth)
  }

  /** Ignores self-loops. */
  stayed(): void {}

  /**
   * Starts the next round. Returns false if there are no new states or the depth limit is reached.
   */
  private deepen(): boolean {
    if (this.knownCount === this.expandedCount) return false
    this.levels.push(this.knownCount - this.levelStarts.at(-1)!)
    if (++this.depth >= this.depthLimit) this.exhaustedBound = 'depth'
    if (this.exhaustedBound !== null) return false
    this.levelStarts.push(this.knownCount)
    this.seenThisRound.clear()
    for (const [index, { vector, high, low }] of this.initialStates.entries())
      this.current.push(vector, vector.length, index, high, low, 0)
    return true
  }
}
