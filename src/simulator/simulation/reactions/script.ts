// The types of scripts. A script is a generator that tests one real node by playing all the others:
// it sends messages in their names, and expects or forbids messages in return.

import type { Fault } from '../../faults/fault.ts'
import type { Micros } from '../../kernel/time.ts'
import type { AnyMessage, NodeId } from '../../node/context.ts'
import type { AnyRecord, Output, Send } from '../../node/effects.ts'

/**
 * Selects messages of the node under test: by fields that must be equal, such as
 * `{ type: 'vote', granted: true }`, or by a predicate.
 */
export type MessagePattern = AnyRecord | ((send: Send) => boolean)

/** Narrows and labels a {@link MessagePattern}. */
export interface PatternOptions {
  /**
   * The recipient.
   * @defaultValue any scripted node
   */
  readonly to?: NodeId
  /** The rule behind the check, which a failure quotes. */
  readonly because?: string
}

/** The options of `expect` and `receive`. */
export interface ExpectOptions extends PatternOptions {
  /**
   * How long to wait, in µs.
   * @defaultValue 1 s
   */
  readonly within?: Micros
}

/** A blocking step of a script. Run it with `yield*`. */
export type ScriptWait<Result> = Generator<Micros, Result, void>

/**
 * The API of a script. Messages from the node under test collect in a mailbox as they are sent;
 * `expect` and `receive` take the oldest match and leave the rest.
 */
export interface ScriptContext<Value extends AnyMessage = AnyRecord> {
  /** Simulation time in µs. */
  readonly now: Micros
  /** The outputs of the node under test so far. */
  readonly outputs: readonly Output<Value>[]
  /** Sends a message from a scripted node to the node under test. */
  send<Message extends AnyMessage>(from: NodeId, message: Message): void
  /** Answers a message in the name of its recipient. */
  reply<Message extends AnyMessage>(request: Send, message: Message): void
  /** Waits for a matching message. The script fails if none is sent in time. */
  expect(pattern: MessagePattern, options?: ExpectOptions): ScriptWait<Send>
  /** Waits for a matching message that the protocol may omit; `null` if none is sent in time. */
  receive(pattern: MessagePattern, options?: ExpectOptions): ScriptWait<Send | null>
  /**
   * Makes the script fail if a matching message is sent from now on, until the returned function is
   * called or the script ends. Follow it with `sleep` to give the node time.
   */
  forbid(pattern: MessagePattern, options?: PatternOptions): () => void
  /** Waits for `delay` µs. */
  sleep(delay: Micros): ScriptWait<void>
  /** Injects a fault now, such as `crash('n1', { lasts: ms(10) })`. */
  inject(fault: Fault): void
  /** Empties the mailbox, so that `expect` cannot take the reply to an earlier request. */
  clear(): void
  /** Makes the script fail with `message` unless `condition` is true. */
  check(condition: boolean, message: string): void
}

/** Plays all scripted nodes. It must be deterministic, and keep no state between runs. */
export type Script<Value extends AnyMessage = AnyRecord> = (
  ctx: ScriptContext<Value>,
) => ScriptWait<void>

/** The entry of a scenario's `faults` that runs its script. */
export interface ScriptSource {
  readonly script: Script
  /** The node under test. */
  readonly subject: NodeId
}

/** The output with which a script reports its result. */
export type ScriptResult =
  { readonly type: 'passed' } | { readonly type: 'failed'; readonly reason: string }

/** The source label (`part`) of that output, which otherwise names a nested protocol. */
export const scriptPart = '(script)'

/** The name of the property that reports a script's result. */
export const scriptPropertyName = 'follows the script'
