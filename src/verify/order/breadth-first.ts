import type { NextState } from '../states/next-state.ts'
import { Frontier, type FrontierReader } from './frontier.ts'
import type { Order } from './order.ts'

/** Expands states by distance from the initial state, so that every trace is shortest. */
export class BreadthFirst implements Order {
  depth = -1
  exhaustedBound: 'depth' | null = null
  readonly isRepeated = false
  readonly walks = null
  readonly levels: number[] = []
  current: FrontierReader
  private readonly spareChunks: Int32Array[] = []
  private level = new Frontier(this.spareChunks)
  private next = new Frontier(this.spareChunks)
  private remainingInLevel = 0
  private readonly limit: number

  /** @param limit the depth at which states are no longer expanded */
  constructor(limit: number) {
    this.limit = limit
    this.current = this.level.createReader()
  }

  get queued(): number {
    return this.remainingInLevel + this.next.size
  }

  get bytes(): number {
    return this.level.bytes + this.next.bytes
  }

  push({ vector, length, high, low }: NextState, index: number): void {
    this.next.push(vector, length, index, high, low)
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
    if (this.next.size === 0) return false
    this.levels.push(this.next.size)
    if (++this.depth >= this.limit) this.exhaustedBound = 'depth'
    if (this.exhaustedBound !== null) return false
    this.level = this.next
    this.next = new Frontier(this.spareChunks)
    this.remainingInLevel = this.level.size
    this.current = this.level.createReader()
    return true
  }
}
