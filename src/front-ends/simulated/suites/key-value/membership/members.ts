import { without } from '../../../../../protocols/problems/node-lists.ts'
import type { Micros } from '../../../../../simulator/kernel/time.ts'

export type ChangeMethod = 'addServer' | 'removeServer'

/** One call of the adapter's `addServer` or `removeServer`. Times are in µs. */
export interface ChangeCall {
  /** The server that is asked. */
  readonly server: string
  /** Its index in the run's history. */
  readonly operation: number
  readonly invokedAt: Micros
  /** Whether its return completes the change. */
  isConclusive: boolean
  returnedAt?: Micros
  failedAt?: Micros
  /** Why its outcome stays open, once it has failed. */
  error?: string
}

/** The addition or removal of one server. It is open until a conclusive call has returned. */
export interface Change {
  readonly method: ChangeMethod
  readonly name: string
  /** When the new server was started, or the old one selected, in µs. */
  readonly begunAt: Micros
  /** Whether it began while another change was open. */
  readonly overlaps: boolean
  readonly calls: ChangeCall[]
  switchedOffAt?: Micros
}

export function isComplete({ calls }: Change): boolean {
  return calls.some(({ isConclusive, returnedAt }) => isConclusive && returnedAt !== undefined)
}

export function hasCallEnded({ returnedAt, error }: ChangeCall): boolean {
  return (returnedAt ?? error) !== undefined
}

/** What the changes of one run imply for each server. All lists begin with the oldest server. */
export class Members {
  readonly changes: Change[] = []
  /** The servers that get requests: their addition is complete, and no removal has returned. */
  serving: readonly string[]
  /** The members after all complete changes. */
  private confirmed: readonly string[]

  constructor(initial: readonly string[]) {
    this.serving = this.confirmed = initial
  }

  listOpenChanges(): Change[] {
    return this.changes.filter((change) => !isComplete(change))
  }

  hasOpenChange(): boolean {
    return !this.changes.every(isComplete)
  }

  /** Whether every change is complete, and no call is open that could still undo one. */
  areCertain(): boolean {
    return this.changes.every((change) => isComplete(change) && change.calls.every(hasCallEnded))
  }

  /** Whether a removal has returned, which an overlapping change may have undone. */
  hasUnconfirmedRemoval(): boolean {
    return this.confirmed.some((name) => !this.serving.includes(name))
  }

  /** Only these get faults. A removed server must not restart, because a server may join by starting. */
  listRunning(): string[] {
    const joining = this.listOpenChanges().filter(({ method }) => method === 'addServer')
    return [...this.confirmed, ...joining.map(({ name }) => name)]
  }

  /** Lists the members whose own change is not open. */
  listStable(): string[] {
    const open = this.listOpenChanges()
    return this.confirmed.filter((member) => !open.some(({ name }) => name === member))
  }

  /** The other open changes are not part of the result, so that it differs by one server. */
  listAfter({ method, name }: Change): string[] {
    const others = without(this.confirmed, name)
    return method === 'addServer' ? [...others, name] : others
  }

  noteReturn(change: Change, call: ChangeCall, now: Micros): void {
    const wasComplete = isComplete(change)
    call.returnedAt = now
    if (wasComplete) return
    if (change.method === 'removeServer') this.serving = without(this.serving, change.name)
    if (!call.isConclusive) return
    this.confirmed = this.listAfter(change)
    if (change.method === 'addServer') this.serving = [...this.serving, change.name]
  }
}
