import type { Random } from '../../../simulator/kernel/random.ts'
import type { NodeId } from '../../../simulator/node/context.ts'
import * as is from '../../../simulator/options/checks.ts'

/**
 * A generator of client operations on one data type, independent of the system that serves them.
 */
export interface Workload<Input = unknown> {
  readonly name: string
  /**
   * Generates a client's next operation. `number` counts that client's operations from 1, so that
   * values can be unique.
   */
  next(random: Random, client: NodeId, number: number): Input
  /** Whether the operation is read-only, so that it may bypass a replicated log. */
  isRead(input: Input): boolean
  /**
   * Whether the output means that the operation was refused and had no effect. By default none is.
   */
  isRefused?(input: Input, output: unknown): boolean
}

/** The type of the operations that a workload generates. */
export type WorkloadInput<W extends Pick<Workload, 'next'>> = ReturnType<W['next']>

/** The check for a `workload` option. */
export const checkWorkload = is.satisfying<Workload>(
  'a workload, such as registerWorkload()',
  ({ next }) => typeof next === 'function',
)
