import { mix } from '../../simulator/kernel/mix.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { NodeView } from '../../simulator/properties/property.ts'
import type { RunContext } from './run-context.ts'

/**
 * Estimates when a server changes its role, without knowing the protocol. A role is a hash of the
 * booleans, strings and `type` tags at the top level of its state, except node ids. Unmodified
 * Node.js programs expose little or no state, so they also change their role when they send a class
 * of message that they have not sent for a while.
 * @param noveltyWindow The time in µs after which a class (type) of message counts as new again.
 */
export class RoleTracker {
  private readonly noveltyWindow: Micros
  /** When each node last sent each class of message, in µs. */
  private readonly lastSends = new Map<number, Micros>()
  /** By node index: the number of role changes and restarts so far. */
  readonly epochs: Int32Array
  private readonly roles: (number | null)[]
  /** A number for each string seen so far; 0 for node ids. */
  private readonly stringCodes: Map<string, number>

  constructor({ nodes }: RunContext, noveltyWindow: Micros) {
    this.noveltyWindow = noveltyWindow
    this.epochs = new Int32Array(nodes.length)
    this.roles = nodes.map(() => null)
    this.stringCodes = new Map(nodes.map((id) => [id, 0]))
  }

  /** Returns the node's new role if its last event changed it, or else `null`. */
  onEvent({ index, state }: NodeView): number | null {
    const before = this.roles[index]
    const role = this.hashRole(state as Record<string, unknown>)
    if (role === before) return null
    this.roles[index] = role
    this.epochs[index]!++
    return before === null ? null : role
  }

  onRestart(node: number): void {
    this.epochs[node]!++
  }

  /** Returns whether sending this class of message indicates that a program has a new role. */
  onProgramSend(node: number, messageClass: number, now: Micros): boolean {
    const key = messageClass * this.epochs.length + node
    const last = this.lastSends.get(key)
    this.lastSends.set(key, now)
    if (last !== undefined && now - last < this.noveltyWindow) return false
    this.epochs[node]!++
    return true
  }

  private hashRole(state: Record<string, unknown>): number {
    let hash = 0
    for (const field in state) {
      const value = state[field]
      const tag = typeof value === 'object' ? (value as { type?: unknown } | null)?.type : value
      const code = typeof tag === 'string' ? this.encode(tag) : tag === true ? 1 : 0
      hash = (Math.imul(hash, 31) + code) | 0
    }
    return mix(hash)
  }

  private encode(text: string): number {
    let code = this.stringCodes.get(text)
    if (code === undefined) {
      code = this.stringCodes.size + 2
      this.stringCodes.set(text, code)
    }
    return code
  }
}
