// A saved failure may have a fault that no search of its test can inject: a pin that has become late
// (see `late-pins.ts`), or an outage beyond its generator's budget, which releases up to 0.7.0 saved
// for scenarios with several generators. Correct code would fail, so a replay skips these. A wrong
// skip could hide the bug, so a fault stays in case of doubt.

import { FaultModel } from '../../search/fault-model/fault-model.ts'
import { indexLinkPins, mayEndFaults } from '../../search/fault-model/late-pins.ts'
import { getOriginalSeed, parseGuidedRunNumber } from '../../search/runs/run-name.ts'
import { describeFault } from '../../simulator/faults/describe.ts'
import type { TimedFault } from '../../simulator/faults/fault.ts'
import { formatTime } from '../../simulator/kernel/time.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { selectVariant } from '../../simulator/simulation/scenario/swarm.ts'
import { simulate } from '../../simulator/simulation/simulate.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'
import { formatPinKey, type Pin } from '../../simulator/simulation/transport/pinned-network.ts'
import type { FailureRecord } from '../replay/failure-record.ts'
import { acceptsPlan } from '../replay/original-plan.ts'
import { replayUnchanged } from '../replay/replay.ts'

/**
 * Whether the user or `verify` may have chosen a failure's pins, without regard to the end of the
 * faults. Such a failure keeps its late pins.
 */
export function hasExplicitPins(scenario: Scenario, failure: FailureRecord): boolean {
  const { plan, original } = failure
  // `verify` ignores `healAt`, and no search begins with a pinned network.
  if (plan.interactive || (original?.network && scenario.healAt !== null)) return true
  if (original && !original.network && (!original.pins || isGuided(original))) return false
  // If the run has changed, the edit has made the pin late.
  return replayUnchanged(scenario, failure).outcome === 'reproduced'
}

function isGuided({ seed }: Plan): boolean {
  return parseGuidedRunNumber(getOriginalSeed(seed)) !== null
}

/**
 * Returns the plan of a run without its late pins, and a clause that describes the first; `null` if
 * it has none. The run of that plan may get further, and meet others.
 */
export function skipLatePins(
  declared: Scenario,
  { plan, endedAt }: Run,
): { readonly plan: Plan; readonly reason: string } | null {
  const scenario = selectVariant(declared, plan)
  const pins = indexLinkPins(plan)
  if (pins.size === 0 || !mayEndFaults(scenario, endedAt)) return null
  const { sent = [], healedAt } = simulate(
    { ...scenario, holds: [], violates: [], reaches: [] },
    { plan, until: endedAt, recordSent: true },
  )
  if (healedAt === undefined) return null
  const faultModel = new FaultModel(scenario)
  const replacements = new Map<Pin, Pin[]>()
  let reason: string | undefined
  for (const message of sent) {
    const pin = pins.get(formatPinKey(message))
    if (pin === undefined) continue
    const restricted = faultModel.restrictLatePin(pin, plan.seed, message.at, healedAt)
    if (restricted === pin) continue
    replacements.set(pin, restricted === null ? [] : [restricted])
    const event =
      restricted === null ? `is sent at ${formatTime(message.at)},` : 'would arrive long'
    const cause = healedAt === scenario.healAt ? 'healAt' : 'sim.endFaults()'
    reason ??= `its pinned message ${pin.from} → ${pin.to} #${pin.nth} ${event} after ${cause} has ended the faults`
  }
  if (reason === undefined) return null
  const { network } = plan
  const kept = (network?.pins ?? plan.pins!).flatMap((pin) => replacements.get(pin) ?? pin)
  return {
    plan: { ...plan, ...(network ? { network: { ...network, pins: kept } } : { pins: kept }) },
    reason,
  }
}

/**
 * Returns a failure without the outages by which shrinking or a guided run exceeded a budget, and a
 * clause that describes the first; `null` if it has none.
 */
export function skipExcessOutages(
  scenario: Scenario,
  failure: FailureRecord,
): { readonly failure: FailureRecord; readonly reason: string } | null {
  // The steps and the schedule would bring the outages back.
  const { steps: _steps, schedule: _schedule, plan, original, ...rest } = failure
  const ofPlan = listExcessOutages(scenario, plan)
  const ofOriginal = original ? listExcessOutages(scenario, original) : ofPlan
  const [first] = [...ofPlan, ...ofOriginal]
  if (first === undefined) return null
  // Only guided runs under `together` have exceeded a budget before shrinking. Otherwise the user has
  // written the original, or has lowered a budget since.
  const hasTogether = selectVariant(scenario, plan).faults.some(
    (source) => 'generate' in source && source.name === 'together',
  )
  if (ofOriginal.length > 0 && !(hasTogether && isGuided(plan))) return null
  const remove = (from: Plan, excess: readonly TimedFault[]) => ({
    ...from,
    faults: from.faults.filter((timed) => !excess.includes(timed)),
  })
  return {
    failure: {
      ...(ofPlan.length > 0 ? rest : failure),
      plan: remove(plan, ofPlan),
      ...(original && { original: remove(original, ofOriginal) }),
    },
    reason: `'${describeFault(first.fault)}' at ${formatTime(first.at)} takes down more nodes at once than its generator allows`,
  }
}

function listExcessOutages(declared: Scenario, plan: Plan): TimedFault[] {
  if (plan.interactive || !acceptsPlan(declared, plan)) return []
  return new FaultModel(selectVariant(declared, plan)).listForbiddenOutages(plan.faults)
}
