import type { NextState } from '../states/next-state.ts'
import { BitSet } from './bit-set.ts'
import { GrowingInts } from './growing-ints.ts'
import type { Order } from './order.ts'
import { StateStack } from './stack.ts'

/**
 * The model checker's depth-first order (see `Order` for the members). Expands the most recently
 * found state first. It reaches deep states quickly and queues few, but its traces may be longer
 * than necessary. With a depth bound, a state is expanded again if it is reached by a shorter path,
 * because more of its successors may then be within the bound.
 */
export class DepthFirst implements Order {
  depth = -1
  isRepeated = false
  readonly walks = null
  readonly levels = null
  readonly current = new StateStack()
  /** The least depth at which each state was found. Kept only if depth is bounded. */
  private readonly depths = new GrowingInts()
  private readonly expanded = new BitSet()
  private readonly depthLimit: number
  private readonly isBounded: boolean
  /** The number of states found, and how many of them have been expanded. */
  private foundCount = 0
  private expandedCount = 0

  /** @param depthLimit the depth at which states are no longer expanded */
  constructor(depthLimit: number) {
    this.depthLimit = depthLimit
    this.isBounded = depthLimit < Infinity
  }

  get queued(): number {
    return this.current.size
  }

  get bytes(): number {
    return this.current.bytes + this.depths.bytes + this.expanded.bytes
  }

  get exhaustedBound(): 'depth' | null {
    return this.expandedCount < this.foundCount ? 'depth' : null
  }

  push(next: NextState, index: number): void {
    this.foundCount++
    if (this.isBounded) this.depths.push(this.depth + 1)
    this.enqueue(next, index)
  }

  revisit(next: NextState, index: number): boolean {
    const depth = this.depth + 1
    if (!this.isBounded || this.depths.items[index]! <= depth) return false
    this.depths.items[index] = depth
    this.enqueue(next, index)
    return true
  }

  advance(): boolean {
    const { current, isBounded } = this
    do if (!current.pop()) return false
    while (
      // Skip an entry whose state has since been reached by a shorter path.
      isBounded &&
      this.depths.items[current.index]! < current.depth
    )
    this.depth = current.depth
    this.isRepeated = isBounded && !this.expanded.add(current.index)
    if (!this.isRepeated) this.expandedCount++
    return true
  }

  /** Queues the state with id `index`. */
  private enqueue({ vector, length, high, low }: NextState, index: number): void {
    const depth = this.depth + 1
    if (depth < this.depthLimit) this.current.push(vector, length, index, high, low, depth)
  }
}
