import { difference } from '../../../../protocols/problems/node-lists.ts'
import { type Micros, ms } from '../../../../simulator/kernel/time.ts'
import type { Context, NodeId } from '../../../../simulator/node/context.ts'
import { defineNode } from '../../../../simulator/node/define-node.ts'
import { withOptionChecks } from '../../../../simulator/node/parsed-options.ts'
import * as is from '../../../../simulator/options/checks.ts'
import type { StreamMessage } from './state.ts'

/** Options for `streamManager`. */
export interface StreamManagerOptions {
  readonly tasks: readonly NodeId[]
  /** The interval of checkpoints, in µs. One is in progress at a time. @defaultValue 100 ms */
  readonly checkpointEvery?: Micros
}

/**
 * The state of the job manager, which deploys the tasks and restarts them from the latest complete
 * checkpoint.
 */
export interface StreamManager {
  /** The number of times the job has been deployed. */
  attempt: number
  /** The number of the latest complete checkpoint. */
  complete: number
  /** The tasks that are deployed in this attempt. */
  deployed: NodeId[]
  /** The tasks that have saved their part of the checkpoint in progress. */
  done: NodeId[]
  /** When the checkpoint in progress began, in µs on the monotonic clock; 0 if there is none. */
  beganAt: Micros
}

type Ctx = Context<StreamMessage, StreamManagerOptions, 'repeat' | 'checkpoint'>

const manager = defineNode<
  StreamManager,
  StreamMessage,
  StreamManagerOptions,
  'repeat' | 'checkpoint'
>('stream-manager', {
  initial: () => ({ attempt: 0, complete: 0, deployed: [], done: [], beganAt: 0 }),
  persistent: ['attempt', 'complete'],
  boot(state, ctx) {
    startAttempt(state, ctx)
    repeat(state, ctx)
    checkpoint(state, ctx)
  },
  timeout: { repeat, checkpoint },
  on: {
    // A task has crashed or lost a connection, so the whole job is redeployed.
    failed(state, { attempt }, ctx) {
      if (attempt !== state.attempt) return
      ctx.note('a stream starts again')
      startAttempt(state, ctx)
    },
    deployed(state, { attempt }, ctx) {
      if (attempt !== state.attempt || state.deployed.includes(ctx.from)) return
      state.deployed.push(ctx.from)
    },
    checkpointDone(state, message, ctx) {
      const { attempt, complete, done } = state
      if (
        message.attempt !== attempt ||
        message.checkpoint !== complete + 1 ||
        done.includes(ctx.from)
      )
        return
      done.push(ctx.from)
      if (done.length < ctx.options.tasks.length) return
      state.complete++
      state.done = []
      ctx.measure('time for a checkpoint', ctx.steadyNow - state.beganAt, 'µs')
      state.beganAt = 0
      ctx.note('a checkpoint is complete')
      ctx.broadcast({ type: 'complete', attempt, checkpoint: state.complete }, ctx.options.tasks)
    },
  },
  // The timers that follow the monotonic clock (`ctx.steadyNow`).
  steady: ['repeat', 'checkpoint'],
})

/**
 * Starts the tasks of a stream, triggers checkpoints, and restarts all tasks when one fails.
 * @throws UsageError for invalid options.
 */
export const streamManager = withOptionChecks(
  manager,
  'streamManager()',
  { tasks: is.names(), checkpointEvery: is.time() },
  ['tasks'],
)

function startAttempt(state: StreamManager, ctx: Ctx): void {
  state.attempt++
  state.deployed = []
  state.done = []
  state.beganAt = 0
  deploy(state, ctx)
}

function deploy({ attempt, complete, deployed }: StreamManager, ctx: Ctx): void {
  const missing = difference(ctx.options.tasks, deployed)
  ctx.broadcast({ type: 'deploy', attempt, checkpoint: complete }, missing)
}

/** Retransmits `deploy` until every task has acknowledged it. */
function repeat(state: StreamManager, ctx: Ctx): void {
  deploy(state, ctx)
  ctx.after(ms(50), 'repeat')
}

/** Triggers the next checkpoint, or repeats the trigger for tasks that have not finished it. */
function checkpoint(state: StreamManager, ctx: Ctx): void {
  const { attempt, complete, deployed, done } = state
  const { tasks, checkpointEvery = ms(100) } = ctx.options
  ctx.after(checkpointEvery, 'checkpoint')
  if (deployed.length < tasks.length) return
  if (state.beganAt === 0) state.beganAt = ctx.steadyNow
  const missing = difference(tasks, done)
  ctx.broadcast({ type: 'trigger', attempt, checkpoint: complete + 1 }, missing)
}
