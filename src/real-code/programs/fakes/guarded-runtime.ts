import type { Boundary } from '../../shared/fakes/boundary.ts'
import { foreignCodeAdvice } from '../../shared/fakes/errors.ts'
import { currentProcess } from '../emulated-process.ts'
import { runtime } from '../realm/lowered-operations.ts'

/**
 * Returns the helpers for the code of a process whose objects can reach others through a fake, and
 * outlive it there. They refuse to start its async functions anywhere else.
 */
export function createGuardedRuntime(boundary: Boundary): object {
  const { caller, host } = boundary
  const guard =
    <Args extends unknown[]>(start: (...args: Args) => unknown) =>
    (...args: Args) => {
      const running = currentProcess()
      if (running.boundary === boundary) return start(...args)
      throw (running.boundary?.caller ?? caller).refuse(
        `called an async method of an object from ${caller.isAlive ? 'the' : 'an ended'} process of '${host.id}'`,
        foreignCodeAdvice,
      )
    }
  return { ...runtime, spawn: guard(runtime.spawn), generate: guard(runtime.generate) }
}
