// Executes a script: a user's generator that tests one real node (`subject`) by playing all the
// others, sending messages in their names and expecting or forbidding replies.

import { equal } from '../../data/equal.ts'
import { findUnsupported } from '../../data/validate.ts'
import type { Fault } from '../../faults/fault.ts'
import { UsageError } from '../../kernel/errors.ts'
import { formatTime, type Micros, seconds } from '../../kernel/time.ts'
import { checkMessage } from '../../node/argument-checks.ts'
import type { AnyMessage, NodeId } from '../../node/context.ts'
import type { Output, Send, SendWithOrigin } from '../../node/effects.ts'
import * as is from '../../options/checks.ts'
import { describeSend } from '../../properties/trace-property.ts'
import { formatMessage } from '../../trace/message-text.ts'
import { evaluateFilter } from '../filter.ts'
import type {
  ExpectOptions,
  MessagePattern,
  PatternOptions,
  ScriptContext,
  ScriptResult,
  ScriptSource,
  ScriptWait,
} from './script.ts'

/** An event that a script reacts to. With neither `send` nor `output`, only time has passed. */
export interface ScriptInput {
  readonly at: Micros
  readonly send?: Send
  readonly output?: Output
}

/** An effect that a script requests. `call` is the negated id of the request replied to, or 0. */
export type ScriptAction =
  | { readonly type: 'send'; readonly from: NodeId; readonly message: AnyMessage; call: number }
  | { readonly type: 'inject'; readonly fault: Fault }
  | { readonly type: 'wake'; readonly at: Micros }
  | ScriptResult

/** Thrown through the script's generator to end it. */
class ScriptFailure extends Error {}

/** How many unmatched messages a failed `expect` quotes. */
const quotedCountMax = 3

const checkPattern = is.satisfying<MessagePattern>(
  "a message pattern, such as { type: 'vote' } (without matchers such as expect.any), or a predicate",
  (pattern) =>
    typeof pattern === 'function' ||
    (typeof pattern?.type === 'string' &&
      !findUnsupported(pattern, (part) => (Object(part).asymmetricMatch ? '' : null))),
)

/**
 * One execution of a script, as a function from inputs to actions. It touches nothing else, so a
 * copy of a run can recreate it by repeating the inputs.
 */
export class ScriptSession {
  private readonly subject: NodeId
  private readonly scripted: readonly NodeId[]
  private readonly generator: ScriptWait<void>
  private readonly outputs: Output[] = []
  /** The active `forbid` patterns. `rule` is the suffix for the failure message. */
  private readonly prohibitions = new Set<{ matches(send: Send): boolean; rule: string }>()
  /** Messages from the node under test that no `expect` or `receive` has taken yet. */
  private mailbox: Send[] = []
  private actions: ScriptAction[] = []
  private now: Micros = 0
  /** The latest wake-up time that was requested, in µs; −1 for none. */
  private wakeAt: Micros = -1
  /** The number of waits that were created but not started, which means a missing `yield*`. */
  private unstartedWaits = 0

  /** @param scripted The nodes that the script plays. */
  constructor({ script, subject }: ScriptSource, scripted: readonly NodeId[]) {
    this.subject = subject
    this.scripted = scripted
    this.generator = script(this.createContext())
    is.ensure(
      typeof this.generator?.next === 'function' && Symbol.iterator in this.generator,
      'Expected script of scriptedScenario() to be a generator function: *script(ctx) { … }.',
    )
  }

  /** Advances the script. After a `passed` or `failed` action, it must not be called again. */
  handle({ at, send, output }: ScriptInput): ScriptAction[] {
    this.now = at
    this.actions = []
    try {
      if (output !== undefined) this.outputs.push(output)
      if (send !== undefined) this.accept(send)
      this.resume()
    } catch (error) {
      if (error instanceof UsageError) throw error
      // Any other error is a failure, since a malformed message from the node can cause it.
      const reason = error instanceof ScriptFailure ? error.message : `the script threw ${error}`
      this.actions.push({ type: 'failed', reason })
    }
    return this.actions
  }

  private accept(send: Send): void {
    for (const { matches, rule } of this.prohibitions)
      if (matches(send)) throw new ScriptFailure(`${describeSend(send)}, which is forbidden${rule}`)
    this.mailbox.push(send)
  }

  private resume(): void {
    const { done, value: deadline } = this.generator.next()
    is.ensure(
      this.unstartedWaits === 0 && (done === true || typeof deadline === 'number'),
      'Expected yield* before each expect, receive and sleep of a script, got one without.',
    )
    if (done) this.actions.push({ type: 'passed' })
    else if (deadline !== this.wakeAt) {
      this.wakeAt = deadline
      this.actions.push({ type: 'wake', at: deadline })
    }
  }

