import type { Session } from 'node:inspector'
import { assert } from '../simulator/kernel/errors.ts'

/** Never disconnected, because disabling V8's debugger discards the counters of block coverage. */
let session: Session | undefined

/** Sends a command to V8's inspector. A session on the same thread answers synchronously. */
export function post<Reply>(method: string, parameters: object): Reply {
  if (!session) {
    session = new (process.getBuiltinModule('node:inspector').Session)()
    session.connect()
  }
  let outcome: unknown[] = []
  session.post(method, parameters, (...args) => (outcome = args))
  const [error, reply] = outcome
  assert(error === null, `the inspector accepts ${method}: ${error}`)
  return reply as Reply
}

let demand = 0

/**
 * Changes the number of reasons to evaluate breakpoints, and returns it. While it is 0, V8 ignores
 * those that are set. That does not affect a debugger that the user has attached.
 */
export function changeDemand(change: number): number {
  demand += change
  post('Debugger.setBreakpointsActive', { active: demand > 0 })
  return demand
}

/**
 * Sets a breakpoint, and returns a function that removes it.
 * @param ownDemand 0 if the caller decides, with `changeDemand`, when the breakpoint is needed.
 */
export function setBreakpoint(command: string, parameters: object, ownDemand = 1): () => void {
  post('Debugger.enable', { maxScriptsCacheSize: 0 })
  const { breakpointId } = post<{ breakpointId: string }>(`Debugger.${command}`, parameters)
  changeDemand(ownDemand)
  return () => {
    post('Debugger.removeBreakpoint', { breakpointId })
    changeDemand(-ownDemand)
  }
}
