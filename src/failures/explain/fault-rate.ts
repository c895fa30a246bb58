import { FaultModel } from '../../search/fault-model/fault-model.ts'
import { parseGuidedRunNumber } from '../../search/runs/run-name.ts'
import { faultTraits } from '../../simulator/faults/traits.ts'
import { formatTime, type Micros } from '../../simulator/kernel/time.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { selectVariant } from '../../simulator/simulation/scenario/swarm.ts'
import { simulate } from '../../simulator/simulation/simulate.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'
import { formatPinKey } from '../../simulator/simulation/transport/pinned-network.ts'
import { listScriptEntries } from '../plans/script.ts'
import { readSteeringNote } from '../steps/steering.ts'

/**
 * Returns a line if the plan of a guided run has faults that come faster than the scenario declares,
 * since the protocol may assume that rate. The messages that it loses count as the fewest partitions
 * or degradations that could have lost them, except those that only shorten the run.
 * @param run The plan's run with its sent messages, if the caller has it.
 */
export function describeFaultRate(scenario: Scenario, plan: Plan, run?: Run): string[] {
  if (parseGuidedRunNumber(plan.seed) === null) return []
  const faultModel = new FaultModel(selectVariant(scenario, plan))
  const { context, templates } = faultModel
  const lossTimes = listLossTimes(scenario, plan, run)
  for (const generator of new Set(templates.sampled.map(({ limits }) => limits.generator))) {
    const samples = templates.sampled.filter(({ limits }) => limits.generator === generator)
    for (const [type, { fault, limits }] of new Map(samples.map((one) => [one.fault.type, one]))) {
      const every = generator.ranges?.(fault, context).every ?? 0
      const starts = plan.faults
        .filter(
          (timed) =>
            timed.fault.type === type &&
            faultModel.origins.listGenerators(timed.fault).includes(generator) &&
            !faultModel.isScripted(timed),
        )
        .map(({ at }) => at)
      if (faultTraits[type].canLoseMessages)
        for (const time of lossTimes)
          if (!starts.some((start) => start <= time && time <= start + limits.durations[1]))
            starts.push(time)
      starts.sort((a, b) => a - b)
      const gap = Math.min(...starts.slice(1).map((start, index) => start - starts[index]!))
      if (gap < every / 2)
        return [
          `This guided run has faults ${formatTime(gap)} apart, faster than ${generator.name}() declares (about every ${formatTime(every)}).`,
        ]
    }
  }
  return []
}

function listLossTimes(scenario: Scenario, plan: Plan, run: Run | undefined): Micros[] {
  const pins = [...(plan.pins ?? []), ...(plan.network?.pins ?? [])]
  if (pins.every(({ arrivals }) => arrivals.length > 0)) return []
  const replay = run ?? simulate(scenario, { plan, recordSent: true })
  const { sent = [] } = replay
  const necessary = readSteeringNote(replay)?.necessary
  const needed = necessary
    ? listScriptEntries(plan).pin.filter((_, index) => necessary.has(`pin#${index + 1}`))
    : pins
  const lost = new Set(needed.filter(({ arrivals }) => arrivals.length === 0).map(formatPinKey))
  return sent.filter((message) => lost.has(formatPinKey(message))).map(({ at }) => at)
}
