import type { Micros } from '../../../simulator/kernel/time.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { Simulation } from '../../../simulator/simulation/simulation.ts'
import type { SimulationOptions } from '../../../simulator/simulation/simulation-options.ts'
import type { AllowedFaults } from '../allowed-faults.ts'

/** How a scenario's nodes communicate without generated crashes and network faults. */
export interface TrafficProfile {
  /** Whether they send any message outside a connection. Only those can be lost or reordered. */
  readonly hasDatagrams: boolean
  /** Whether they fall silent early, as after the one decision of a consensus protocol. */
  readonly settlesEarly: boolean
}

export const profileSeed = 'traffic profile'

/** Executes one run without generated crashes and network faults, up to `until` (in µs). */
export function profileTraffic(
  scenario: Scenario,
  allowedFaults: AllowedFaults,
  options: Pick<SimulationOptions, 'vitals'> & { readonly until: Micros },
): TrafficProfile {
  let hasDatagrams = false
  let lastSentAt = 0
  const recordSend = () => {
    lastSentAt = simulation.now
  }
  const simulation: Simulation = new Simulation(
    { ...scenario, holds: [] },
    {
      ...options,
      plan: allowedFaults.createBasePlan(profileSeed),
      messages: 'trusted',
      // A delivery policy that only observes.
      fates: {
        next(from, to) {
          hasDatagrams ||= from !== to
          recordSend()
          return null
        },
        onConnectionSend: recordSend,
      },
    },
  )
  simulation.run()
  return { hasDatagrams, settlesEarly: lastSentAt < options.until / 8 }
}
