import { sumBy } from '../../../simulator/data/collections.ts'
import { formatValue } from '../../../simulator/data/format.ts'
import { formatTime, type Micros } from '../../../simulator/kernel/time.ts'
import type { NodeKind } from '../../../simulator/node/context.ts'
import * as is from '../../../simulator/options/checks.ts'
import { always } from '../../../simulator/properties/always.ts'
import { alwaysWithMemory } from '../../../simulator/properties/always-with-memory.ts'
import { each } from '../../../simulator/properties/each.ts'
import { eventually } from '../../../simulator/properties/eventually.ts'
import type { Property } from '../../../simulator/properties/property.ts'
import { nodeManager } from './node-manager.ts'
import { findNextSet } from './preemption.ts'
import { resourceManager } from './resource-manager.ts'
import { addResources, dominantShare, fits, noResources, type Resources } from './resources.ts'
import { shareEpsilon } from './shares.ts'
import type { Scheduler, User } from './state.ts'
import type { TaskRunner } from './worker.ts'

/**
 * No worker runs tasks that need more than its capacity.
 * @param workers The worker node kind; `nodeManager` by default.
 */
export function capacityNeverExceeded(workers: NodeKind<TaskRunner> = nodeManager): Property {
  return always(
    'capacity is never exceeded',
    workers,
    each(({ attempts, capacity }, { id }) => {
      const used = Object.values(attempts).reduce(
        (all, { demand }) => addResources(all, demand),
        noResources,
      )
      return (
        fits(used, capacity) ||
        `${id} has ${formatValue(capacity)} and runs tasks that need ${formatValue(used)}`
      )
    }),
  )
}

/** Every job of a resource manager ends. */
export const noJobStarves = eventually(
  'no job starves',
  resourceManager,
  each(({ jobsLeft }) => jobsLeft === 0 || `${jobsLeft} of the jobs did not end`),
)

/** Options for the fairness properties. */
export interface FairnessOptions {
  /**
   * How long a user may stay below its fair share, in µs. Allow for a task to finish, or for the
   * scheduler's preemption delay, `preemptAfter`.
   */
  readonly within: Micros
  /**
   * The scheduler's node kind.
   * @defaultValue `resourceManager`
   */
  readonly of?: NodeKind<{ readonly scheduler: Scheduler }>
}

/** Describes how a waiting user is treated unfairly, or returns `null` if it is not. */
type UnfairnessCheck = (
  user: User,
  usageWithNextTask: Resources,
  scheduler: Scheduler,
) => string | null

const checkFairness = is.options<FairnessOptions>(
  {
    within: is.time(),
    of: is.satisfying<NodeKind<unknown>>('a kind of node', ({ kind }) => typeof kind === 'string'),
  },
  ['within'],
)

function createFairnessProperty(
  name: string,
  options: FairnessOptions,
  findUnfairness: UnfairnessCheck,
): Property {
  const { within, of: schedulerKind = resourceManager } = checkFairness(
    options,
    `the property '${name}'`,
  )
  // By scheduler and user, the time since which the user has been treated unfairly.
  const memory = (): Record<string, Record<string, Micros>> => ({})
  return alwaysWithMemory(name, schedulerKind, memory, (unfairSince, { scheduler }, { id }) => {
    const since: Record<string, Micros> = {}
    for (const [userName, user] of Object.entries(scheduler.users)) {
      // The task set from which the user's next task would come; `undefined` if none is waiting.
      const set = findNextSet(scheduler, user)
      const unfairness = set && findUnfairness(user, addResources(user.used, set.demand), scheduler)
      if (!unfairness) continue
      // `busyFor`, the scheduler's total time with open tasks, serves as the clock.
      since[userName] = unfairSince[id]?.[userName] ?? scheduler.busyFor
      if (scheduler.busyFor - since[userName] > within)
        return `${userName} has waited for more than ${formatTime(within)} ${unfairness}`
    }
    unfairSince[id] = since
    return true
  })
}

/**
 * Sharing incentive: no user waits longer than `within` with less than it would get from a static,
 * weighted split of the cluster.
 */
export function sharingIncentive(options: FairnessOptions): Property {
  return createFairnessProperty(
    'sharing incentive',
    options,
    ({ used, weight }, usageWithNextTask, { users, total }) => {
      const equalShare = weight / sumBy(Object.values(users), (user) => user.weight)
      return dominantShare(usageWithNextTask, total) <= equalShare + shareEpsilon
        ? `with ${Math.round(100 * dominantShare(used, total))} % of its dominant resource, though it is entitled to ${Math.round(100 * equalShare)} % of the cluster`
        : null
    },
  )
}

/**
 * Max-min fairness: no user waits longer than `within` while another could give up one task's CPUs
 * and still keep its minimum share and at least as many CPUs per unit of weight.
 */
export function maxMinFairness(options: FairnessOptions): Property {
  return createFairnessProperty(
    'max-min fairness',
    options,
    ({ used, weight }, usageWithNextTask, { users }) => {
      for (const [name, other] of Object.entries(users)) {
        const remaining = other.used.cpus - (usageWithNextTask.cpus - used.cpus)
        if (
          remaining >= other.minShare &&
          remaining / other.weight >= usageWithNextTask.cpus / weight
        )
          return `with ${used.cpus} CPUs, while ${name} has ${other.used.cpus}`
      }
      return null
    },
  )
}
