// Excuses a failed check whose error has reached the test's body, if another attempt succeeds.

import { types } from 'node:util'
import type { Incarnation } from '../node/incarnation.ts'
import { getFailedAssertions } from '../run/failed-assertions.ts'
import type { RunState } from '../run/run-state.ts'

/** Call it when the body receives the error of a task of `handle.run`. */
export function noteDeliveredFailure(caller: Incarnation, task: string, error: unknown): void {
  const failure = getFailedAssertions(caller.run).get(error as Error)
  if (failure !== undefined && caller.instance.spec.definition.isDriver) failure.task = task
}

/** Call it when a task is requested. Its success excuses the failures that the body has had of it. */
export function beginAttempt(run: RunState, task: string): () => void {
  const retried = [...getFailedAssertions(run).values()].filter((it) => it.task === task)
  return () => {
    for (const failure of retried) failure.isExcused = true
  }
}

/** Call it with the promises of a `Promise.any`, of which the body needs only one to succeed. */
export function excuseAlternatives({ run, instance }: Incarnation, alternatives: unknown): void {
  if (!instance.spec.definition.isDriver || !Array.isArray(alternatives)) return
  const errors: Error[] = []
  let hasSucceeded = false
  const excuse = () => {
    for (const error of hasSucceeded ? errors.splice(0) : []) {
      const failure = getFailedAssertions(run).get(error)
      if (failure !== undefined) failure.isExcused = true
    }
  }
  for (const promise of alternatives.filter(types.isPromise))
    promise.then(
      () => {
        hasSucceeded = true
        excuse()
      },
      (error) => {
        errors.push(error)
        excuse()
      },
    )
}
