// What each option of a link forces upon every message. A pin overrides all of them, so a search that
// chooses a pin must keep these rules itself. Otherwise code that relies on its network would fail.

import type { Bytes } from '../../simulator/kernel/bytes.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import { getLatencyRange } from '../../simulator/network/latency.ts'
import { getTransferTime } from '../../simulator/network/link.ts'
import type { LinkOptions } from '../../simulator/network/link-behaviour.ts'

/** What a link is certain to do to one message. Times are in µs. */
export interface LinkGuarantee {
  readonly latencyMin: Micros
  /** For how long the message occupies the link, so that the next one must wait. */
  readonly transferTime: Micros
  readonly isLost: boolean
  readonly isCorrupted: boolean
}

/** The part of a guarantee that one option gives. */
type LinkRule = (getSize: () => Bytes) => Partial<LinkGuarantee>

const certainty = 1_000_000

/** A new option of links does not compile without a row here. `null`: its value forces nothing. */
const rules: {
  readonly [Name in keyof LinkOptions]: (value: LinkOptions[Name]) => LinkRule | null
} = {
  latency: (latency) => () => ({ latencyMin: getLatencyRange(latency)[0] }),
  bandwidth: (rate) =>
    rate === null ? null : (getSize) => ({ transferTime: getTransferTime(getSize(), rate) }),
  loss: (loss) => (loss < certainty ? null : () => ({ isLost: true })),
  corruption: (corruption) => (corruption < certainty ? null : () => ({ isCorrupted: true })),
  // It only says how a message is corrupted.
  corruptionIs: () => null,
  // No code can count on a second copy, which a crash or a partition may take.
  duplication: () => null,
  // A `delay` fault may break it, so `AllowedDeliveries` decides whether a message may be overtaken.
  order: () => null,
}

/** Lists the rules of those options that are set. */
export function listLinkRules(options: Partial<LinkOptions>): LinkRule[] {
  const getRule = <Name extends keyof LinkOptions>(name: Name) => {
    const value: LinkOptions[Name] | undefined = options[name]
    return value === undefined ? null : rules[name](value)
  }
  return (Object.keys(rules) as (keyof LinkOptions)[]).flatMap((name) => getRule(name) ?? [])
}

export function getGuarantee(options: LinkOptions, getSize: () => Bytes): LinkGuarantee {
  const none = { latencyMin: 0, transferTime: 0, isLost: false, isCorrupted: false }
  return Object.assign(none, ...listLinkRules(options).map((rule) => rule(getSize)))
}

/** Returns what both guarantees promise. */
export function intersectGuarantees(a: LinkGuarantee, b: LinkGuarantee): LinkGuarantee {
  return {
    latencyMin: Math.min(a.latencyMin, b.latencyMin),
    transferTime: Math.min(a.transferTime, b.transferTime),
    isLost: a.isLost && b.isLost,
    isCorrupted: a.isCorrupted && b.isCorrupted,
  }
}
