import type { Operation } from '../history.ts'
import { impossible, type Model } from '../linearizability/model.ts'
import type { QueueInput, QueueOutput } from './queue-operations.ts'

/** The queue state, followed by the number of dequeues done or skipped in each drain. */
type DrainState = readonly [queued: unknown, ...taken: readonly number[]]

/**
 * Wraps a queue model so that the dequeues of each drain (a Jepsen operation that dequeues until
 * the queue is empty) happen in order. An indeterminate dequeue can be skipped. Skipping any other
 * is a dead end, because it can no longer be linearized.
 */
export function withDrainOrder<State>(
  operations: readonly Operation<QueueInput, QueueOutput>[],
  model: Model<State, QueueInput, QueueOutput>,
): Model<unknown, QueueInput, QueueOutput> {
  const stateIndexByDrain = new Map<string, number>()
  for (const { input } of operations)
    if (
      input.f === 'dequeue' &&
      input.drain !== undefined &&
      !stateIndexByDrain.has(input.drain[0])
    )
      stateIndexByDrain.set(input.drain[0], stateIndexByDrain.size + 1)
  if (stateIndexByDrain.size === 0) return model as Model<unknown, QueueInput, QueueOutput>
  const { mayFail, isRead } = model
  const ordered: Model<DrainState, QueueInput, QueueOutput> = {
    name: model.name,
    initial: () => [model.initial(), ...new Array<number>(stateIndexByDrain.size).fill(0)],
    step(state, input, output) {
      const next = model.step(state[0] as State, input, output)
      if (next === impossible) return impossible
      const after: [unknown, ...number[]] = [next, ...(state.slice(1) as number[])]
      if (input.f === 'dequeue' && input.drain !== undefined) {
        const [drain, index] = input.drain
        const stateIndex = stateIndexByDrain.get(drain)!
        if (index < (state[stateIndex] as number)) return impossible
        after[stateIndex] = index + 1
      }
      return after
    },
    ...(mayFail && {
      mayFail: (state, input, output) => mayFail(state[0] as State, input, output),
    }),
    ...(isRead && { isRead }),
  }
  return ordered as unknown as Model<unknown, QueueInput, QueueOutput>
}
