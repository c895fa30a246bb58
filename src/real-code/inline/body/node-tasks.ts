// Implements `handle.run`. The task starts in an event of its node, and its outcome arrives in an
// event of the caller.

import { isAssertionError } from '../../shared/swallowed-errors.ts'
import { beginAttempt, noteDeliveredFailure } from '../checks/alternatives.ts'
import { getSucceededTasks, noteTaskError } from '../checks/broken-tasks.ts'
import type { Incarnation } from '../node/incarnation.ts'
import { createUnfinishedError } from '../node/sim-node.ts'
import type { Watchers } from '../node/watchers.ts'
import { captureStack, createRejection } from '../stack-frames.ts'

interface TaskTarget {
  readonly name: string
  /** Returns the node if it is up and its function has returned. */
  readonly findReady: () => Incarnation | undefined
}

export function runOnNode(
  caller: Incarnation,
  watchers: Watchers,
  { name, findReady }: TaskTarget,
  task: (value: unknown) => unknown,
): Promise<unknown> {
  const { run } = caller
  const origin = run.isDiagnostic ? captureStack() : null
  caller.describer?.code.noteTaskRequest()
  const source = Function.prototype.toString.call(task)
  const excuseEarlierAttempts = beginAttempt(run, source)
  return new Promise((resolve, reject) => {
    let target: Incarnation | undefined
    let isSettled = false
    let isDelivered = false
    const settle = (complete: (outcome: unknown) => void) => (outcome: unknown) => {
      isSettled = true
      caller.wake(() => {
        const deliver = (isDurable: boolean) => {
          isDelivered = true
          // A failed assertion is the test's finding, which no crash undoes.
          if (isDurable || isAssertionError(outcome)) complete(outcome)
          else reject(createCrashError())
        }
        waitUntilDurable(watchers, caller, target!, deliver)
      })
    }
    const createCrashError = () =>
      createRejection('CrashError', `${name} crashed during run()`, origin)
    const onResult = (result: unknown) => {
      getSucceededTasks(run).set(source, null)
      excuseEarlierAttempts()
      resolve(result)
    }
    const onError = (error: unknown) => {
      noteTaskError(run, source, error)
      noteDeliveredFailure(caller, source, error)
      reject(error)
    }
    const startTask = (node: Incarnation) => {
      const { describer } = node
      describer?.noteTask(`${name} starts a task`, task, origin)
      const execute = async () => {
        const result = await task(node.result?.value)
        describer?.addTaskResult(result)
        return result
      }
      execute().then(settle(onResult), settle(onError))
    }
    const check = () => {
      if (target === undefined) {
        const ready = findReady()
        ready?.wake(() => startTask(ready), 'run')
        target = ready
      } else if (!isSettled && !target.isAlive) settle(reject)(createCrashError())
      return isDelivered
    }
    const advice = 'For background work, write await handle.run((value) => void value.work()).'
    watchers.watch(caller, check, () =>
      reject(createUnfinishedError(`run() on ${name}`, origin, advice)),
    )
  })
}

/** Like a message, the result of a task leaves its node only once the node's writes are durable. */
function waitUntilDurable(
  watchers: Watchers,
  caller: Incarnation,
  node: Incarnation,
  deliver: (isDurable: boolean) => void,
): void {
  const { instance } = node
  const { busyUntil, environment } = instance
  // There is no snapshot if persisting is instant and cannot fail.
  if (instance.durableSnapshot === null) deliver(true)
  else if (!node.isAlive || instance.pendingWriteCount === 0) deliver(node.isAlive)
  else
    watchers.watch(caller, () => {
      const { isAlive } = node
      if (isAlive && instance.pendingWriteCount > 0 && environment.now <= busyUntil) return false
      caller.wake(() => deliver(isAlive))
      return true
    })
}
