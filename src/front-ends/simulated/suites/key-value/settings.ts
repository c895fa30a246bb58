import type { Tolerance } from '../../../../protocols/conformance/fault-profiles.ts'
import type { Micros } from '../../../../simulator/kernel/time.ts'
import type { Consistency, KeyValueAdapter } from './adapter.ts'

/** What one run of the key-value suite needs to know. Times are in µs. */
export interface RunSettings {
  readonly adapter: KeyValueAdapter<unknown>
  readonly consistency: Consistency
  readonly tolerates: Tolerance
  /** The servers at the start. */
  readonly nodes: readonly string[]
  /** The servers that are absent until a step starts them. */
  readonly spares: readonly string[]
  readonly timeout: Micros
  /** The longest wait for progress without faults. */
  readonly deadline: Micros
  readonly latencyMin: Micros
  readonly delayMax: Micros
  /** When the faults of a profile begin and end; `null` in other runs. */
  readonly faultPeriod: { readonly start: Micros; readonly end: Micros } | null
  /** Whether the run only tries the adapter out, so that what goes wrong is a usage error. */
  readonly isAdapterCheck: boolean
  /** The run's first episode, or its profile. */
  readonly faults: string
  /** Whether that is an episode of rough runs, which a seed has if `swarm.faults` selects it. */
  readonly isRough: boolean
}

/** What all runs of a test share. */
export type Suite = Pick<RunSettings, 'adapter' | 'consistency' | 'tolerates' | 'timeout'>
