import { seconds } from '../../kernel/time.ts'
import type { Connection, Context, NodeId } from '../../node/context.ts'
import type { AttemptId, SchedulingMessage } from './messages.ts'
import type { Resources } from './resources.ts'

/** What the worker of any framework knows. */
export interface TaskRunner {
  readonly capacity: Resources
  master: Connection | null
  readonly attempts: Record<AttemptId, { readonly demand: Resources }>
}

export interface WorkerSettings {
  readonly master: NodeId
  readonly capacity: Resources
}

/** The context of a worker, whatever further messages it has. */
type Ctx = Omit<Context<SchedulingMessage, WorkerSettings, 'register'>, 'cancelWork'> &
  Pick<Context, 'cancelWork'>

export function register(state: TaskRunner, ctx: Ctx): void {
  state.master = ctx.connect(ctx.options.master)
  ctx.send(state.master, { type: 'register', capacity: state.capacity })
}

export function abandon(state: TaskRunner, { attempt }: { readonly attempt: AttemptId }, ctx: Ctx): void {
  delete state.attempts[attempt]
  ctx.cancelWork((message) => 'attempt' in message && message.attempt === attempt)
}

export function finish(state: TaskRunner, attempt: AttemptId, report: unknown, ctx: Ctx): void {
  delete state.attempts[attempt]
  ctx.send(state.master!, { type: 'statusUpdate', attempt, report })
}

/** The master gives the tasks to others, so the worker drops them and comes back as a new one. */
export function loseMaster(state: TaskRunner, ctx: Ctx): void {
  state.master = null
  for (const attempt of Object.keys(state.attempts)) abandon(state, { attempt }, ctx)
  ctx.after(seconds(1), 'register')
}
