import type { RegisterInput } from '../checkers/models/register.ts'
import type { Micros } from '../kernel/time.ts'
import type { Context, NodeId } from '../node/context.ts'
import type { NodeParts } from '../node/definition-fields.ts'
import * as is from '../options/checks.ts'
import type { ClientProgress } from './client-progress.ts'
import { registerWorkload } from './mixes.ts'
import { type PaceOptions, paceShape, pauseDrawer } from './pace.ts'
import type { Workload } from './workload.ts'
import { checkWorkload } from './workload.ts'

/** What a client of registers asks for, and how fast. */
export interface RegisterClientOptions extends PaceOptions {
  /** Reads and writes of registers; `registerWorkload()` unless told. */
  readonly workload?: Workload<RegisterInput>
  /** How many operations; 10 unless told. */
  readonly operations?: number
}

export const registerClientShape: is.Shape<RegisterClientOptions> = {
  ...paceShape,
  workload: checkWorkload,
  operations: is.integer(undefined, 0),
}

/** A client of registers, as properties see it. */
export interface RegisterClient extends ClientProgress {
  current: { readonly operation: number; readonly input: RegisterInput } | null
}

interface Planned {
  readonly after: Micros
  readonly input: RegisterInput
}

type Ctx<Options> = Context<never, Options, 'next'>

/**
 * What clients have in common that read and write the files of some system, one after the other, through a part that speaks
 * with it: `ask` has the part do the current operation, whose answer ends in `endOperation`.
 */
export function registerClient<Options extends RegisterClientOptions>(
  serversOf: (options: Options) => readonly NodeId[],
  ask: (state: RegisterClient, input: RegisterInput, ctx: Ctx<Options>) => void,
) {
  return {
    client: true,
    initial: (options) => ({
      favourite: serversOf(options)[0] ?? '',
      over: 0,
      planned: options.operations ?? 10,
      current: null,
    }),
    operations(options, random, { self }) {
      const { workload = registerWorkload(), operations = 10 } = options
      const pause = pauseDrawer(options)
      return Array.from({ length: operations }, (_, index): Planned => {
        const after = pause(random)
        return { after, input: workload.next(random, self, index + 1) }
      })
    },
    boot(state, ctx) {
      state.planned = ctx.operations.length
      begin(state, ctx)
    },
    timeout: {
      next(state, ctx) {
        const { input } = ctx.operations[state.over] as Planned
        state.current = { operation: ctx.invoke(input), input }
        ask(state, input, ctx)
      },
    },
    steady: ['next'],
  } satisfies Partial<NodeParts<RegisterClient, never, Options, 'next', never>>
}

/** The current operation is over, however it ended. */
export function endOperation<Options>(state: RegisterClient, ctx: Ctx<Options>): void {
  state.current = null
  state.over++
  begin(state, ctx)
}

function begin<Options>(state: RegisterClient, ctx: Ctx<Options>): void {
  const planned = ctx.operations[state.over] as Planned | undefined
  if (planned !== undefined) ctx.after(planned.after, 'next')
}
