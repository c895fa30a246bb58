import type { Micros } from '../kernel/time.ts'
import type { AnyMessage, NodeKind } from '../node/context.ts'
import type { Delivery, Send } from '../node/effects.ts'
import {
  type CheckResult,
  filterByKind,
  type NodeView,
  type Property,
  toViolationMessage,
  type WatchedNodes,
} from './property.ts'
import type { TraceMonitor } from './trace-monitor.ts'

/**
 * The checks of one run. Each returns `null` for an event that is irrelevant to it. A message is
 * reported once the sender's writes are durable, before `onChange`, in the state after the send.
 */
interface SendChecks<Message extends AnyMessage> {
  /** Called when a node of the subject kind sends a message. */
  onSend?(send: Send<Message>, sender: NodeView): CheckResult | null
  /** Called, before `onSend`, for each message from or to a node of any of the property's kinds. */
  onMessage?(send: Send<Message>): CheckResult | null
  /** Called when a node of the subject kind is about to handle a message. */
  onDeliver?(delivery: Delivery<Message>): CheckResult | null
  /** Called when a node of the subject kind has run, crashed or started. */
  onChange?(node: NodeView, now: Micros): CheckResult | null
}

/**
 * Creates a safety property that relates sent messages to node states. It ignores the messages
 * among other kinds of node, which may use the same types with different fields. The model checker
 * does not support it.
 * @param kinds the subject of the property, then any other kinds whose messages it needs. A
 * scenario may omit those.
 */
export function createSendProperty<Message extends AnyMessage>(
  name: string,
  kinds: readonly [NodeKind<unknown>, ...NodeKind<unknown>[]],
  createChecks: (nodes: WatchedNodes) => SendChecks<Message>,
): Property {
  const kindNames = kinds.map(({ kind }) => kind)
  return {
    name,
    type: 'always',
    kinds: kindNames,
    ...(kinds.length > 1 && { optionalKinds: kindNames.slice(1) }),
    readsTrace: true,
    monitor(nodes): TraceMonitor {
      const { onSend, onMessage, onDeliver, onChange } = createChecks(nodes)
      const subjects = new Map(filterByKind(nodes, kinds[0]).map((node) => [node.id, node]))
      const participants = new Set(
        kinds.flatMap((kind) => filterByKind(nodes, kind)).map(({ id }) => id),
      )
      let checkCount = 0
      const report = (answer: CheckResult | null = null) => {
        if (answer === null) return null
        checkCount++
        return toViolationMessage(answer)
      }
      return {
        onSend(untyped) {
          const send = untyped as unknown as Send<Message>
          if (!participants.has(send.from) && !participants.has(send.to)) return null
          const sender = subjects.get(send.from)
          return report(onMessage?.(send)) ?? report(sender && onSend?.(send, sender))
        },
        ...(onDeliver && {
          onDeliver: (delivery) =>
            subjects.has(delivery.to)
              ? report(onDeliver(delivery as unknown as Delivery<Message>))
              : null,
        }),
        ...(onChange && {
          changed: (node, now) =>
            (node as WatchedNodes[number]).kind === kindNames[0]
              ? report(onChange(node, now))
              : null,
        }),
        exercised: () => checkCount,
      }
    },
  }
}
