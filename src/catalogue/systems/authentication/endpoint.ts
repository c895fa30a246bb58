// Authenticates messages with a MAC (`seal`), and verifies them with replay protection (`unseal`).
// The `…WithRules` variants take rules that a planted bug may have replaced.

import {
  isFresh,
  newWindow,
  type ReplayWindow,
} from '../../../protocols/problems/authenticated-messages.ts'
import { getOrCreate } from '../../../simulator/data/collections.ts'
import { getField, setField } from '../../../simulator/data/kind.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import type { AnyMessage, NodeId } from '../../../simulator/node/context.ts'
import { hmac } from '../../../simulator/node/hmac.ts'
import * as is from '../../../simulator/options/checks.ts'
import { type Rules, rules } from './rules.ts'

/**
 * A message with a MAC (`tag`) over its sender, receiver, number and content. It is not encrypted.
 */
export interface Sealed<Content extends AnyMessage = AnyMessage> {
  readonly type: 'sealed'
  readonly from: NodeId
  /** For routing only: the receiver verifies the MAC with its own id. */
  readonly to: NodeId
  /** Index of the secret that the key is derived from. */
  readonly keyId: number
  /** Sequence number, counted per sender and receiver from 1. */
  readonly number: number
  readonly content: Content
  readonly tag: string
}

/** The result of verifying a message. */
export type SealVerdict = 'accepted' | 'forged' | 'replayed' | 'too old' | 'under a retired key'

/** Settings that all communicating endpoints must share. */
export interface EndpointOptions {
  /** Shared secrets for deriving keys, in the order in which `changeKey` rotates through them. */
  readonly secrets: readonly string[]
  /**
   * Size of the replay window: a message this far behind the highest number is too old.
   * @defaultValue 64
   */
  readonly windowSize?: number
}

/** A receiver's replay-protection state for one sender. */
export interface Inbound extends ReplayWindow {
  /**
   * The lowest sequence number seen under each key. From that number on, earlier keys are rejected.
   */
  readonly firstUnderKey: Record<number, number>
}

/**
 * One node's state for all its authenticated channels. Plain data, meant for a persistent field.
 */
export interface Endpoint extends Required<EndpointOptions> {
  readonly self: NodeId
  /** Index of the secret used for outgoing messages. */
  keyId: number
  /** The last sequence number sent to each receiver. */
  readonly sent: Record<NodeId, number>
  inbound: Record<NodeId, Inbound>
}

export const endpointOptions = { secrets: is.names(), windowSize: is.integer({ default: 64 }) }

/**
 * Creates an endpoint with no history.
 * @throws UsageError if the options are invalid.
 */
export function newEndpoint(self: NodeId, options: EndpointOptions): Endpoint {
  return {
    ...is.settings(endpointOptions)(options, 'newEndpoint'),
    self,
    keyId: 0,
    sent: {},
    inbound: {},
  }
}

/** Authenticates a message: assigns the next sequence number and computes the MAC. */
export function seal<Content extends AnyMessage>(
  endpoint: Endpoint,
  to: NodeId,
  content: Content,
): Sealed<Content> {
  return sealWithRules(rules, endpoint, to, content)
}

/**
 * Verifies a received message. Use the content only if the result is `accepted`; no other result
 * changes the endpoint.
 */
export function unseal(endpoint: Endpoint, sealed: Sealed): SealVerdict {
  return unsealWithRules(rules, endpoint, sealed)
}

/**
 * Rotates to the next secret.
 * @throws UsageError if there is none.
 */
export function changeKey(endpoint: Endpoint): void {
  if (endpoint.keyId + 1 === endpoint.secrets.length)
    throw new UsageError(
      `Expected changeKey at ${endpoint.self} to find another of its secrets, got the last of ${endpoint.secrets.length}; list more.`,
    )
  endpoint.keyId++
}

/** Saves one of the two HMACs per message. It is emptied when full, as forgeries can name any id. */
const derivedKeys = new Map<string, string>()
const maxDerivedKeys = 1_024

function deriveKey(secret: string, nodeIds: readonly NodeId[]): string {
  // The lengths keep the cache key unambiguous.
  const cacheKey = `${nodeIds.map((id) => `${id.length}:${id}`).join('')} ${secret}`
  if (derivedKeys.size === maxDerivedKeys) derivedKeys.clear()
  return getOrCreate(derivedKeys, cacheKey, () => hmac(secret, nodeIds))
}

function computeTag(
  activeRules: Rules,
  { secrets }: Endpoint,
  { from, to, keyId, number, content }: Omit<Sealed, 'tag'>,
): string {
  const boundNodeIds = activeRules.ends(from, to)
  return hmac(deriveKey(secrets[keyId]!, boundNodeIds), [
    boundNodeIds,
    activeRules.signedNumber(number),
    content,
  ])
}

export function sealWithRules<Content extends AnyMessage>(
  activeRules: Rules,
  endpoint: Endpoint,
  to: NodeId,
  content: Content,
): Sealed<Content> {
  const { self: from, keyId, sent } = endpoint
  const number = (getField(sent, to) ?? 0) + 1
  setField(sent, to, number)
  const message = { type: 'sealed', from, to, keyId, number, content } as const
  return { ...message, tag: computeTag(activeRules, endpoint, message) }
}

export function unsealWithRules(
  activeRules: Rules,
  endpoint: Endpoint,
  sealed: Sealed,
): SealVerdict {
  if (!isWellFormed(sealed, endpoint)) return 'forged'
  const isAuthentic = activeRules.tagsMatch(
    sealed.tag,
    computeTag(activeRules, endpoint, { ...sealed, to: endpoint.self }),
  )
  if (isAuthentic) return checkReplayWindow(endpoint, sealed)
  if (activeRules.movesWindowFirst()) checkReplayWindow(endpoint, sealed)
  return 'forged'
}

function isWellFormed(
  { from, keyId, number, content, tag }: Sealed,
  { secrets }: Endpoint,
): boolean {
  return (
    [from, tag, content?.type].every((text) => typeof text === 'string') &&
    [keyId, number].every(Number.isSafeInteger) &&
    keyId in secrets
  )
}

function checkReplayWindow(
  { inbound, windowSize }: Endpoint,
  { from, keyId, number }: Sealed,
): SealVerdict {
  const window = getField(inbound, from) ?? { ...newWindow(), firstUnderKey: {} }
  setField(inbound, from, window)
  if (
    Object.entries(window.firstUnderKey).some(
      ([laterKeyId, first]) => +laterKeyId > keyId && number >= first,
    )
  )
    return 'under a retired key'
  if (!isFresh(window, number, windowSize))
    return number <= window.highest - windowSize ? 'too old' : 'replayed'
  window.firstUnderKey[keyId] = Math.min(number, window.firstUnderKey[keyId] ?? number)
  return 'accepted'
}
