import { drawLogUniform } from '../../simulator/faults/generator.ts'
import type { Random } from '../../simulator/kernel/random.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { Simulation } from '../../simulator/simulation/simulation.ts'
import type { IndexedMessage } from '../../simulator/simulation/transport/pinned-network.ts'
import type { FaultModel } from '../fault-model/fault-model.ts'
import type { OutageLimiter } from '../fault-model/outage-limiter.ts'

/** What the components of a guided run (one that observes the nodes and aims faults) share. */
export interface RunContext {
  readonly simulation: Simulation
  readonly faultModel: FaultModel
  readonly outages: OutageLimiter
  readonly random: Random
  /** The ids of all nodes, by node index. */
  readonly nodes: readonly string[]
  /** Whether a node belongs to the system under test, by node index. */
  readonly isServer: readonly boolean[]
  /** The index of one server, for tactics that keep aiming at the same one. */
  readonly fixedTarget: number
  /** Whether all crashes hit `fixedTarget`. */
  readonly crashesOneNode: boolean
  /** The time in µs by which faults have ended and late messages have arrived. */
  readonly end: Micros
}

/** A message at the moment it is sent. */
export interface OutgoingMessage extends IndexedMessage {
  /** Its 1-based position on its link. */
  readonly nth: number
  /**
   * A number for its type or, for the packet of an unmodified Node.js program, for its first words.
   */
  readonly messageClass: number
  /** In µs. */
  readonly sentAt: Micros
}

/** The usual minimum time in µs from a node's step to the fault or late message that it triggers. */
export const delayMin: Micros = 5

/** Returns `true` with probability 1/n; never for 0. */
export function drawOneIn(random: Random, n: number): boolean {
  return n > 0 && random.chance(1, n)
}

/** Draws a log-uniform duration of at least 1 µs. If `min` exceeds `max`, it is `max`. */
export function drawDuration(random: Random, min: number, max: number): Micros {
  const longest = Math.max(1, Math.floor(max))
  return drawLogUniform(random, Math.min(longest, Math.max(1, Math.floor(min))), longest)
}
