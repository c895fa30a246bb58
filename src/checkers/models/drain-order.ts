import type { Operation } from '../history.ts'
import { impossible, type Model } from '../linearizability/model.ts'
import type { QueueInput, QueueOutput } from './queue-operations.ts'

/** The queue, and how many dequeues of each drain have happened or were passed over. */
type Drained = readonly [queued: unknown, ...taken: readonly number[]]

/**
 * The same queue, in which the dequeues of one drain follow each other. One that may not have happened can be passed over;
 * the others can't come after their successors any more, and so end the search.
 */
export function inOrderOfDrains<State>(
  operations: readonly Operation<QueueInput, QueueOutput>[],
  model: Model<State, QueueInput, QueueOutput>,
): Model<unknown, QueueInput, QueueOutput> {
  const drains = new Map<string, number>()
  for (const { input } of operations)
    if (input.f === 'dequeue' && input.drain !== undefined && !drains.has(input.drain[0]))
      drains.set(input.drain[0], drains.size + 1)
  if (drains.size === 0) return model as Model<unknown, QueueInput, QueueOutput>
  const { mayFail, isRead } = model
  const ordered: Model<Drained, QueueInput, QueueOutput> = {
    name: model.name,
    initial: () => [model.initial(), ...new Array<number>(drains.size).fill(0)],
    step(drained, input, output) {
      const next = model.step(drained[0] as State, input, output)
      if (next === impossible) return impossible
      const after: [unknown, ...number[]] = [next, ...(drained.slice(1) as number[])]
      if (input.f === 'dequeue' && input.drain !== undefined) {
        const [drain, place] = input.drain
        const number = drains.get(drain)!
        if (place < (drained[number] as number)) return impossible
        after[number] = place + 1
      }
      return after
    },
    ...(mayFail && { mayFail: (drained, input, output) => mayFail(drained[0] as State, input, output) }),
    ...(isRead && { isRead }),
  }
  return ordered as unknown as Model<unknown, QueueInput, QueueOutput>
}
