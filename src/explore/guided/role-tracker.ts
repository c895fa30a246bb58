import type { NodeView } from '../../simulator/checkers/property.ts'
import { mix } from '../../simulator/kernel/mix.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { RunContext } from './run-context.ts'

/**
 * Estimates when a server changes its role, without knowing the protocol. A role is a hash of the
 * booleans, strings and `type` tags at the top level of its state, except node ids. Unmodified
 * Node.js programs expose little or no state, so they also change their role when they send a class
 * of message that they have not sent for a while.
 * @param noveltyWindow The time in µs after which a class (type) of message counts as new again.
 */
export function createRoleTracker({ nodes }: RunContext, noveltyWindow: Micros) {
  /** When each node last sent each class of message, in µs. */
  const lastSends = new Map<number, Micros>()
  /** By node index: the number of role changes and restarts so far. */
  const epochs = new Int32Array(nodes.length)
  const roles: (number | null)[] = nodes.map(() => null)
  /** A number for each string seen so far; 0 for node ids. */
  const stringCodes = new Map(nodes.map((id) => [id, 0]))

  /** Returns the node's new role if its last event changed it, or else `null`. */
  function onEvent({ index, state }: NodeView): number | null {
    const before = roles[index]
    const role = hashRole(state as Record<string, unknown>)
    if (role === before) return null
    roles[index] = role
    epochs[index]!++
    return before === null ? null : role
  }

  function onRestart(node: number): void {
    epochs[node]!++
  }

  /** Returns whether sending this class of message indicates that a program has a new role. */
  function onProgramSend(node: number, messageClass: number, now: Micros): boolean {
    const key = messageClass * epochs.length + node
    const last = lastSends.get(key)
    lastSends.set(key, now)
    if (last !== undefined && now - last < noveltyWindow) return false
    epochs[node]!++
    return true
  }

  function hashRole(state: Record<string, unknown>): number {
    let hash = 0
    for (const field in state) {
      const value = state[field]
      const tag = typeof value === 'object' ? (value as { type?: unknown } | null)?.type : value
      const code = typeof tag === 'string' ? encode(tag) : tag === true ? 1 : 0
      hash = (Math.imul(hash, 31) + code) | 0
    }
    return mix(hash)
  }

  function encode(text: string): number {
    let code = stringCodes.get(text)
    if (code === undefined) {
      code = stringCodes.size + 2
      stringCodes.set(text, code)
    }
    return code
  }

  return { epochs, onEvent, onRestart, onProgramSend }
}

export type RoleTracker = ReturnType<typeof createRoleTracker>
