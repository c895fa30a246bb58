import { always } from '../../checkers/always.ts'
import { alwaysWithMemory } from '../../checkers/always-with-memory.ts'
import { each } from '../../checkers/each.ts'
import { eventually } from '../../checkers/eventually.ts'
import type { Property } from '../../checkers/property.ts'
import { formatValue } from '../../data/format.ts'
import { formatTime, type Micros } from '../../kernel/time.ts'
import type { NodeKind } from '../../node/context.ts'
import * as is from '../../options/checks.ts'
import { nodeManager } from './node-manager.ts'
import { nextSet } from './preemption.ts'
import { resourceManager } from './resource-manager.ts'
import { dominantShare, fits, nothing, plus, type Resources } from './resources.ts'
import { rounding } from './shares.ts'
import type { Scheduler, User } from './state.ts'
import type { TaskRunner } from './worker.ts'

/** No worker of a kind, node managers unless told, runs tasks that need more than it has. */
export function capacityNeverExceeded(workers: NodeKind<TaskRunner> = nodeManager): Property {
  return always(
    'capacity is never exceeded',
    workers,
    each(({ attempts, capacity }, { id }) => {
      const used = Object.values(attempts).reduce((all, { demand }) => plus(all, demand), nothing)
      return (
        fits(used, capacity) ||
        `${id} has ${formatValue(capacity)} and runs tasks that need ${formatValue(used)}`
      )
    }),
  )
}

/** Every job of a resource manager ends. */
export const noJobStarves: Property = eventually(
  'no job starves',
  resourceManager,
  each(({ jobsLeft }) => jobsLeft === 0 || `${jobsLeft} of the jobs did not end`),
)

/** How a scheduler's fairness is judged. */
export interface FairnessOptions {
  /** For how long a user may have too little, µs: it takes the end of a task, or `preemptAfter`, to mend that. */
  readonly within: Micros
  /** The kind of node that schedules; the resource manager unless told. */
  readonly of?: NodeKind<{ readonly scheduler: Scheduler }>
}

/** How a user that waits is wronged, given what it would have with one more task. */
type Grievance = (user: User, withNext: Resources, scheduler: Scheduler) => string | null

const checkFairness = is.options<FairnessOptions>(
  {
    within: is.time(),
    of: is.satisfying<NodeKind<unknown>>('a kind of node', ({ kind }) => typeof kind === 'string'),
  },
  ['within'],
)

function neverForLong(name: string, options: FairnessOptions, grievance: Grievance): Property {
  const { within, of = resourceManager } = checkFairness(options, `the property '${name}'`)
  const memory = (): Record<string, Record<string, Micros>> => ({})
  return alwaysWithMemory(name, of, memory, (wronged, { scheduler }, { id }) => {
    const since: Record<string, Micros> = {}
    for (const [who, user] of Object.entries(scheduler.users)) {
      const set = nextSet(scheduler, user)
      const wrong = set && grievance(user, plus(user.used, set.demand), scheduler)
      if (!wrong) continue
      since[who] = wronged[id]?.[who] ?? scheduler.busyFor
      if (scheduler.busyFor - since[who] > within)
        return `${who} has waited for more than ${formatTime(within)} ${wrong}`
    }
    wronged[id] = since
    return true
  })
}

/** No user waits for long with less than it would have if the cluster were divided among the users, by their weights. */
export function sharingIncentive(options: FairnessOptions): Property {
  return neverForLong('sharing incentive', options, ({ used, weight }, withNext, { users, total }) => {
    const own = weight / Object.values(users).reduce((all, user) => all + user.weight, 0)
    return dominantShare(withNext, total) <= own + rounding
      ? `with ${Math.round(100 * dominantShare(used, total))} % of its dominant resource, though ${Math.round(100 * own)} % of the cluster are its own`
      : null
  })
}

/** No user waits for long while another, above its minimum share, could give it the CPUs of a task and still have as many, by weight. */
export function maxMinFairness(options: FairnessOptions): Property {
  return neverForLong('max-min fairness', options, ({ used, weight }, withNext, { users }) => {
    for (const [name, other] of Object.entries(users)) {
      const left = other.used.cpus - (withNext.cpus - used.cpus)
      if (left >= other.minShare && left / other.weight >= withNext.cpus / weight)
        return `with ${used.cpus} CPUs, while ${name} has ${other.used.cpus}`
    }
    return null
  })
}
