// Turns the parameters of one run of the key-value suite into its settings and its steps.

import { nameServers } from '../../../../protocols/conformance/suite.ts'
import type { Random } from '../../../../simulator/kernel/random.ts'
import type { Micros } from '../../../../simulator/kernel/time.ts'
import type { Parameters } from '../../../../simulator/simulation/scenario/scenario.ts'
import { scaleProfile } from '../profile-settings.ts'
import {
  changesMembers,
  drawEpisodes,
  drawRequests,
  isEpisode,
  isRoughEpisode,
} from './episodes.ts'
import type { RunSettings, Suite } from './settings.ts'
import type { Step } from './steps.ts'

/** The new servers of a run that changes the members, unless it takes more to replace all. */
const sparesMin = 3

/** The seed, and the value of `faults`, of the run that tries the adapter out. */
export const adapterCheck = 'adapter-check'

export function selectSettings(
  suite: Suite & Pick<RunSettings, 'latencyMin'>,
  deadline: Micros,
  parameters: Parameters,
): RunSettings {
  const { adapter, timeout } = suite
  const start = adapter.setup ? computeSetupTime(deadline, timeout) : 0
  const length = scaleProfile(parameters, timeout).stableAt
  const isAdapterCheck = parameters.faults === adapterCheck
  const faultPeriod =
    isAdapterCheck || isEpisode(String(parameters.faults)) ? null : { start, end: start + length }
  const count = Number(parameters.servers)
  const hasSpares =
    adapter.addServer && (isAdapterCheck || changesMembers(String(parameters.faults)))
  return {
    ...suite,
    nodes: nameServers(count),
    spares: hasSpares ? nameServers(count + Math.max(count, sparesMin)).slice(count) : [],
    delayMax: Number(parameters.delay) * timeout,
    faultPeriod,
    isAdapterCheck,
    faults: String(parameters.faults),
    isRough: isRoughEpisode(String(parameters.faults)),
    // With exponential backoff, a retry can be as far away as the first fault.
    deadline: deadline + (faultPeriod ? length : 0),
  }
}

/** A third of the deadline, rounded up to the period of the profile `split-votes`. */
function computeSetupTime(deadline: Micros, timeout: Micros): Micros {
  const period = 4 * timeout
  return period * Math.ceil(deadline / 3 / period)
}

/** @param faults The option `swarm.faults`, from which the episodes after the first are drawn. */
export function drawSteps(
  random: Random,
  { adapter, tolerates, timeout, nodes, faultPeriod, faults: name }: RunSettings,
  faults: readonly string[],
  episodeCount: number,
): Step[] {
  const adapt = (step: Step): Step =>
    step.type === 'cas' && !adapter.cas ? { ...step, type: 'put' } : step
  if (!isEpisode(name))
    return faultPeriod
      ? drawRequests(random, faultPeriod.start / timeout, faultPeriod.end / timeout).map(adapt)
      : []
  // A saved failure has its own episode, which `swarm.faults` may no longer list.
  const listed = faults.some(isEpisode) ? faults.filter(isEpisode) : [name]
  // Only the first episode decides whether a run has servers to add.
  const candidates = listed.filter((other) => !changesMembers(other))
  const length = candidates.length > 0 ? episodeCount - 1 : 0
  const further = Array.from({ length }, () => random.pick(candidates))
  return drawEpisodes(random, [name, ...further], nodes.length, tolerates).map(adapt)
}
