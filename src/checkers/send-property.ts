import type { AnyMessage, NodeId } from '../node/context.ts'
import type { Send } from '../node/effects.ts'
import {
  type Answer,
  type NodeView,
  type Property,
  toViolationMessage,
  type WatchedNodes,
} from './property.ts'
import type { TraceMonitor } from './trace-property.ts'

/** The checks of one run. Each returns `null` for an event that is irrelevant to it. */
export interface SendChecks<Message extends AnyMessage> {
  /** Called once the sender's writes are durable, before `onChange`, in the state after the send. */
  onSend(send: Send<Message>): Answer | null
  /** Called when a node of one of the property's kinds has run, crashed or started. */
  onChange?(node: NodeView): Answer | null
}

/**
 * Creates a safety property that relates sent messages to node states. The model checker does not
 * support it. `kinds` must not list a kind that may be nested as a part.
 */
export function createSendProperty<Message extends AnyMessage>(
  name: string,
  kinds: readonly string[],
  createChecks: (nodes: WatchedNodes) => SendChecks<Message>,
): Property {
  return {
    name,
    type: 'always',
    kinds,
    readsTrace: true,
    monitor(nodes): TraceMonitor {
      const { onSend, onChange } = createChecks(nodes)
      let checkCount = 0
      const report = (answer: Answer | null) => {
        if (answer === null) return null
        checkCount++
        return toViolationMessage(answer)
      }
      return {
        onSend: (send) => report(onSend(send as unknown as Send<Message>)),
        ...(onChange && { changed: (node: NodeView) => report(onChange(node)) }),
        exercised: () => checkCount,
      }
    },
  }
}

/**
 * Hides from a system's invariants all messages that none of its servers sends or receives. Other
 * nodes of a scenario may use the same message types with different fields.
 */
export function ignoreUnrelatedMessages(
  servers: readonly NodeId[],
  invariants: readonly Property[],
): Property[] {
  const serverIds = new Set(servers)
  return invariants.map((property) =>
    property.readsTrace
      ? {
          ...property,
          monitor(nodes): TraceMonitor {
            const monitor: TraceMonitor = property.monitor(nodes)
            return {
              ...monitor,
              onSend: (send) =>
                serverIds.has(send.from) || serverIds.has(send.to) ? monitor.onSend!(send) : null,
            }
          },
        }
      : property,
  )
}
