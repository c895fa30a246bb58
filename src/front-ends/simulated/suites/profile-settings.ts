// How the suites for real code fit a fault profile to their options.

import { type FaultProfile, hasTurns } from '../../../protocols/conformance/fault-profiles.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import type { Parameters } from '../../../simulator/simulation/scenario/scenario.ts'
import type { ConformanceOptions } from './adapter.ts'

/** The profiles with turns follow the protocol's elections, so their lengths in timeouts are fixed. */
const turnTimeouts = { outage: 5, faults: 30 }

/** In µs. */
interface ProfileTimes {
  readonly outageMax: Micros
  /** The unit to which faults are scaled. They last up to five times as long. */
  readonly faultUnit: Micros
  /** No fault begins after this time. */
  readonly stableAt: Micros
}

export function scaleProfile({ faults, outage }: Parameters, timeout: Micros): ProfileTimes {
  const lengths = hasTurns(faults as FaultProfile)
    ? turnTimeouts
    : { outage: Number(outage), faults: 20 }
  const outageMax = Math.ceil(lengths.outage * timeout)
  const stableAt = Math.max(lengths.faults * timeout, 3 * outageMax)
  return { outageMax, faultUnit: Math.ceil(outageMax / 5), stableAt }
}

export function hasOrderedLinks(network: ConformanceOptions['network']): boolean {
  return [network, ...Object.values(network?.links ?? {})].some((link) => link?.order === 'fifo')
}
