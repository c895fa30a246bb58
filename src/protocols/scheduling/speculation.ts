import { ms } from '../../kernel/time.ts'
import type { TaskChoice } from './locality.ts'
import type { RegisteredWorker, Scheduler, SchedulerContext, TaskSet } from './state.ts'

/**
 * Marks stragglers by Spark's rule: once 75% of a set is complete, any attempt that has run over
 * 1.5 times the median duration.
 */
export function findStragglers(scheduler: Scheduler, ctx: SchedulerContext): void {
  for (const attempt of Object.values(scheduler.attempts)) {
    const { tasks, counts, durations, stragglers } = scheduler.sets[attempt.set]!
    if (attempt.isStraggler || tasks[attempt.index]!.attempts.length > 1) continue
    if (durations.length === 0 || counts.completed < Math.floor(0.75 * tasks.length)) continue
    if (
      ctx.steadyNow - attempt.since <=
      Math.max(ms(100), 1.5 * durations[durations.length >>> 1]!)
    )
      continue
    attempt.isStraggler = true
    stragglers.push(attempt.id)
    scheduler.toOffer = 'all'
  }
}

/** Dequeues a straggling task whose only attempt runs on another machine. */
export function takeStraggler(
  { attempts, workers }: Scheduler,
  set: TaskSet,
  { machine }: RegisteredWorker,
): TaskChoice | null {
  set.stragglers = set.stragglers.filter((id) => id in attempts)
  const position = set.stragglers.findIndex(
    (id) => workers[attempts[id]!.worker]!.machine !== machine,
  )
  if (position < 0) return null
  const attempt = attempts[set.stragglers.splice(position, 1)[0]!]!
  // The attempt may need another backup if this backup dies.
  attempt.isStraggler = false
  return { index: attempt.index, level: null }
}
