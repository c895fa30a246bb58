import { Random } from '../../../simulator/kernel/random.ts'
import type { NextState } from '../states/next-state.ts'
import { BitSet } from './bit-set.ts'
import { CopiedState } from './copied-state.ts'
import type { Order } from './order.ts'

/**
 * Random walks from an initial state, choosing each step uniformly (West 1986). For state spaces
 * too large to explore exhaustively. It needs no queue, and proves nothing about unvisited states.
 * See `Order` for the members.
 */
export class RandomWalk implements Order {
  depth = -1
  isRepeated = false
  exhaustedBound: 'walks' | null = null
  walks = 0
  readonly levels = null
  current = new CopiedState()
  readonly queued = 0
  /** The successor sampled so far. */
  private next = new CopiedState()
  private readonly initialStates: CopiedState[] = []
  private readonly random: Random
  private readonly expanded = new BitSet()
  private readonly stepsMax: number
  private readonly walksMax: number
  /** The number of successors of the current state seen so far. */
  private successorCount = 0

  /**
   * @param stepsMax the maximum length of a walk
   * @param walksMax the number of walks
   */
  constructor(seed: string, stepsMax: number, walksMax: number) {
    this.random = new Random(`${seed}/walk`)
    this.stepsMax = stepsMax
    this.walksMax = walksMax
  }

  get bytes(): number {
    return this.expanded.bytes
  }

  push(next: NextState, index: number): void {
    if (this.walks > 0) {
      this.sampleSuccessor(next, index)
      return
    }
    const initialState = new CopiedState()
    // `vector` is the encoded state, `index` its id, and `high` and `low` the halves of its hash.
    initialState.copyFrom(next.vector, 0, next.length, index, next.high, next.low)
    this.initialStates.push(initialState)
  }

  revisit(next: NextState, index: number): boolean {
    this.sampleSuccessor(next, index)
    return false
  }

  advance(): boolean {
    if (this.initialStates.length === 0) return false
    const canContinue = this.successorCount > 0 && this.depth + 1 < this.stepsMax
    this.successorCount = 0
    if (canContinue) {
      const { next } = this
      this.next = this.current
      this.current = next
      this.depth++
    } else {
      if (this.walks >= this.walksMax) {
        this.exhaustedBound = 'walks'
        return false
      }
      this.walks++
      const { initialStates, random } = this
      const initialIndex = initialStates.length === 1 ? 0 : random.int(0, initialStates.length - 1)
      const { chunk, start, length, index, high, low } = initialStates[initialIndex]!
      this.current.copyFrom(chunk, start, length, index, high, low)
      this.depth = 0
    }
    this.isRepeated = !this.expanded.add(this.current.index)
    return true
  }

  /**
   * Picks one successor uniformly, by reservoir sampling (Vitter). A successor with the current
   * state's hash (`high`, `low`) is a self-loop, and is skipped.
   */
  private sampleSuccessor(found: NextState, index: number): void {
    const { current } = this
    const { high, low } = found
    if (high === current.high && low === current.low) return
    if (this.random.int(0, this.successorCount++) === 0)
      this.next.copyFrom(found.vector, 0, found.length, index, high, low)
  }
}
