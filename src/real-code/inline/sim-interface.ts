// The API of a `simulated()` test. A node is either ordinary async code or a "handler node": a
// state machine made with `defineNode`.

import type { Fault } from '../../simulator/faults/fault.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { NodeSpec } from '../../simulator/node/definition.ts'
import type { Parameters } from '../../simulator/simulation/scenario/scenario.ts'

/**
 * A node's connection to the simulated network and disk. Only the node's own code may use it. The
 * functions need no `this`, so they can be passed around.
 */
export interface SimNode {
  readonly name: string
  /**
   * Sends a copy of a message, which the network may delay, lose or duplicate.
   * @throws UsageError for an unknown node, or a message that contains a function.
   */
  readonly send: (to: string, message: unknown) => void
  /**
   * Sends a request, and resolves with what the recipient's `onMessage` handler returns, or with
   * the reply of a handler node. Rejects with an error named `TimeoutError` if none arrives.
   * @param timeout In µs; 1 s by default. `Infinity` waits for ever.
   */
  readonly call: <Reply = unknown>(to: string, message: unknown, timeout?: Micros) => Promise<Reply>
  /**
   * Sets the handler of incoming messages, replacing any earlier one. Until then messages are
   * dropped. An error that the handler throws fails the test.
   */
  readonly onMessage: <Message = unknown>(
    handler: (message: Message, from: string) => unknown,
  ) => void
  /** Stores a copy of a value that survives a crash, but not a `wipe` (the loss of the disk). */
  readonly save: (key: string, value: unknown) => void
  /** Returns a copy of a saved value; `undefined` if there is none. */
  readonly load: <Value = unknown>(key: string) => Value | undefined
  /**
   * Runs an operation and records it in the history that properties such as `linearizable` check.
   * If it rejects, the history leaves open whether it took effect.
   */
  readonly record: <Output>(input: unknown, operation: () => Promise<Output>) => Promise<Output>
}

/** The test's reference to a node. It stays valid when the node restarts. */
export interface NodeHandle<Value> {
  readonly name: string
  /**
   * The result of the node's function, or the state of a handler node; `undefined` while the node
   * is down or still starting. Use it to inspect the node, and `run` to make it act.
   */
  readonly value: Value | undefined
  /**
   * Runs `task` on the node, as soon as that is up, and returns its result. Rejects with an error
   * named `CrashError` if the node crashes before the task ends, and with one named
   * `UnfinishedError` if the test body returns first.
   * @throws UsageError for a handler node; send it a message instead.
   */
  readonly run: <Result>(task: (value: Value) => Result) => Promise<Awaited<Result>>
}

/** The argument of a test body. The body runs on a node of its own, named `test`. */
export interface Sim<Operation = unknown, Drawn = Parameters> extends SimNode {
  /** The values that this run drew from the option `swarm`. */
  readonly parameters: Drawn
  /**
   * This run's workload: what the option `operations` generated, less those that were removed to
   * shrink a failure. The timeline shows each one where the test first reads it.
   * @throws UsageError without that option.
   */
  readonly operations: readonly Operation[]
  /**
   * Declares a node. `start` is called when the node starts, and again after each crash. Instead of
   * a function, it may be a handler node such as `raft()`.
   * @throws UsageError after the body has first waited, or if the name is taken.
   */
  readonly node: {
    <Value>(name: string, start: (node: SimNode) => Value): NodeHandle<Awaited<Value>>
    <State>(name: string, spec: NodeSpec<State>): NodeHandle<State>
  }
  /**
   * Declares a node that holds an in-memory fake, and returns a client of the same type. Each method
   * that returns a promise becomes a request and a reply, which `races()` reorders and
   * `serviceFaults()` fails. Arguments and results are copied. The fake's state survives a crash.
   * @param options `error` creates the rejection of a call that a fault has failed. By default it
   *   is an error named `ConnectionError`, with the code `ECONNRESET`. `local` names async
   *   methods that make no request, such as a row's `checkPassword`. They get no faults.
   * @throws UsageError after the body has first waited, if the name is taken, or if the fake was
   *   created outside the body.
   * @example
   * const orders = new OrderService(sim.fake('db', new InMemoryDatabase()))
   */
  readonly fake: <Fake extends object>(
    name: string,
    fake: Fake,
    options?: { readonly error?: () => unknown; readonly local?: readonly string[] },
  ) => Fake
  /** Waits for a virtual duration in µs, such as `ms(100)`. */
  readonly sleep: (duration: Micros) => Promise<void>
  /**
   * Waits until a synchronous condition returns a truthy value, even `[]`, and resolves with it. The
   * condition is evaluated now and after every event. Rejects with an error named
   * `UnfinishedError` if the test body returns first.
   * @param timeout In µs. After it, rejects with an error named `TimeoutError`. No limit by default.
   */
  readonly until: <Value>(
    condition: () => Value,
    timeout?: Micros,
  ) => Promise<Exclude<Value, false | 0 | '' | null | undefined>>
  /**
   * Checks an invariant now and after every later event. The test fails if the synchronous function
   * `check` throws, as `expect` does, or returns `false`, a message, an error or a list of
   * problems. `true`, `undefined`, `null`, `0`, an empty list and a list of `true` pass. Any other
   * result, such as a `Set`, leaves the test undecided.
   */
  readonly always: (check: () => unknown) => void
  /**
   * Runs a synchronous check that is known to fail in some runs. If an assertion in it fails, the
   * run goes on to the later checks. A diagnostic reports a check that fails in no run.
   * @param check With `faults`, it may instead be a pattern for a failure that ends the run later,
   *   such as a hang or an uncaught error.
   * @param faults Accepts the failure only after one of these faults. The option `keepGoing` lists
   *   those that cause it.
   * @example
   * sim.knownFailure('a mail may be sent twice', () => expect(mails).toHaveLength(1))
   */
  readonly knownFailure: (
    name: string,
    check: (() => unknown) | RegExp,
    faults?: readonly {
      readonly call?: string
      readonly phase?: 'request' | 'reply'
      readonly node?: string
      readonly kinds?: readonly string[]
    }[],
  ) => void
  /**
   * Injects a fault, such as `crash('n1')` or `heal()`, and resolves once it has taken effect.
   * @throws UsageError if the fault is invalid, or comes after `healAt`, when all faults end.
   */
  readonly inject: (fault: Fault) => Promise<void>
  /**
   * Ends the faults for the rest of the run, and resolves 2 s after the nodes are back. Call it
   * before the final assertions. Background work first gets 2 s more under faults, and a fault of
   * `serviceFaults()` that is then in progress runs its course.
   */
  readonly endFaults: () => Promise<void>
}
