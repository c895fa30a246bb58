import type { Fault, Intrusion } from '../../faults/fault.ts'
import type { Micros } from '../../kernel/time.ts'
import type { Network } from '../../network/network.ts'
import type { Location } from '../../network/topology.ts'
import type { NodeSpec } from '../../node/definition.ts'
import type { NodeInstance } from '../../node/instance/node-instance.ts'
import type { FaultHits } from '../calls/fault-hits.ts'
import type { Colocation } from '../loop/colocation.ts'
import type { Scenario } from '../scenario/scenario.ts'
import type { Transmission } from '../transport/transmission.ts'
import type { ConnectionFaults } from './connection-faults.ts'
import type { MessageDelays } from './message-delays.ts'

/** The operations on a simulation that the fault injector needs. */
export interface FaultTarget {
  readonly now: Micros
  readonly scenario: Scenario
  readonly network: Network
  readonly nodes: readonly string[]
  /** Returns a node's machine, rack and site. */
  locate(node: string): Location
  getInstance(id: string): NodeInstance
  readonly instances: readonly NodeInstance[]
  /** Maps each node to the nodes on the same machine. */
  readonly colocation: Colocation
  /** The active faults that delay selected messages. */
  readonly delays: MessageDelays
  /** The send path, which decides each message's latency, loss and duplication. */
  readonly transmission: Transmission
  readonly hits: FaultHits | null
  inject(fault: Fault): void
  /** Crashes a node and, if `wiped`, erases its disk. */
  crash(instance: NodeInstance, wiped: boolean, losesUnsynced?: boolean): void
  readonly connectionFaults: ConnectionFaults
  /** Ends a node's process, while its machine stays up. */
  kill(instance: NodeInstance, ending: 'killed' | 'exited'): void
  /** Runs a later stage of the current fault after `delay` µs. */
  defer(delay: Micros, stage: () => void): void
  /** Crashes a node, which will restart with the given spec. */
  upgrade(instance: NodeInstance, spec: NodeSpec): void
  restart(instance: NodeInstance): void
  /** Adds a node to the cluster. Returns false if it is already a member. */
  add(instance: NodeInstance): boolean
  /** Removes a node from the cluster. Returns false if it is not a member. */
  remove(instance: NodeInstance, keepsDisk: boolean): boolean
  resume(instance: NodeInstance, timersFirst: boolean): void
  /** Reschedules a node's work after a change of its slowdown or paused status. */
  updateSpeed(instance: NodeInstance): void
  /** Requeues a node's timers after a change of its clock. */
  rescheduleTimers(instance: NodeInstance): void
  /** Drops the in-flight messages on links that are now cut. */
  cutInFlight(): void
  /**
   * Delivers the messages held on links that are no longer clogged (blocked without dropping
   * messages).
   */
  releaseClogged(): void
  scheduleEnd(delay: Micros, end: ActiveFault): void
  /** Applies a man-in-the-middle attack. Returns false if it had no effect, or none yet. */
  intrude(intrusion: Intrusion): boolean
  /** Counts a fault in the run's statistics. */
  recordInjection(label: string): void
}

/** An injected fault with a scheduled end. */
export interface ActiveFault {
  readonly id: number
  readonly fault: Fault
}
