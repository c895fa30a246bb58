import type { Fault, Intrusion } from '../faults/fault.ts'
import type { Micros } from '../kernel/time.ts'
import type { Network } from '../network/network.ts'
import type { Location } from '../network/topology.ts'
import type { NodeSpec } from '../node/definition.ts'
import type { Host } from '../node/host.ts'
import type { MessageDelays } from './message-delays.ts'
import type { Neighbours } from './neighbours.ts'
import type { Scenario } from './scenario.ts'
import type { Transmission } from './transmission.ts'

/** What faults do to the run; the simulation provides it. */
export interface Target {
  readonly now: Micros
  readonly scenario: Scenario
  readonly network: Network
  readonly nodes: readonly string[]
  locate(node: string): Location
  host(id: string): Host
  readonly hosts: readonly Host[]
  readonly neighbours: Neighbours
  readonly delays: MessageDelays
  readonly transmission: Transmission
  strike(fault: Fault): void
  crash(host: Host, wiped: boolean): void
  /** Crashes a node, which will come back as that. */
  upgrade(host: Host, spec: NodeSpec): void
  restart(host: Host): void
  /** False when it is there already. */
  add(host: Host): boolean
  /** False when it is not there. */
  remove(host: Host, keepsDisk: boolean): boolean
  resume(host: Host): void
  /** The node has become slower or faster, or stands still: so does its work. */
  changePace(host: Host): void
  /** The clock of the node has changed: its timers are due at other true times. */
  rearm(host: Host): void
  /** Loses the messages in flight on links that are now cut. */
  cutInFlight(): void
  /** Delivers the messages held on links that are clogged no more. */
  release(): void
  /** Lets a fault end at a later time. */
  endLater(delay: Micros, end: ActiveFault): void
  /** Does something to messages on their way; false when that has not happened, or not yet. */
  intrude(intrusion: Intrusion): boolean
  struck(label: string): void
}

/** A fault that has struck and will end. */
export interface ActiveFault {
  readonly id: number
  readonly fault: Fault
}
