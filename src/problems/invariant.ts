import {
  type Answer,
  type NodeView,
  type Property,
  toViolationMessage,
  type WatchedNodes,
} from '../checkers/property.ts'
import type { TraceMonitor } from '../checkers/trace-property.ts'
import type { AnyMessage, NodeKind } from '../node/context.ts'
import type { Send } from '../node/effects.ts'

/** The checks of one run. Each returns `true`, a violation message, or `null` if irrelevant. */
export interface InvariantChecks<State, Message extends AnyMessage> {
  /** Called for each message of any node, after its handler and before `onChange`. */
  onSend?(send: Send<Message>): Answer | null
  /** Called after each event of a node of the invariant's kind, including its crash. */
  onChange?(node: NodeView<State>): Answer | null
}

/** Builds a safety property that reads both the states of one kind of node and all messages. */
export function defineInvariant<State, Message extends AnyMessage>(
  name: string,
  { kind }: NodeKind<State>,
  createChecks: (nodes: WatchedNodes) => InvariantChecks<State, Message>,
): Property {
  return {
    name,
    type: 'always',
    kinds: [kind],
    readsTrace: true,
    monitor(nodes): TraceMonitor {
      const { onSend, onChange } = createChecks(nodes)
      let checkCount = 0
      const count = (answer: Answer | null) => {
        if (answer === null) return null
        checkCount++
        return toViolationMessage(answer)
      }
      return {
        ...(onSend && { onSend: (send) => count(onSend(send as unknown as Send<Message>)) }),
        changed: (node) => (onChange ? count(onChange(node as NodeView<State>)) : null),
        exercised: () => checkCount,
      }
    },
  }
}