  private createContext(): ScriptContext {
    const getNow = () => this.now
    const send = (from: NodeId, message: AnyMessage, call: number) => {
      is.node(this.scripted)(from, "the sender of a script's message")
      checkMessage(message)
      this.actions.push({ type: 'send', from, message, call })
    }
    return {
      get now() {
        return getNow()
      },
      outputs: this.outputs,
      send: (from, message) => send(from, message, 0),
      reply: ({ to, call }, message) => send(to, message, 0 - call),
      expect: (pattern, options = {}) => this.track(this.expect(pattern, options)),
      receive: (pattern, options = {}) => this.track(this.receive(pattern, options)),
      sleep: (delay) => this.track(this.sleep(delay)),
      forbid: (pattern, options = {}) => {
        const matchesFields = this.createMatcher(pattern, options, {})
        // `to` belongs in the options. In a pattern it would forbid nothing, unless messages have it.
        const matches = (send: Send) =>
          matchesFields(send) ||
          (Object(pattern).to === send.to &&
            matchesFields({ ...send, message: { to: send.to, ...send.message } }))
        const prohibition = { matches, rule: formatRule(options) }
        this.prohibitions.add(prohibition)
        return () => this.prohibitions.delete(prohibition)
      },
      inject: (fault) => this.actions.push({ type: 'inject', fault }),
      clear: () => {
        this.mailbox = []
      },
      check(condition, message) {
        is.ensure(
          typeof condition !== 'function' &&
            !['boolean', 'number'].includes(typeof message) &&
            // `ok || 'a message'`, which is always truthy.
            !(message === undefined && typeof condition === 'string' && / /.test(condition)),
          "Expected a script's check to be given true or false, then a message, as in ctx.check(term === 1, 'the term is 1').",
        )
        if (!condition) throw new ScriptFailure(message)
      },
    }
  }

  /** Counts a wait as unstarted until the script runs it with `yield*`. */
  private track<Result>(wait: ScriptWait<Result>): ScriptWait<Result> {
    this.unstartedWaits++
    return this.start(wait)
  }

  private *start<Result>(wait: ScriptWait<Result>): ScriptWait<Result> {
    this.unstartedWaits--
    return yield* wait
  }

  private *sleep(delay: Micros): ScriptWait<void> {
    const deadline = this.now + is.time({ min: 0 })(delay, "the delay of a script's sleep")
    while (this.now < deadline) yield deadline
  }

  private *receive(pattern: MessagePattern, options: ExpectOptions): ScriptWait<Send | null> {
    const matches = this.createMatcher(pattern, options, { within: is.time({ min: 0 }) })
    const deadline = this.now + (options.within ?? seconds(1))
    for (;;) {
      const index = this.mailbox.findIndex(matches)
      if (index >= 0) return guardSend(this.mailbox.splice(index, 1)[0]!)
      if (this.now >= deadline) return null
      yield deadline
    }
  }

  private *expect(pattern: MessagePattern, options: ExpectOptions): ScriptWait<Send> {
    const startedAt = this.now
    const send = yield* this.receive(pattern, options)
    if (send !== null) return send
    const wanted = typeof pattern === 'function' ? 'a matching message' : formatMessage(pattern)
    const recipient = options.to === undefined ? '' : ` to ${options.to}`
    const others = this.mailbox.filter(({ at }) => at >= startedAt).slice(0, quotedCountMax)
    const instead = others.length === 0 ? 'It sent nothing' : others.map(describeSend).join('; ')
    throw new ScriptFailure(
      `${this.subject} did not send ${wanted}${recipient} within ${formatTime(this.now - startedAt)}${formatRule(options)}. ${instead}`,
    )
  }

  /** @param otherOptions Checks for the options that are valid besides `to` and `because`. */
  private createMatcher(
    pattern: MessagePattern,
    options: PatternOptions,
    otherOptions: Readonly<Record<string, is.Check<unknown>>>,
  ): (send: Send) => boolean {
    checkPattern(pattern, "the pattern of a script's expect, receive or forbid")
    const shape = { to: is.node(this.scripted), because: is.string(), ...otherOptions }
    const { to } = is.options<PatternOptions>(shape)(options, "the options of a script's pattern")
    return (send) =>
      (to === undefined || send.to === to) &&
      (typeof pattern === 'function'
        ? evaluateFilter("a script's pattern", () => applyPattern(pattern, send))
        : Object.keys(pattern).every((field) => equal(send.message[field], pattern[field])))
  }
}

/** @throws UsageError if the pattern takes the send for its message, and so would never match. */
function applyPattern<Result>(pattern: (send: Send) => Result, send: Send): Result {
  const readFields = new Set<PropertyKey>()
  const watched = new Proxy(send, {
    get(target, field) {
      readFields.add(field)
      return Reflect.get(target, field)
    },
  })
  const result = pattern(watched)
  is.ensure(
    !readFields.has('type') || readFields.has('message'),
    "Expected a script's pattern to read send.message.type, got send.type; write ({ message }) => ….",
  )
  return result
}

/** Formats `because`, the protocol rule that the user cites, as a suffix for a failure message. */
function formatRule({ because }: PatternOptions): string {
  return because === undefined ? '' : `: ${because}`
}

/** Copies a send, and refuses `reply.granted` for `reply.message.granted`, which would be undefined. */
function guardSend(send: Send): Send {
  // The original has internal fields, which cannot be cloned, and computes `bytes` on demand.
  const { from, to, at, incarnation, message, call, part } = send as SendWithOrigin
  const copy = {
    from,
    to,
    at,
    incarnation,
    message,
    call,
    part,
    get bytes() {
      return send.bytes
    },
  }
  for (const field of Object.keys(message))
    if (!(field in copy))
      Object.defineProperty(copy, field, {
        get() {
          throw new UsageError(
            `Expected a script to read message.${field} of a send, got ${field}.`,
          )
        },
      })
  return copy
}
