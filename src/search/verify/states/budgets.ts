import type { VerifyBounds } from '../../../simulator/simulation/scenario/verify-bounds.ts'
import { actions } from './action.ts'
import type { LocalStates } from './nodes/local-states.ts'

/**
 * The counters that track how much of each fault and timeout bound is used. A state is a vector of
 * integers; the counters' slots (indexes in it) follow those of the nodes.
 */
export class Budgets {
  /** The slot of each counter; -1 if it is not counted. */
  readonly crashesSlot: number
  readonly restartsSlot: number
  readonly dropsSlot: number
  readonly duplicatesSlot: number
  readonly connectionBreaksSlot: number
  /** The first of the per-node timeout counters; -1 if timeouts are unbounded. */
  readonly firstTimeoutSlot: number
  /** The slot after the last counter. */
  readonly end: number
  readonly crashable: readonly boolean[]
  /** Whether a timer may fire at all. */
  readonly mayFire: (timer: number) => boolean
  private readonly nodeCount: number
  /** Per step type and node: the counter's slot (-1 if none), and its limit. */
  private readonly slots: Int32Array
  private readonly limits: Int32Array

  constructor(bounds: VerifyBounds, localStates: LocalStates) {
    const { ids } = localStates
    this.nodeCount = ids.length
    const { mayCrash, mayFire, timeouts } = bounds
    // The table of timers also holds pending disk operations, which may always complete.
    this.mayFire = (timer) =>
      mayFire === undefined ||
      localStates.timers.types[timer] !== actions.timeout ||
      mayFire.includes(localStates.timers.getName(timer))
    this.crashable = ids.map(
      (id, node) => mayCrash?.includes(id) ?? !localStates.getSpec(node).definition.client,
    )
    let nextSlot = ids.length
    const allocateSlots = (isBounded: boolean, count: number) => {
      if (!isBounded) return -1
      nextSlot += count
      return nextSlot - count
    }
    this.crashesSlot = allocateSlots((bounds.crashes ?? 0) > 0, 1)
    this.restartsSlot = allocateSlots(bounds.restarts !== undefined, 1)
    this.dropsSlot = allocateSlots((bounds.drops ?? 0) > 0, 1)
    this.duplicatesSlot = allocateSlots((bounds.duplicates ?? 0) > 0, 1)
    this.connectionBreaksSlot = allocateSlots((bounds.breaks ?? 0) > 0, 1)
    this.firstTimeoutSlot = allocateSlots(timeouts !== undefined, ids.length)
    this.end = nextSlot
    this.slots = new Int32Array((actions.break + 1) * ids.length).fill(-1)
    this.limits = new Int32Array(this.slots.length)
    for (const [node, id] of ids.entries()) {
      const setBudget = (type: number, slot: number, limit = 0) => {
        this.slots[type * ids.length + node] = slot
        this.limits[type * ids.length + node] = limit
      }
      setBudget(actions.crash, this.crashesSlot, bounds.crashes)
      setBudget(actions.restart, this.restartsSlot, bounds.restarts)
      setBudget(actions.drop, this.dropsSlot, bounds.drops)
      setBudget(actions.duplicate, this.duplicatesSlot, bounds.duplicates)
      setBudget(actions.break, this.connectionBreaksSlot, bounds.breaks)
      const limit = typeof timeouts === 'object' ? timeouts[id] : timeouts
      if (timeouts !== undefined) setBudget(actions.timeout, this.firstTimeoutSlot + node, limit)
    }
  }

  /** Whether a node may take one more step of a type. The state is in `vector` at `start`. */
  allows(type: number, node: number, vector: Int32Array, start: number): boolean {
    const budget = type * this.nodeCount + node
    const slot = this.slots[budget]!
    return slot < 0 || vector[start + slot]! < this.limits[budget]!
  }

  /** Returns the slot that counts a node's steps of a type, or -1. */
  getCounterSlot(type: number, node: number): number {
    return this.slots[type * this.nodeCount + node]!
  }
}
