import type { Micros } from '../../../simulator/kernel/time.ts'
import type { NodeInstance } from '../../../simulator/node/instance/node-instance.ts'
import type { RuntimeEffect } from '../../../simulator/node/runtime-fault-kinds.ts'
import type { SocketActivity } from '../describe/socket-activity.ts'

/** The values of all `AsyncLocalStorage` instances for some code. Immutable. */
export type AsyncContext = ReadonlyMap<object, unknown> | null

/** What ports and endpoints need of their owner: an emulated process, or an inline test's node. */
export interface SocketHost {
  readonly host: NodeInstance
  readonly pid: number
  /** The monotonic clock, in µs. */
  readonly steadyNow: Micros
  readonly hasExited: boolean
  readonly launch: { readonly fragmentation?: number }
  readonly describer: { readonly sockets: SocketActivity } | null
  readonly jobs: { context: AsyncContext; run(callback: () => void): void }
  readonly pendingFlushes: { push(endpoint: { readonly isHttp2: boolean; flush(): void }): void }
  refCount: number
  hasFault(kind: RuntimeEffect): boolean
  scheduleRequest(kind: 'system', delay: Micros, run: () => void): void
  /** Sets a timer that does not keep the owner alive, and returns a function that cancels it. */
  setSystemTimer(delay: Micros, run: () => void): () => void
}
