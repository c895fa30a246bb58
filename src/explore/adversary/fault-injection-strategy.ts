import { drawLogUniform } from '../../faults/generator.ts'
import type { Random } from '../../kernel/random.ts'
import type { Micros } from '../../kernel/time.ts'
import type { AllowedFaults, NodeFaultKind } from './allowed-faults.ts'

/**
 * The parameters of one fault-injection run. A field `xOneIn` of n means that x happens with
 * probability 1/n; 0 means never.
 */
export interface FaultInjectionStrategy {
  readonly faultKinds: readonly NodeFaultKind[]
  /** Fault duration in µs; `null` if each fault lasts until the next one. */
  readonly durationRange: readonly [min: Micros, max: Micros] | null
  /**
   * Odds of injecting a fault after a change of abstract state (a coarse summary, such as the
   * role).
   */
  readonly injectsAtChangeOneIn: number
  /** Odds of injecting a fault after any event. */
  readonly injectsAtEventOneIn: number
  /**
   * Percentage of faults that target the server that has sent the most messages since the last
   * fault.
   */
  readonly targetsBusiestPercent: number
  readonly injectionsMax: number
  /** Odds that a message is held, to be delivered right after its receiver changes state. */
  readonly holdsOneIn: number
  /** Percentage of held messages that are not also delivered on time. */
  readonly withholdsPercent: number
  /** Odds that a state change triggers the delivery of a held message. */
  readonly releasesOneIn: number
  /** Number of distinct values that a randomized timer may take; 0 for no restriction. */
  readonly distinctTimerDelays: number
  /** Odds that a timer keeps its random delay despite `distinctTimerDelays`. */
  readonly unalignedTimerOneIn: number
  /** Run length as a percentage of the period in which the scenario injects faults. */
  readonly runLengthPercent: number
}

/**
 * Isolates or crashes one node at a time, usually the busiest or one that just changed state. The
 * previous target recovers at that moment, with stale state.
 */
function drawRollingFaultStrategy(
  random: Random,
  faultKinds: readonly NodeFaultKind[],
  { servers }: AllowedFaults,
): FaultInjectionStrategy {
  const first = faultKinds.slice(0, 1)
  return {
    faultKinds: random.pick([first, first, first, [random.pick(faultKinds)], faultKinds]),
    durationRange: null,
    // Larger clusters have more events per round, and must still make progress between faults.
    injectsAtChangeOneIn: drawLogUniform(random, servers.length + 1, 10 * servers.length),
    injectsAtEventOneIn: random.chance(5, 6)
      ? drawLogUniform(random, 10 * servers.length, 40 * servers.length)
      : 0,
    targetsBusiestPercent: random.pick([25, 75, 75, 100]),
    injectionsMax: 30,
    holdsOneIn: 0,
    withholdsPercent: 0,
    releasesOneIn: 0,
    distinctTimerDelays: random.pick([0, 2, 3, 4, 4]),
    unalignedTimerOneIn: 8,
    runLengthPercent: 60,
  }
}

/**
 * Injects faults shorter than a message latency right after state changes, while aligning timers
 * and redelivering old messages.
 */
function drawBriefFaultStrategy(
  random: Random,
  faultKinds: readonly NodeFaultKind[],
  { medianLatency, delaysMessages, repeatsMessages }: AllowedFaults,
): FaultInjectionStrategy {
  return {
    faultKinds: random.chance(1, 4) ? faultKinds : faultKinds.slice(0, 1),
    durationRange: [
      Math.ceil(medianLatency / 50),
      random.pick([Math.ceil(medianLatency / 3), Math.ceil(medianLatency / 3), 2 * medianLatency]),
    ],
    injectsAtChangeOneIn: random.int(2, 8),
    injectsAtEventOneIn: 0,
    targetsBusiestPercent: 0,
    injectionsMax: faultKinds.length === 0 ? 0 : 40,
    holdsOneIn: delaysMessages || repeatsMessages ? random.pick([1, 1, 1, 2, 4]) : 0,
    withholdsPercent: !repeatsMessages
      ? 100
      : delaysMessages
        ? random.pick([0, 0, 0, 10, 10, 40])
        : 0,
    releasesOneIn: random.pick([1, 1, 1, 2]),
    distinctTimerDelays: random.chance(1, 8) ? 2 : 1,
    unalignedTimerOneIn: random.pick([8, 16]),
    runLengthPercent: 25,
  }
}

export function drawFaultInjectionStrategy(
  random: Random,
  allowedFaults: AllowedFaults,
): FaultInjectionStrategy {
  const { targets } = allowedFaults
  const filterAllowed = (faultKinds: readonly NodeFaultKind[]) =>
    faultKinds.filter((kind) => targets[kind].length > 0)
  const longKinds = filterAllowed(['cut', 'cut one way', 'crash'])
  const briefKinds = filterAllowed(['crash', 'pause'])
  const usesBriefFaults = longKinds.length === 0 || (briefKinds.length > 0 && random.chance(1, 2))
  return usesBriefFaults
    ? drawBriefFaultStrategy(random, briefKinds, allowedFaults)
    : drawRollingFaultStrategy(random, longKinds, allowedFaults)
}
