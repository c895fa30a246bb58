import * as is from '../../simulator/options/checks.ts'

/**
 * A deterministic state machine. Replicas stay identical by applying the same commands in the same
 * order (Schneider, "Implementing fault-tolerant services using the state machine approach", 1990).
 * States, commands and outputs are plain data.
 */
export interface StateMachine<State = unknown, Command = unknown, Output = unknown> {
  readonly name: string
  /** Returns the initial state. */
  initial(): State
  /** Applies a command by mutating `state`. The output must not alias any part of the state. */
  apply(state: State, command: Command): Output
  /** Evaluates a read-only command, so that reads can bypass the log. */
  read(state: State, command: Command): Output
}

/** Validates a `machine` option. `read` may be missing from a machine that serves no queries. */
export const checkStateMachine = is.satisfying<StateMachine>(
  'a state machine with initial() and apply(), such as keyValueStore',
  ({ initial, apply }) => typeof initial === 'function' && typeof apply === 'function',
)
