import type { Bytes } from '../kernel/bytes.ts'
import type { AnyMessage } from '../node/context.ts'
import type { AnyRecord, Delivery, Output, Send } from '../node/effects.ts'
import * as is from '../options/checks.ts'
import { refuseExtraArgument } from '../options/extra-arguments.ts'
import { formatMessage } from '../trace/message-text.ts'
import { guardMemory } from './arguments.ts'
import { MissingFieldWatcher } from './guards/missing-fields.ts'
import {
  type CheckResult,
  type Ending,
  type Property,
  type Rule,
  requireAnswer,
  toViolationMessage,
} from './property.ts'
import type { TraceMonitor } from './trace-monitor.ts'

/**
 * The callbacks of {@link traceProperty}. Each returns `true` if the property still holds, `false`
 * or a message if it is violated, and `null` if the event is irrelevant to it. `Memory` is the
 * state that they share.
 */
export interface TracePropertyOptions<
  Memory,
  Value extends AnyMessage = AnyRecord,
  Message extends AnyMessage = AnyRecord,
> {
  /** Creates the data that the property keeps during one run. */
  readonly memory: () => Memory
  /** Called for each record that any node reports with `ctx.output`, in order. */
  readonly onOutput?: (memory: Memory, output: Output<Value>) => CheckResult | null
  /** Called for each message that any node sends, once per recipient, in order. */
  readonly onSend?: (memory: Memory, send: Send<Message>) => CheckResult | null
  /** Called for each message, or copy of one, that reaches a node, before the node handles it. */
  readonly onDeliver?: (memory: Memory, delivery: Delivery<Message>) => CheckResult | null
  /** Called when the run ends, with the client history. */
  readonly atEnd?: (memory: Memory, ending: Ending) => CheckResult | null
  /**
   * Set it if `atEnd` requires that something has happened. Runs that were cut short then skip
   * `atEnd`, and minimizing a failure neither shortens the run nor removes servers.
   * @defaultValue false
   */
  readonly liveness?: boolean
}

const checkOptions = is.options<TracePropertyOptions<unknown>>(
  {
    memory: is.callback(),
    onOutput: is.callback(),
    onSend: is.callback(),
    onDeliver: is.callback(),
    atEnd: is.callback(),
    liveness: is.boolean(),
  },
  ['memory'],
)

/**
 * A black-box property: it reads the nodes' outputs, their messages and the client history, but no
 * state. `verify` checks it if its memory is plain data, unless it has `onSend`, `onDeliver` or
 * `liveness`, or reads a time or an incarnation. It calls `atEnd` in every state, since a run may
 * end anywhere.
 * @throws UsageError for invalid options.
 * @example
 * traceProperty('one leader per term', {
 *   memory: () => new Map<unknown, string>(),
 *   onOutput(leaders, { node, value }) {
 *     if (value.type !== 'leads') return null
 *     if (!leaders.has(value.term)) leaders.set(value.term, node)
 *     return leaders.get(value.term) === node || `two nodes lead term ${value.term}`
 *   },
 * })
 */
export function traceProperty<
  Memory,
  Value extends AnyMessage = AnyRecord,
  Message extends AnyMessage = AnyRecord,
