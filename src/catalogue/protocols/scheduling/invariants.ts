import { equal } from '../../../simulator/data/equal.ts'
import { always } from '../../../simulator/properties/always.ts'
import { each } from '../../../simulator/properties/each.ts'
import type { Property } from '../../../simulator/properties/property.ts'
import { shippedList } from '../../../simulator/properties/shipped-list.ts'
import { capacityNeverExceeded } from './properties.ts'
import { resourceManager } from './resource-manager.ts'
import { addResources } from './resources.ts'

/**
 * Every running attempt (one execution of a task) is charged to exactly one registered worker. If a
 * stale report or registration releases an attempt twice, or never, a violation is reported even
 * before a worker is overbooked.
 */
const attemptsAreAccountedFor = always(
  'attempts are accounted for',
  resourceManager,
  each(({ scheduler: { attempts, sets, workers } }) => {
    const free = new Map(Object.values(workers).map(({ id, capacity }) => [id, capacity]))
    for (const { id, set, worker } of Object.values(attempts)) {
      const before = free.get(worker)
      if (before === undefined) return `${id} runs on ${worker}, which is not registered`
      // Subtracts the per-task demand of the attempt's task set.
      free.set(worker, addResources(before, sets[set]!.demand, -1))
    }
    const mismatched = Object.values(workers).find(
      (worker) => !equal(worker.free, free.get(worker.id)),
    )
    return (
      mismatched === undefined || `the free resources of ${mismatched.id} do not match its attempts`
    )
  }),
)

/** The invariants of a `resourceManager` and its `nodeManager`s. They hold under any fault. */
export const schedulingInvariants: readonly Property[] = shippedList('schedulingInvariants', [
  capacityNeverExceeded(),
  attemptsAreAccountedFor,
])
