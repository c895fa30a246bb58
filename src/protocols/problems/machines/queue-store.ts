import type { QueueInput } from '../../../simulator/checkers/models/queue-operations.ts'
import { getField, setField } from '../../../simulator/data/kind.ts'
import type { StateMachine } from '../state-machine.ts'

/**
 * Keyed FIFO queues. `dequeue` returns `null` if the queue is empty. A command's `f` names its
 * operation. Histories are checked against `queueModel()`.
 */
export const queueStore: StateMachine<Record<string, unknown[]>, QueueInput, unknown> = {
  name: 'queues',
  initial: () => ({}),
  apply(queues, command) {
    const key = String(command.key ?? '')
    if (!Object.hasOwn(queues, key)) setField(queues, key, [])
    const queue = queues[key]!
    if (command.f === 'dequeue') return queue.shift() ?? null
    queue.push(command.value)
    return null
  },
  read: (queues, { key }) => getField(queues, String(key ?? ''))?.[0] ?? null,
}
