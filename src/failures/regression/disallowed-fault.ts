import { FaultModel } from '../../search/fault-model/fault-model.ts'
import { breaksLinkRules } from '../../search/fault-model/pin-correction.ts'
import { describeFault } from '../../simulator/faults/describe.ts'
import { formatTime } from '../../simulator/kernel/time.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { selectVariant } from '../../simulator/simulation/scenario/swarm.ts'
import type { Pin } from '../../simulator/simulation/transport/pinned-network.ts'

/**
 * Describes the first fault of a plan that its scenario forbids, if there is one. A saved plan injects
 * its faults whatever the scenario declares now.
 */
export function findDisallowedFault(scenario: Scenario, plan: Plan): string | undefined {
  const variant = selectVariant(scenario, plan)
  const faultModel = new FaultModel(variant)
  const timed = plan.faults.find((each) => faultModel.judgeFault(each, plan.seed) === 'forbidden')
  if (timed !== undefined) return describeFault(timed.fault)
  const isForbidden = (pin: Pin) => faultModel.judgePin(pin, plan.seed) === 'forbidden'
  const pin = [...(plan.pins ?? []), ...(plan.network?.pins ?? [])].find(isForbidden)
  if (pin !== undefined) {
    const [delay] = pin.arrivals
    const message = `a message from ${pin.from} to ${pin.to}`
    if (delay === undefined) return `lose ${message}`
    const isLate = isForbidden({ ...pin, arrivals: [delay] })
    return isLate ? `delay ${message} by ${formatTime(delay)}` : `duplicate ${message}`
  }
  // A shrunk plan keeps the rules only until its failure, so the run must end at an expected one too.
  const untilFailure = { ...variant, holds: [...variant.holds, ...variant.violates], violates: [] }
  if (faultModel.hasCustomTrigger || !breaksLinkRules(untilFailure, plan)) return undefined
  return 'deliver a message that its link would lose, corrupt or deliver later'
}
