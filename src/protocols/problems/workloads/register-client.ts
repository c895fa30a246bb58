import type { RegisterInput } from '../../../simulator/checkers/models/register.ts'
import type { Random } from '../../../simulator/kernel/random.ts'
import type { Context, NodeId } from '../../../simulator/node/context.ts'
import type { WorkloadContext } from '../../../simulator/node/definition.ts'
import type { NodeParts } from '../../../simulator/node/definition-fields.ts'
import type { ClientProgress } from './client-progress.ts'
import { registerWorkload } from './mixes.ts'
import { type PaceOptions, type PlannedOperation, planOperations, readThinkTime } from './pace.ts'
import type { Workload } from './workload.ts'

/** Options for a client of read/write registers. */
export interface RegisterClientOptions extends PaceOptions {
  /**
   * The operation generator.
   * @defaultValue `registerWorkload()`
   */
  readonly workload?: Workload<RegisterInput>
  /**
   * The number of operations.
   * @defaultValue 10
   */
  readonly operations?: number
}

/** The state of a register client. */
export interface RegisterClient extends ClientProgress {
  /** The operation in progress, with its id in the history. */
  current: { readonly operation: number; readonly input: RegisterInput } | null
}

type Ctx<Options> = Context<never, Options, 'next'>

/**
 * Returns the node definition shared by clients that run register operations one at a time through
 * a system's client library, which is embedded in the node. `startOperation` issues the current
 * operation, and its response handler must call `endOperation`.
 */
export function registerClient<Options extends RegisterClientOptions>(
  getServers: (options: Options) => readonly NodeId[],
  startOperation: (state: RegisterClient, input: RegisterInput, ctx: Ctx<Options>) => void,
): {
  client: true
  initial: (options: Options) => { favourite: string; over: number; planned: number; current: null }
  operations: (
    options: Options,
    random: Random,
    context: WorkloadContext,
  ) => PlannedOperation<RegisterInput>[]
  boot(state: RegisterClient, ctx: Context<never, Options, 'next', never>): void
  timeout: { next(state: RegisterClient, ctx: Context<never, Options, 'next', never>): void }
  steady: 'next'[]
} {
  return {
    client: true,
    initial: (options) => ({
      // The server currently used.
      favourite: getServers(options)[0] ?? '',
      // The number of finished operations.
      over: 0,
      planned: options.operations ?? 10,
      current: null,
    }),
    // Generates the workload up front; handlers read it as `ctx.operations`.
    operations: (options, random, { self }) =>
      planOperations(options, options.workload ?? registerWorkload(), random, self),
    boot(state, ctx) {
      state.planned = ctx.operations.length
      scheduleNextOperation(state, ctx)
    },
    timeout: {
      next(state, ctx) {
        const { input } = ctx.operations[state.over] as PlannedOperation<RegisterInput>
        state.current = { operation: ctx.invoke(input), input }
        startOperation(state, input, ctx)
      },
    },
    // This timer follows the monotonic clock.
    steady: ['next'],
  } satisfies Partial<NodeParts<RegisterClient, never, Options, 'next', never>>
}

/** Finishes the current operation, whatever its outcome, and schedules the next. */
export function endOperation<Options>(state: RegisterClient, ctx: Ctx<Options>): void {
  state.current = null
  state.over++
  scheduleNextOperation(state, ctx)
}

export function scheduleNextOperation<Options>(
  state: ClientProgress,
  ctx: Pick<Ctx<Options>, 'self' | 'operations' | 'after'>,
): void {
  const planned = ctx.operations[state.over] as PlannedOperation<unknown> | undefined
  if (planned !== undefined) ctx.after(readThinkTime(planned, ctx.self), 'next')
}
