import type { AnyMessage, CheckResult, Micros, NodeKind, NodeView, Property, Send } from 'lightcone'

/** The callbacks of one run. A handler's messages are reported before the state that it leaves. */
interface StepChecker<State, Message extends AnyMessage> {
  /** Called for each message of any node. */
  readonly onSend: (send: Send<Message>) => CheckResult
  /** Called after each event at a node of the property's kind, crashes included. */
  readonly onChange: (node: NodeView<State>, now: Micros) => CheckResult
}

/** A safety property that compares the states of one kind of node with messages and the time. */
export function defineStepProperty<State, Message extends AnyMessage>(
  name: string,
  { kind }: NodeKind<State>,
  createChecker: () => StepChecker<State, Message>,
): Property {
  return {
    name,
    type: 'always',
    kinds: [kind],
    readsTrace: true,
    monitor() {
      const { onSend, onChange } = createChecker()
      let checkCount = 0
      const toViolation = (answer: CheckResult) => (answer === true ? null : answer || '')
      return {
        onSend: (send: Send<Message>) => toViolation(onSend(send)),
        changed(node, now) {
          checkCount++
          return toViolation(onChange(node as NodeView<State>, now))
        },
        exercised: () => checkCount,
      }
    },
  }
}