>(name: string, options: TracePropertyOptions<Memory, Value, Message>): Property {
  refuseExtraArgument('traceProperty', 2, arguments)
  is.name()(name, 'the first argument of traceProperty(name, …)')
  const { onOutput, onSend, onDeliver, atEnd, liveness } = checkOptions(options, 'traceProperty()')
  is.ensure(
    (onOutput ?? onSend ?? onDeliver ?? atEnd) !== undefined,
    `Expected traceProperty('${name}', …) to have onOutput, onSend, onDeliver or atEnd, got none.`,
  )
  const outputs = new MissingFieldWatcher(name, 'value')
  const sends = new MissingFieldWatcher(name, 'message')
  const deliveries = new MissingFieldWatcher(name, 'message')
  const guardedMemory = guardMemory(name, options.memory)
  const createMemory = () => {
    outputs.reset()
    sends.reset()
    deliveries.reset()
    return guardedMemory()
  }
  const usage = { isExercised: false }
  const toMessage = (answer: CheckResult | null) => {
    if (answer === null) return null
    usage.isExercised = true
    return toViolationMessage(requireAnswer(answer, name))
  }
  const toOutputMessage = (answer: CheckResult | null, { node, value }: Output) => {
    const message = toMessage(answer)
    return message === '' ? `${node} output ${formatMessage(value)}` : message
  }
  const rule: Rule = {
    type: 'outputs',
    usage,
    memory: createMemory,
    ...(onOutput && {
      onOutput: (memory, output) =>
        toOutputMessage(outputs.call(onOutput, memory, output, output.value), output),
    }),
    ...(atEnd && { atEnd: (memory, ending) => toMessage(atEnd(memory, ending)) }),
  }
  return {
    name,
    type: liveness ? 'eventually' : 'always',
    // The node kinds whose state changes it observes: none.
    kinds: [],
    readsTrace: true,
    ...((onSend ?? onDeliver) === undefined && !liveness && { rule }),
    monitor(): TraceMonitor {
      const memory = createMemory()
      let checkCount = 0
      const count = (answer: CheckResult | null) => {
        if (answer !== null) checkCount++
        return answer
      }
      return {
        memory,
        ...(onOutput && {
          onOutput: (output) =>
            toOutputMessage(count(outputs.call(onOutput, memory, output, output.value)), output),
        }),
        ...(onSend && {
          onSend(send) {
            const message = toMessage(count(sends.call(onSend, memory, send, send.message)))
            return message === '' ? describeSend(send) : message
          },
        }),
        ...(onDeliver && {
          onDeliver(delivery) {
            const { from, to, message } = delivery
            const result = toMessage(count(deliveries.call(onDeliver, memory, delivery, message)))
            return result === '' ? `${to} received ${formatMessage(message)} from ${from}` : result
          },
        }),
        ended(ending) {
          return atEnd ? toMessage(count(atEnd(memory, ending))) : null
        },
        // The number of checks that could have failed.
        exercised: () => checkCount,
      }
    },
  }
}

/** Formats a sent message: `n1 sent vote {term: 2} to n2`. */
export function describeSend({ from, to, message }: Send): string {
  return `${from} sent ${formatMessage(message)} to ${to}`
}

/** The options of {@link messageLimit}. At least one of `count` and `bytes` is required. */
export interface MessageLimitOptions<Message extends AnyMessage = AnyRecord> {
  /** The most messages in a run. A broadcast counts once per recipient. */
  readonly count?: number
  /** The most bytes in a run. */
  readonly bytes?: Bytes
  /**
   * Selects the messages that count, for example by type, sender or time.
   * @defaultValue all messages
   */
  readonly where?: (send: Send<Message>) => boolean
}

const checkLimitOptions = is.options<MessageLimitOptions>({
  count: is.integer({ min: 0 }),
  bytes: is.number({ min: 0 }),
  where: is.callback(),
})

/**
 * Limits the number or the total size of the messages that nodes send. The model checker does not
 * support it.
 * @throws UsageError for invalid options.
 * @example
 * messageLimit('a cheap election', { count: 60, where: ({ at }) => at < seconds(1) })
 */
export function messageLimit<Message extends AnyMessage = AnyRecord>(
  name: string,
  options: MessageLimitOptions<Message>,
): Property {
  const { count, bytes, where } = checkLimitOptions(options, 'messageLimit()')
  is.ensure(
    (count ?? bytes) !== undefined,
    `Expected messageLimit('${name}', …) to have count or bytes, got neither.`,
  )
  return traceProperty(name, {
    memory: () => ({ count: 0, bytes: 0 }),
    onSend(total, send) {
      // A limit of 0 holds only if no message is selected.
      if (where && !where(send)) return (count ?? bytes) === 0 || null
      total.count++
      if (count !== undefined && total.count > count)
        return `more than ${count} messages; the last: ${describeSend(send)}`
      if (bytes === undefined) return true
      total.bytes += send.bytes
      return (
        total.bytes <= bytes ||
        `${total.bytes} bytes in ${total.count} messages, more than ${bytes}; the last: ${describeSend(send)}`
      )
    },
  })
}
