// Detects a handler that returns an update such as `{ votes: 1 }`, which is lost. After the step,
// that looks just like an item that the handler has removed, as in `(state) => state.queue.shift()`.
// Only the state before the step tells them apart, and reading it at every step would be slow. So
// one repetition finds the steps that return such a record, and another reads the state before them.

import { unwrapProxy } from '../../data/tracked-proxy.ts'
import { createNewStateError, watchPartialResults } from '../../node/step.ts'
import type { Interceptor } from '../interceptor.ts'
import { readGraph } from './object-contents.ts'

/** How many steps are inspected for each path of `watchPartialResults`. */
const stepsPerPathMax = 16

type Repetition = (interceptor: Interceptor) => unknown

/** @throws UsageError if a handler returns a new record that has only fields of its state. */
export function checkPartialResults(repeat: Repetition): void {
  const steps = listSuspectSteps(repeat)
  let step = 0
  let earlier: { readonly state: object; readonly objects: ReadonlyMap<object, unknown> } | null
  let error: Error | undefined
  const interceptor = observeSteps(({ state }, input) => {
    earlier = steps.has(++step) ? { state, objects: readGraph([state, input]) } : null
  })
  watchPartialResults(
    ({ kind, result }) => {
      const record = unwrapProxy(result)
      if (earlier && !earlier.objects.has(record) && !readGraph(earlier.state).has(record))
        error ??= createNewStateError(kind, result)
    },
    () => repeat(interceptor),
  )
  if (error !== undefined) throw error
}

function listSuspectSteps(repeat: Repetition): Set<number> {
  const steps = new Set<number>()
  const counts = new Map<string, number>()
  let step = 0
  watchPartialResults(
    ({ path }) => {
      counts.set(path, (counts.get(path) ?? 0) + 1)
      if (counts.get(path)! <= stepsPerPathMax) steps.add(step)
    },
    () => repeat(observeSteps(() => step++)),
  )
  return steps
}

function observeSteps(beforeStep: NonNullable<Interceptor['beforeStep']>): Interceptor {
  return {
    handle: (_instance, _event, proceed) => proceed(),
    send: (_from, _to, _name, message) => message,
    beforeStep,
  }
}
