import { without } from '../../../../protocols/problems/node-lists.ts'
import type { Micros } from '../../../../simulator/kernel/time.ts'
import type { Context, NodeId } from '../../../../simulator/node/context.ts'
import { defineNode } from '../../../../simulator/node/define-node.ts'
import { withOptionChecks } from '../../../../simulator/node/parsed-options.ts'
import * as is from '../../../../simulator/options/checks.ts'
import { type Determinants, mergeDeterminants } from './determinants.ts'
import { type Reach, recoveryLine } from './recovery-line.ts'
import { type Messages, type RecoveryLine, type RecoveryMessage, retryInterval } from './state.ts'

/** Options for `recoveryCoordinator`. */
export interface RecoveryCoordinatorOptions {
  readonly processes: readonly NodeId[]
  /** The interval of checkpoint requests and garbage collection, in µs. Off by default. */
  readonly checkpointEvery?: Micros
}

/**
 * The state of the coordinator, which after a crash computes the recovery line: the consistent
 * global state that all processes roll back to.
 */
export interface RecoveryCoordinator {
  /**
   * Whether the coordinator has booted before, which distinguishes a restart from the first start.
   */
  hasStarted: boolean
  /** The number of recoveries so far. `line` is the result of the latest. */
  epoch: number
  line: RecoveryLine | null
  /** The number of the current checkpoint round. */
  checkpoint: number
  /**
   * The responses to `halt`, which stops each process and asks for its rollback points; `null`
   * outside a recovery.
   */
  halted: Record<NodeId, Messages['halted']> | null
  /**
   * The rollback points (`reaches` in messages) that each process reported for the current
   * checkpoint round.
   */
  checkpointed: Record<NodeId, readonly Reach[] | null>
  /** The processes that have not yet acknowledged the rollback. */
  returning: NodeId[]
}

type Ctx = Context<RecoveryMessage, RecoveryCoordinatorOptions, 'repeat' | 'checkpoint'>

const coordinator = defineNode<
  RecoveryCoordinator,
  RecoveryMessage,
  RecoveryCoordinatorOptions,
  'repeat' | 'checkpoint'
>('recovery-coordinator', {
  initial() {
    return {
      hasStarted: false,
      epoch: 0,
      line: null,
      checkpoint: 1,
      halted: null,
      checkpointed: {},
      returning: [],
    }
  },
  persistent: ['hasStarted', 'epoch', 'line', 'checkpoint'],
  steady: ['repeat', 'checkpoint'],
  boot(state, ctx) {
    // The crash may have interrupted a recovery.
    if (state.hasStarted) startRecovery(state, ctx)
    state.hasStarted = true
    scheduleCheckpoint(ctx)
  },
  timeout: {
    /** Retransmits `halt` or `rollback` to the processes that have not responded. */
    repeat(state, ctx) {
      const { halted, line, returning } = state
      if (halted !== null) broadcastHalt(state, ctx)
      else if (returning.length > 0) ctx.broadcast({ type: 'rollback', line: line! }, returning)
      else return
      ctx.after(retryInterval, 'repeat')
    },
    checkpoint(state, ctx) {
      const { epoch, halted, returning } = state
      const { processes } = ctx.options
      if (halted === null && returning.length === 0) {
        // Advance only when every process has taken the current checkpoint, so that none is more
        // than one ahead.
        if (processes.every((id) => state.checkpointed[id] !== undefined)) {
          state.checkpoint++
          state.checkpointed = {}
        }
        const { checkpoint, checkpointed } = state
        const missing = processes.filter((id) => checkpointed[id] === undefined)
        ctx.broadcast({ type: 'checkpointRequest', epoch, checkpoint }, missing)
      }
      scheduleCheckpoint(ctx)
    },
  },
  on: {
    restarted(state, { epoch }, ctx) {
      // A stale epoch means that the sender has not yet heard of the recovery that it triggered.
      if (epoch === state.epoch) startRecovery(state, ctx)
    },
    halted(state, message, ctx) {
      const { halted, epoch } = state
      if (halted === null || message.epoch !== epoch) return
      halted[ctx.from] = message
      const { processes } = ctx.options
      if (processes.some((id) => halted[id] === undefined)) return
      const events = computeLine(processes, (id) => halted[id]!.reaches)
      // For causal logging: the information needed to replay each nondeterministic event.
      const determinants = processes.reduce<Determinants>(
        (all, id) => mergeDeterminants(all, halted[id]!.determinants),
        {},
      )
      state.line = { epoch, events, determinants }
      state.halted = null
      state.returning = [...processes]
      ctx.broadcast({ type: 'rollback', line: state.line }, processes)
    },
    /** A process has rolled back and resumed. */
    goesOn(state, { epoch }, ctx) {
      if (epoch !== state.epoch || state.halted !== null) return
      state.returning = without(state.returning, ctx.from)
    },
    checkpointDone(state, { epoch, checkpoint, reaches }, ctx) {
      if (epoch !== state.epoch || state.halted !== null || checkpoint !== state.checkpoint) return
      // Ignore duplicates: a later response may omit checkpoints that the earlier responses of
      // other processes depend on.
      if (state.checkpointed[ctx.from] !== undefined) return
      state.checkpointed[ctx.from] = reaches
      const { processes } = ctx.options
      if (processes.some((id) => state.checkpointed[id] === undefined)) return
      const events = computeLine(processes, (id) => state.checkpointed[id]!)
      // No rollback will go past this line, so the processes may discard older checkpoints.
      ctx.broadcast({ type: 'forget', epoch, events }, processes)
    },
  },
})

/**
 * Coordinates checkpoints, and rolls the processes back after a crash. It may crash itself.
 * @throws UsageError for invalid options.
 */
export const recoveryCoordinator = withOptionChecks(
  coordinator,
  'recoveryCoordinator()',
  { processes: is.names(), checkpointEvery: is.time() },
  ['processes'],
)

function scheduleCheckpoint(ctx: Ctx): void {
  const { checkpointEvery } = ctx.options
  if (checkpointEvery !== undefined) ctx.after(checkpointEvery, 'checkpoint')
}

function computeLine(
  processes: readonly NodeId[],
  getRollbackPoints: (id: NodeId) => readonly Reach[] | null,
): Record<NodeId, number> {
  const entries = processes.flatMap((id) => {
    const points = getRollbackPoints(id)
    return points === null ? [] : [[id, points] as const]
  })
  return recoveryLine(Object.fromEntries(entries))
}

function startRecovery(state: RecoveryCoordinator, ctx: Ctx): void {
  state.epoch++
  state.halted = {}
  state.returning = []
  state.checkpointed = {}
  ctx.note('a recovery begins')
  broadcastHalt(state, ctx)
  ctx.after(retryInterval, 'repeat')
}

function broadcastHalt({ epoch, line, halted }: RecoveryCoordinator, ctx: Ctx): void {
  const missing = ctx.options.processes.filter((id) => halted![id] === undefined)
  ctx.broadcast({ type: 'halt', epoch, line }, missing)
}
