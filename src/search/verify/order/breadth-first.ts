import type { NextState } from '../states/next-state.ts'
import { Frontier, type FrontierReader } from './frontier.ts'
import type { Order } from './order.ts'

/**
 * The model checker's breadth-first order (see `Order` for the members). Expands states by distance
 * from the initial state, so that every trace is shortest.
 */
export class BreadthFirst implements Order {
  depth = -1
  exhaustedBound: 'depth' | null = null
  readonly isRepeated = false
  readonly walks = null
  readonly levels: number[] = []
  current: FrontierReader
  private readonly spareChunks: Int32Array[] = []
  private currentLevel = new Frontier(this.spareChunks)
  private nextLevel = new Frontier(this.spareChunks)
  private remainingInLevel = 0
  private readonly depthLimit: number

  /** @param depthLimit the depth at which states are no longer expanded */
  constructor(depthLimit: number) {
    this.depthLimit = depthLimit
    this.current = this.currentLevel.createReader()
  }

  get queued(): number {
    return this.remainingInLevel + this.nextLevel.size
  }

  get bytes(): number {
    return this.currentLevel.bytes + this.nextLevel.bytes
  }

  /** Queues the state with id `index`. `high` and `low` are the halves of its 64-bit hash. */
  push({ vector, length, high, low }: NextState, index: number): void {
    this.nextLevel.push(vector, length, index, high, low)
  }

  revisit(): boolean {
    return false
  }

  advance(): boolean {
    if (this.remainingInLevel === 0 && !this.startNextLevel()) return false
    this.remainingInLevel--
    return this.current.advance()
  }

  /** Moves on to the next level. */
  private startNextLevel(): boolean {
    if (this.nextLevel.size === 0) return false
    this.levels.push(this.nextLevel.size)
    if (++this.depth >= this.depthLimit) this.exhaustedBound = 'depth'
    if (this.exhaustedBound !== null) return false
    this.currentLevel = this.nextLevel
    this.nextLevel = new Frontier(this.spareChunks)
    this.remainingInLevel = this.currentLevel.size
    this.current = this.currentLevel.createReader()
    return true
  }
}
