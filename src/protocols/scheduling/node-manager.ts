import type { Micros } from '../../kernel/time.ts'
import type { NodeId } from '../../node/context.ts'
import { defineNode } from '../../node/define-node.ts'
import type { NodeFactory } from '../../node/definition.ts'
import * as is from '../../options/checks.ts'
import type { AttemptId, SchedulingMessage } from './messages.ts'
import { checkName } from './options.ts'
import { abandon, finish, loseMaster, register, type TaskRunner, type WorkerSettings } from './worker.ts'

/** What a node manager has, and whom it works for; all of it optional. */
export interface NodeManagerOptions {
  /** The resource manager; `master` unless told. */
  readonly master?: NodeId
  /** 2 unless told. */
  readonly cpus?: number
  /** One unit for each CPU unless told. */
  readonly memory?: number
}

type Message = SchedulingMessage | { readonly type: 'worked'; readonly attempt: AttemptId }

const node = defineNode<TaskRunner, Message, WorkerSettings, 'register'>('node-manager', {
  initial: ({ capacity }) => ({ capacity, master: null, attempts: {} }),
  pool: ({ capacity }) => ({ slots: capacity.cpus }),
  boot: register,
  on: {
    launch(state, { attempt, demand, task }, ctx) {
      state.attempts[attempt] = { demand }
      ctx.work((task as { readonly duration: Micros }).duration, { type: 'worked', attempt })
    },
    worked(state, { attempt }, ctx) {
      if (attempt in state.attempts) finish(state, attempt, null, ctx)
    },
    kill: abandon,
    ping: (_state, _message, ctx) => ctx.reply({ type: 'pong' }),
    disconnected: (state, _message, ctx) => loseMaster(state, ctx),
  },
  timeout: { register },
  steady: ['register'],
})

function configured(options: NodeManagerOptions = {}) {
  is.options({ master: checkName, cpus: is.integer(), memory: is.integer() })(options, 'nodeManager()')
  const { master = 'master', cpus = 2, memory = cpus } = options
  return node({ master, capacity: { cpus, memory } })
}

/** A worker that runs the tasks of a resource manager. @throws UsageError for options that make no sense. */
export const nodeManager: NodeFactory<TaskRunner, NodeManagerOptions> = Object.assign(configured, {
  kind: node.kind,
})
