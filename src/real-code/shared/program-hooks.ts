// What an inline test supplies to programs. It imports none of their code.

import type { NodeSpec } from '../../simulator/node/definition.ts'
import type { CreateFakeCaller } from './fakes/boundary.ts'

/** Decides when a program's files are compiled. */
export type ScheduleCompilation = (compile: () => void) => void

export interface ProgramHooks {
  /** Handles a call of `program()`. Returns `null` unless an inline node has made it. */
  define(
    file: string | URL,
    options: { readonly modules?: object },
    create: (schedule: ScheduleCompilation, createCaller?: CreateFakeCaller) => NodeSpec,
  ): NodeSpec | null
  /** Called where code needs its process. @throws UsageError if an inline node is running it. */
  refuseInlineCaller(): void
}

/** `null` outside an inline test. */
export let programHooks: ProgramHooks | null = null

export function setProgramHooks(hooks: ProgramHooks | null): void {
  programHooks = hooks
}
