import type { Property } from '../checkers/property.ts'
import type { ConditionalFault, States, TimedFault } from '../faults/fault.ts'
import type { FaultGenerator } from '../faults/generator.ts'
import type { Micros } from '../kernel/time.ts'
import type { NetworkOptions } from '../network/network.ts'
import type { ClockOptions } from '../node/clock.ts'
import type { NodeSpec } from '../node/definition.ts'
import type { Hardware } from '../node/hardware.ts'
import type { MachineOptions } from '../node/machine.ts'
import type { StorageLatencies } from '../node/world.ts'
import type { VerifyBounds } from './verify-bounds.ts'

/** How a run is measured; plain data. */
export interface MeasureOptions {
  /** The engine measures each node's queue, utilisation, throughput and bytes, over so many µs each; not unless told. */
  readonly every?: Micros
  /** What is measured before says nothing of the system in its stride: tables, sweeps and properties leave it out, µs. */
  readonly warmUp?: Micros
}

export type Nodes = Readonly<Record<string, NodeSpec>>

/** The states of a scenario's nodes, by name. */
export type StatesOfNodes<N extends Nodes> = {
  readonly [Id in keyof N]: N[Id] extends NodeSpec<infer State> ? State : never
}

/** Where faults come from: at a time, on a condition, or drawn from the seed. */
export type FaultSource<Id extends string = string, S = States> =
  | TimedFault<Id>
  | ConditionalFault<Id, S>
  | FaultGenerator

/** What a scenario is made of; everything but the code of nodes, conditions and properties is plain data. */
export interface ScenarioParts<N extends Nodes> {
  /** What one learns from it, in a sentence. */
  readonly title: string
  readonly nodes: N
  /** Which nodes share a machine, and where the machines stand; a node that none names has one of its own. */
  readonly machines?: Readonly<Record<string, MachineOptions<keyof N & string>>>
  /** What each machine and each rack has: cores, and what goes through cards, disks and uplinks. */
  readonly hardware?: Hardware
  readonly network?: NetworkOptions
  /** How long storage takes; no time unless told. */
  readonly storage?: Partial<StorageLatencies>
  /** Which clocks are off; they are true unless told. */
  readonly clocks?: { readonly [Id in keyof N]?: ClockOptions }
  /** How long a node takes to handle anything, µs; no time unless told. */
  readonly handling?: Micros
  /** What the engine measures by itself, and from when on measures count. */
  readonly measures?: MeasureOptions
  readonly faults?: readonly FaultSource<keyof N & string, StatesOfNodes<N>>[]
  /** Other versions of nodes, by the names that `upgrade` faults use. */
  readonly versions?: Nodes
  /** When all faults end: nodes restart, links are whole, clocks run at their usual rate. `eventually` counts from here. */
  readonly healAt?: Micros
  /** When a run ends, µs. */
  readonly until: Micros
  /** The most events of a run; it is undecided when it needs more. */
  readonly events?: number
  /**
   * What search strategies tell apart in the nodes' states, as a short text out of not too many; unless told, booleans,
   * words, what is null, and the order of counters.
   */
  readonly abstract?: (states: StatesOfNodes<N>) => string
  /** What every run must uphold. */
  readonly holds?: readonly Property[]
  /** What some run must violate: this is what the scenario shows. */
  readonly violates?: readonly Property[]
  /** What some run must reach (`sometimes`). */
  readonly reaches?: readonly Property[]
  /** Within what limits `verify` looks at everything that can happen; faults and the network are its own then. */
  readonly verify?: VerifyBounds<keyof N & string, StatesOfNodes<N>>
  /**
   * Values for the scenario's parameters, from which each seed picks its own:
   * `{ servers: [3, 5], preVote: [false, true] }`. `verify` uses the defaults.
   */
  readonly swarm?: Swarm
}

/** A scenario, checked and complete. */
export interface Scenario {
  readonly title: string
  readonly nodes: Nodes
  readonly machines: Readonly<Record<string, MachineOptions>>
  readonly hardware: Hardware
  readonly network: NetworkOptions
  readonly storage: StorageLatencies
  readonly clocks: Readonly<Record<string, ClockOptions>>
  readonly handling: Micros
  readonly measures: MeasureOptions
  readonly faults: readonly FaultSource[]
  readonly versions: Nodes
  readonly healAt: Micros | null
  readonly until: Micros
  readonly events: number
  readonly abstract: ((states: States) => string) | null
  readonly holds: readonly Property[]
  readonly violates: readonly Property[]
  readonly reaches: readonly Property[]
  readonly verify: VerifyBounds | null
  /** What it can be varied by; `null` when it declares no parameters. */
  readonly variable: Variable | null
  readonly swarm?: Swarm
}

/** The parameters of a scenario, each with its value. */
export type Parameters = Readonly<Record<string, number | string | boolean>>

/** A scenario's parameters, and the function that builds it for other values. */
export interface Variable {
  readonly parameters: Parameters
  readonly build: (parameters: Parameters) => Scenario
  /** What `build` returned for `parameters`, before any caller replaced a part of it. */
  readonly original: Scenario
}

/** For some of a scenario's parameters, the values that a seed picks from, with equal probability. */
export type Swarm = Readonly<Record<string, readonly Parameters[string][]>>

/** Whether a value is a scenario: what a scenario file must export by default. */
export function isScenario(value: unknown): value is Scenario {
  const candidate = value as Partial<Scenario> | null
  return (
    typeof candidate === 'object' &&
    candidate !== null &&
    typeof candidate.title === 'string' &&
    typeof candidate.nodes === 'object' &&
    Array.isArray(candidate.holds)
  )
}

/** Whether the scenario declares a property, apart from `no-crash`, which every run checks. */
export function hasProperties({ holds, violates, reaches }: Scenario): boolean {
  return holds.length + violates.length + reaches.length > 0
}
