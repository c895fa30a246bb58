// Lets `races()` delay the work that a program or an async node gives to its own machine.

import type { Micros } from '../../../simulator/kernel/time.ts'
import type { NodeInstance } from '../../../simulator/node/instance/node-instance.ts'
import type { LocalCalls, LocalOperation } from '../../../simulator/simulation/calls/local-calls.ts'
import type { SimulatedEnvironment } from '../../../simulator/simulation/loop/simulated-environment.ts'

export interface LocalWork {
  /** What faults add to its usual time, in µs. */
  readonly delay: Micros
  /** For a request with a body: how long after its headers that arrives, in µs. */
  readonly bodyDelay: Micros
  /** Runs its callback. */
  readonly finish: () => void
}

/** Returns `null` if the run tracks none. A fake stands for another system, and has none either. */
export function findLocalCalls({ environment, spec }: NodeInstance): LocalCalls | null {
  return spec.definition.isFake ? null : ((environment as SimulatedEnvironment).localCalls ?? null)
}

/** Reports an operation as a call. The caller schedules `finish`. */
export function startLocalWork(
  host: NodeInstance,
  operation: LocalOperation,
  callback: () => void,
): LocalWork {
  const request = findLocalCalls(host)?.request(host.id, operation)
  if (request === undefined) return { delay: 0, bodyDelay: 0, finish: callback }
  return {
    delay: request.delay,
    bodyDelay: request.bodyDelay,
    finish() {
      request.markDelivered()
      callback()
    },
  }
}
