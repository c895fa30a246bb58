import type { VerifyBounds } from '../../simulation/scenario/verify-bounds.ts'
import { actions } from './action.ts'
import type { LocalStates } from './nodes/local-states.ts'

/**
 * The counters in a state vector, after the nodes' slots, that track how much of each fault and
 * timeout bound is used.
 */
export class Budgets {
  /** The slot of each counter; -1 if it is not counted. */
  readonly crashesAt: number
  readonly restartsAt: number
  readonly dropsAt: number
  readonly duplicatesAt: number
  readonly breaksAt: number
  /** The first of the per-node timeout counters; -1 if timeouts are unbounded. */
  readonly timeoutsAt: number
  /** The slot after the last counter. */
  readonly end: number
  readonly crashable: readonly boolean[]
  /** Whether a timer may fire at all. */
  readonly mayFire: (timer: number) => boolean
  private readonly nodeCount: number
  /** Per step type and node: the counter's slot (-1 if none), and its limit. */
  private readonly slots: Int32Array
  private readonly limits: Int32Array

  constructor(bounds: VerifyBounds, local: LocalStates) {
    const { ids } = local
    this.nodeCount = ids.length
    const { mayCrash, mayFire, timeouts } = bounds
    this.mayFire = (timer) =>
      mayFire === undefined ||
      local.timers.types[timer] !== actions.timeout ||
      mayFire.includes(local.timers.values[timer]!.split('\n')[0]!)
    this.crashable = ids.map(
      (id, node) => mayCrash?.includes(id) ?? !local.getSpec(node).definition.client,
    )
    let nextSlot = ids.length
    const allocateSlots = (isBounded: boolean, count: number) => {
      if (!isBounded) return -1
      nextSlot += count
      return nextSlot - count
    }
    this.crashesAt = allocateSlots((bounds.crashes ?? 0) > 0, 1)
    this.restartsAt = allocateSlots(bounds.restarts !== undefined, 1)
    this.dropsAt = allocateSlots((bounds.drops ?? 0) > 0, 1)
    this.duplicatesAt = allocateSlots((bounds.duplicates ?? 0) > 0, 1)
    this.breaksAt = allocateSlots((bounds.breaks ?? 0) > 0, 1)
    this.timeoutsAt = allocateSlots(timeouts !== undefined, ids.length)
    this.end = nextSlot
    this.slots = new Int32Array((actions.break + 1) * ids.length).fill(-1)
    this.limits = new Int32Array(this.slots.length)
    for (const [node, id] of ids.entries()) {
      const setBudget = (type: number, slot: number, limit = 0) => {
        this.slots[type * ids.length + node] = slot
        this.limits[type * ids.length + node] = limit
      }
      setBudget(actions.crash, this.crashesAt, bounds.crashes)
      setBudget(actions.restart, this.restartsAt, bounds.restarts)
      setBudget(actions.drop, this.dropsAt, bounds.drops)
      setBudget(actions.duplicate, this.duplicatesAt, bounds.duplicates)
      setBudget(actions.break, this.breaksAt, bounds.breaks)
      const limit = typeof timeouts === 'object' ? timeouts[id] : timeouts
      if (timeouts !== undefined) setBudget(actions.timeout, this.timeoutsAt + node, limit)
    }
  }

  /** Whether some bound is shared between the steps of different nodes. */
  get areShared(): boolean {
    return (
      this.crashesAt >= 0 || this.restartsAt >= 0 || this.dropsAt >= 0 || this.duplicatesAt >= 0
    )
  }

  /** Whether a node may take one more step of a type. */
  allows(type: number, node: number, vector: Int32Array, start: number): boolean {
    const budget = type * this.nodeCount + node
    const slot = this.slots[budget]!
    return slot < 0 || vector[start + slot]! < this.limits[budget]!
  }

  /**
   * Whether a shared bound allows two more steps of a type, at different nodes or on different
   * messages.
   */
  allowsTwo(type: number, vector: Int32Array, start: number): boolean {
    if (type === actions.timeout) return true
    const budget = type * this.nodeCount
    const slot = this.slots[budget]!
    return slot < 0 || vector[start + slot]! + 2 <= this.limits[budget]!
  }

  /** Returns the slot that counts a node's steps of a type, or -1. */
  getCounterSlot(type: number, node: number): number {
    return this.slots[type * this.nodeCount + node]!
  }
}
