import type { Micros } from '../../../kernel/time.ts'
import { configured } from '../../../node/configured.ts'
import type { Context, NodeId } from '../../../node/context.ts'
import { defineNode } from '../../../node/define-node.ts'
import * as is from '../../../options/checks.ts'
import { type Determinants, together } from './determinants.ts'
import type { Line, Messages, RecoveryMessage } from './messages.ts'
import { type Reach, recoveryLine } from './recovery-line.ts'
import { repeatAfter } from './state.ts'

/** How the coordinator of a recovery is set up. */
export interface RecoveryCoordinatorOptions {
  readonly processes: readonly NodeId[]
  /** The interval of checkpoint requests and garbage collection, in µs. Off by default. */
  readonly checkpointEvery?: Micros
}

/** Who finds out, when a process has crashed, where each of them goes on. */
export interface RecoveryCoordinator {
  hasStarted: boolean
  /** How many recoveries there have been, and where the latest led to. */
  epoch: number
  line: Line | null
  checkpoint: number
  /** What they have answered: in a recovery, `null` while there is none, and as checkpoints were asked for. */
  halted: Record<NodeId, Messages['halted']> | null
  checkpointed: Record<NodeId, readonly Reach[] | null>
  /** Who has not said that it goes on. */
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
  boot(state, ctx) {
    // A recovery may have been under way.
    if (state.hasStarted) recover(state, ctx)
    state.hasStarted = true
    checkpointLater(ctx)
  },
  timeout: {
    repeat(state, ctx) {
      const { halted, line, returning } = state
      if (halted !== null) halt(state, ctx)
      else if (returning.length > 0) ctx.broadcast({ type: 'rollback', line: line! }, returning)
      else return
      ctx.after(repeatAfter, 'repeat')
    },
    checkpoint(state, ctx) {
      const { epoch, halted, returning } = state
      const { processes } = ctx.options
      if (halted === null && returning.length === 0) {
        // Only when all have taken one, there is a next: nobody gets ahead by more.
        if (processes.every((id) => state.checkpointed[id] !== undefined)) {
          state.checkpoint++
          state.checkpointed = {}
        }
        const { checkpoint, checkpointed } = state
        const missing = processes.filter((id) => checkpointed[id] === undefined)
        ctx.broadcast({ type: 'checkpointRequest', epoch, checkpoint }, missing)
      }
      checkpointLater(ctx)
    },
  },
  on: {
    restarted(state, { epoch }, ctx) {
      // Of an earlier one: it has not heard yet of the recovery that began because of it.
      if (epoch === state.epoch) recover(state, ctx)
    },
    halted(state, message, ctx) {
      const { halted, epoch } = state
      if (halted === null || message.epoch !== epoch) return
      halted[ctx.from] = message
      const { processes } = ctx.options
      if (processes.some((id) => halted[id] === undefined)) return
      const events = lineOf(processes, (id) => halted[id]!.reaches)
      const determinants = processes.reduce<Determinants>(
        (all, id) => together(all, halted[id]!.determinants),
        {},
      )
      state.line = { epoch, events, determinants }
      state.halted = null
      state.returning = [...processes]
      ctx.broadcast({ type: 'rollback', line: state.line }, processes)
    },
    goesOn(state, { epoch }, ctx) {
      if (epoch !== state.epoch || state.halted !== null) return
      state.returning = state.returning.filter((id) => id !== ctx.from)
    },
    checkpointDone(state, { epoch, checkpoint, reaches }, ctx) {
      if (epoch !== state.epoch || state.halted !== null || checkpoint !== state.checkpoint) return
      // An answer that comes twice may be from after the others have forgotten what theirs count on.
      if (state.checkpointed[ctx.from] !== undefined) return
      state.checkpointed[ctx.from] = reaches
      const { processes } = ctx.options
      if (processes.some((id) => state.checkpointed[id] === undefined)) return
      const events = lineOf(processes, (id) => state.checkpointed[id]!)
      ctx.broadcast({ type: 'forget', epoch, events }, processes)
    },
  },
})

const checkOptions = is.options<RecoveryCoordinatorOptions>(
  { processes: is.names(), checkpointEvery: is.time() },
  ['processes'],
)

/**
 * Coordinates checkpoints, and rolls the processes back after a crash. It may crash itself.
 * @throws UsageError for invalid options.
 */
export const recoveryCoordinator = configured(coordinator, (options: RecoveryCoordinatorOptions) =>
  checkOptions(options, 'recoveryCoordinator()'),
)

function checkpointLater(ctx: Ctx): void {
  const { checkpointEvery } = ctx.options
  if (checkpointEvery !== undefined) ctx.after(checkpointEvery, 'checkpoint')
}

function lineOf(
  processes: readonly NodeId[],
  reachesOf: (id: NodeId) => readonly Reach[] | null,
): Record<NodeId, number> {
  const known = processes.flatMap((id) => {
    const reaches = reachesOf(id)
    return reaches === null ? [] : [[id, reaches] as const]
  })
  return recoveryLine(Object.fromEntries(known))
}

function recover(state: RecoveryCoordinator, ctx: Ctx): void {
  state.epoch++
  state.halted = {}
  state.returning = []
  state.checkpointed = {}
  ctx.note('a recovery begins')
  halt(state, ctx)
  ctx.after(repeatAfter, 'repeat')
}

function halt({ epoch, line, halted }: RecoveryCoordinator, ctx: Ctx): void {
  const missing = ctx.options.processes.filter((id) => halted![id] === undefined)
  ctx.broadcast({ type: 'halt', epoch, line }, missing)
}
