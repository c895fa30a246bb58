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

/** Sets a breakpoint, and returns a function that removes it. */
export function setBreakpoint(command: string, parameters: object): () => void {
  post('Debugger.enable', { maxScriptsCacheSize: 0 })
  const { breakpointId } = post<{ breakpointId: string }>(`Debugger.${command}`, parameters)
  return () => post('Debugger.removeBreakpoint', { breakpointId })
}
