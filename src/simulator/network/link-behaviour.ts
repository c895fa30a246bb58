import type { Bytes } from '../kernel/bytes.ts'
import { mix } from '../kernel/mix.ts'
import type { PerMillion } from '../kernel/probability.ts'
import { drawSalt } from '../kernel/random.ts'
import type { Micros } from '../kernel/time.ts'
import { createLatencySampler, type Latency, type LatencySampler } from './latency.ts'

/** The behaviour of one direction of a link, as plain data. */
export interface LinkOptions {
  /**
   * One-way latency.
   * @defaultValue `uniform(us(500), ms(5))`
   */
  readonly latency: Latency
  /**
   * Probability of loss, in parts per million.
   * @defaultValue 0
   */
  readonly loss: PerMillion
  /**
   * Probability of duplication, in parts per million. Each copy has its own latency.
   * @defaultValue 0
   */
  readonly duplication: PerMillion
  /**
   * Probability of corruption, in parts per million.
   * @defaultValue 0
   */
  readonly corruption: PerMillion
  /**
   * `detected`: a checksum reveals the corruption. `silent`: one payload field changes unnoticed.
   * @defaultValue `'detected'`
   */
  readonly corruptionIs: 'detected' | 'silent'
  /**
   * `free`: messages may overtake each other. `fifo`: they arrive in order, as over TCP.
   * @defaultValue `'free'`
   */
  readonly order: 'free' | 'fifo'
  /**
   * Bytes per second, with an unbounded send queue; `null` for no limit.
   * @defaultValue null
   */
  readonly bandwidth: Bytes | null
}

// Salts that derive independent decisions from a message's single draw. The latency uses the draw
// itself.
const lossSalt = drawSalt(1)
const duplicationSalt = drawSalt(2)
const secondLatencySalt = drawSalt(3)
const corruptionSalt = drawSalt(4)
const int32Min = -2_147_483_648

/**
 * Turns a message's draw (its one random 32-bit integer) into its latency, loss, duplication and
 * corruption. Immutable, and shared by links with equal options.
 */
export class LinkBehaviour {
  readonly isFifo: boolean
  /** Bytes per second; `null` for no limit. */
  readonly bandwidth: number | null
  readonly corruptionIsSilent: boolean
  /** Whether every message takes exactly `latencyMin`, with no faults or queueing. */
  readonly isDeterministic: boolean
  /** The lower bound of a uniform or constant latency, which is computed without a sampler. */
  readonly latencyMin: Micros
  private readonly latencyScale: number
  private readonly sample: LatencySampler | null
  /** Whether the link has neither FIFO order nor a bandwidth limit. */
  private readonly hasNoQueueing: boolean
  // A fault occurs if its derived draw is below the bound.
  private readonly lossBound: number
  private readonly duplicationBound: number
  private readonly corruptionBound: number

  constructor(options: LinkOptions) {
    const range = getUniformRange(options.latency)
    this.sample = range === null ? createLatencySampler(options.latency) : null
    this.latencyMin = range?.min ?? 0
    this.latencyScale = range === null ? 0 : (range.max - range.min + 1) / 4_294_967_296
    this.lossBound = toBound(options.loss)
    this.duplicationBound = toBound(options.duplication)
    this.corruptionBound = toBound(options.corruption)
    const hasRandomFaults = options.loss > 0 || options.duplication > 0 || options.corruption > 0
    this.isFifo = options.order === 'fifo'
    this.bandwidth = options.bandwidth
    this.hasNoQueueing = !this.isFifo && this.bandwidth === null
    this.isDeterministic =
      this.hasNoQueueing && !hasRandomFaults && range !== null && range.min === range.max
    this.corruptionIsSilent = options.corruptionIs === 'silent'
  }

  /**
   * Returns the latency in µs, or −1 if the message is lost, duplicated, corrupted or subject to
   * queueing.
   */
  fastPathLatency(draw: number): Micros {
    const { lossBound, duplicationBound } = this
    if (
      this.hasNoQueueing === false ||
      (lossBound !== int32Min && (mix(draw ^ lossSalt) ^ int32Min) < lossBound) ||
      (duplicationBound !== int32Min &&
        (mix(draw ^ duplicationSalt) ^ int32Min) < duplicationBound) ||
      (this.corruptionBound !== int32Min && this.corrupts(draw))
    )
      return -1
    return this.latency(draw)
  }

  loses(draw: number): boolean {
    return isBelowBound(draw, lossSalt, this.lossBound)
  }

  duplicates(draw: number): boolean {
    return isBelowBound(draw, duplicationSalt, this.duplicationBound)
  }

  corrupts(draw: number): boolean {
    return isBelowBound(draw, corruptionSalt, this.corruptionBound)
  }

  /** Returns the latency in µs for a draw. */
  latency(draw: number): Micros {
    const bits = draw >>> 0
    return this.sample === null
      ? this.latencyMin + Math.floor(bits * this.latencyScale)
      : this.sample(bits)
  }
}

/**
 * Converts a probability to a bound on signed 32-bit draws. Draws are signed because V8 does not
 * box those.
 */
function toBound(probability: PerMillion): number {
  return Math.ceil(probability * 4294.967296) + int32Min
}

/** Whether the draw derived with `salt` is below `bound`. */
const isBelowBound = (draw: number, salt: number, bound: number): boolean =>
  bound > int32Min && (mix(draw ^ salt) ^ int32Min) < bound

/** Derives the draw for the latency of a duplicated message's second copy. */
export function deriveDuplicateDraw(draw: number): number {
  return mix(draw ^ secondLatencySalt)
}

/** Returns the bounds of a uniform or constant distribution; otherwise `null`. */
function getUniformRange(latency: Latency): { min: Micros; max: Micros } | null {
  if (latency.type === 'uniform') return latency
  return latency.type === 'constant' ? { min: latency.latency, max: latency.latency } : null
}
