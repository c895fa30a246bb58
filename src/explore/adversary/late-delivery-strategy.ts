import { drawLogUniform } from '../../faults/generator.ts'
import type { Random } from '../../kernel/random.ts'
import type { Micros } from '../../kernel/time.ts'
import type { AllowedFaults } from './allowed-faults.ts'

/**
 * The parameters of one late-delivery run, which archives messages, disrupts servers (crashes or
 * isolates them), and then delivers bursts of stale messages. A field `xOneIn` of n means that x
 * happens with probability 1/n; 0 means never.
 */
export interface LateDeliveryStrategy {
  /**
   * A guess at the protocol's failure-detection timeout in µs. All durations are relative to it.
   */
  readonly timeout: Micros
  /** The typical time between two disruptions in µs. */
  readonly disruptionInterval: Micros
  /** Odds that a message type is archived. */
  readonly archivesTypeOneIn: number
  /** Odds that the first archived message after its sender's role change is withheld. */
  readonly withholdsOneIn: number
  /** The maximum number of late messages in one burst. */
  readonly burstMax: number
  /** Whether all messages of a burst have the same type. */
  readonly isBurstOneType: boolean
  /** How many bursts are delivered during each partition. */
  readonly burstsPerPartition: number
  /** Odds that a reply to a late message is lost. */
  readonly losesReplyOneIn: number
  /** Odds that a role change triggers a burst. */
  readonly burstsAtChangeOneIn: number
  /** Odds that a role change triggers a crash or a partition. */
  readonly disruptsAtChangeOneIn: number
  /** Odds that a partition leaves a link intact. */
  readonly sparesLinkOneIn: number
  /** The maximum delay between the start of a partition and the failure of each link, in µs. */
  readonly linkFailureDelayMax: Micros
  /** Whether disruptions include crashes as well as partitions. */
  readonly crashes: boolean
  /** The one node that loses its disk when it crashes. */
  readonly wipedNode: string | null
}

/** Draws a strategy that stays within what the scenario allows. */
export function drawLateDeliveryStrategy(
  random: Random,
  allowedFaults: AllowedFaults,
): LateDeliveryStrategy {
  const { medianLatency, end, targets, wipes, lateDelivery } = allowedFaults
  const timeoutMax = Math.max(1, Math.floor(end / 12))
  const timeout = drawLogUniform(
    random,
    Math.min(timeoutMax, Math.max(1, 24 * medianLatency)),
    timeoutMax,
  )
  const wipedNode = wipes.nodes.length > 0 && random.chance(2, 3) ? random.pick(wipes.nodes) : null
  return {
    timeout,
    disruptionInterval: Math.ceil(timeout * random.pick([0.5, 0.5, 1, 2])),
    archivesTypeOneIn: random.pick([1, 1, 2, 3]),
    withholdsOneIn: lateDelivery.withholds
      ? random.pick(lateDelivery.repeats ? [0, 0, 2, 4] : [2, 4])
      : 0,
    burstMax: random.pick([2, 6, 20]),
    isBurstOneType: random.chance(1, 2),
    burstsPerPartition: random.pick([0, 3, 10]),
    losesReplyOneIn: targets.cut.length > 0 ? random.pick([0, 0, 2, 3]) : 0,
    burstsAtChangeOneIn: random.pick([0, 1, 2, 4]),
    disruptsAtChangeOneIn: random.pick([0, 3, 8]),
    sparesLinkOneIn: random.pick([0, 2, 3]),
    linkFailureDelayMax: Math.floor(timeout * random.pick([0, 0, 0.5, 1.5])),
    crashes: wipedNode !== null || targets.cut.length === 0 || random.chance(1, 4),
    wipedNode,
  }
}
