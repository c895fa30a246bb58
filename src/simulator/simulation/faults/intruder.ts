import { clone, cloneGraph } from '../../data/clone.ts'
import { equal } from '../../data/equal.ts'
import type { Intrusion } from '../../faults/fault.ts'
import { deriveDraw } from '../../kernel/random.ts'
import type { Network } from '../../network/network.ts'
import type { AnyMessage, NodeId } from '../../node/context.ts'
import type { RunRecorder } from '../recording/run-recorder.ts'
import type { Connections } from '../transport/connections.ts'
import type { IndexedMessage } from '../transport/pinned-network.ts'
import type { Transmission } from '../transport/transmission.ts'
import { corruptValue, type Leaf, listLeaves } from './corruption.ts'

/** Replacement values are taken from this many recent messages. */
const historyWindow = 64

// Indices of the independent random integers (draws) derived from one seed. The values are
// arbitrary, but changing them changes how stored plans replay.
const fieldDraw = 31
const replacementDraw = 32
const corruptionDraw = 33

/**
 * Returns a copy of a message with one field replaced by that field's value in another observed
 * message, or by a nearby value if all agree. The result is deterministic in `seed`.
 */
function tamperWith(
  message: AnyMessage,
  observed: readonly { readonly message: AnyMessage }[],
  seed: number,
): AnyMessage {
  const leaves = listPayloadLeaves(message)
  const leaf = leaves[(deriveDraw(seed, fieldDraw) >>> 0) % Math.max(1, leaves.length)]
  if (leaf === undefined) return clone(message)
  const { key, value } = leaf
  const others = observed
    .slice(-historyWindow)
    .flatMap((other) => listPayloadLeaves(other.message))
    .filter(
      (other) =>
        other.key === key && !equal(other.value, value) && typeof other.value === typeof value,
    )
  const other = others[(deriveDraw(seed, replacementDraw) >>> 0) % Math.max(1, others.length)]
  return leaf.replace(
    other ? other.value : corruptValue(value, deriveDraw(seed, corruptionDraw) >>> 0),
  )
}

/** Lists a message's primitive values, excluding `type` fields at any depth. */
function listPayloadLeaves(message: AnyMessage): Leaf[] {
  return listLeaves(message).filter(({ key }) => key !== 'type')
}

/**
 * A message that the attacker has seen. `from` and `to` are node indexes, and `call` is a request's
 * id, its negation for the reply, or 0.
 */
interface ObservedMessage extends IndexedMessage {
  readonly isOnConnection: boolean
}

/**
 * A man-in-the-middle attacker. Once enabled, it observes every message between machines. It can
 * replay, alter and forge messages, but knows no cryptographic keys.
 */
export class Intruder {
  private readonly observed: ObservedMessage[] = []
  /** Alterations waiting for a matching message. */
  private alterations: Extract<Intrusion, { type: 'alter' }>[] = []
  private readonly recorder: RunRecorder
  private readonly network: Network
  private readonly transmission: Transmission
  private readonly connections: Connections
  private readonly nodes: readonly NodeId[]

  constructor(
    recorder: RunRecorder,
    network: Network,
    transmission: Transmission,
    connections: Connections,
    nodes: readonly NodeId[],
  ) {
    this.recorder = recorder
    this.network = network
    this.transmission = transmission
    this.connections = connections
    this.nodes = nodes
  }

  /** Observes an outgoing message, and returns the message to transmit in its place. */
  intercept(
    from: number,
    to: number,
    message: AnyMessage,
    call: number,
    isOnConnection: boolean,
  ): AnyMessage {
    if (!this.network.crossesMachines(from, to)) return message
    this.observed.push({ from, to, message, call, isOnConnection })
    const next = this.alterations.find((alteration) => this.matches(alteration, { from, to }))
    if (next === undefined) return message
    this.alterations = this.alterations.filter((alteration) => alteration !== next)
    const { change } = next
    this.recorder.counters.countFault('alter')
    // A number is a seed for a random change; otherwise `change` holds the fields to overwrite.
    return typeof change === 'number'
      ? tamperWith(message, this.observed, change)
      : applyAlteration(message, change)
  }

  /** Performs an attack. Returns false if it has had no effect yet. */
  attack(intrusion: Intrusion): boolean {
    this.transmission.enableIntruder(this)
    switch (intrusion.type) {
      case 'replay': {
        const matching = this.observed.filter((candidate) => this.matches(intrusion, candidate))
        const replayed = matching.at(-1 - (intrusion.back ?? 0))
        return replayed !== undefined && this.injectMessage(replayed)
      }
      case 'alter':
        this.alterations.push(intrusion)
        // It is counted when a message is actually altered.
        return false
      case 'forge': {
        const forged = this.forge(intrusion)
        return forged !== null && this.injectMessage(forged)
      }
      default:
        return intrusion satisfies never
    }
  }

  cancelPendingTampering(): void {
    this.alterations = []
  }

  private forge(intrusion: Extract<Intrusion, { type: 'forge' }>): ObservedMessage | null {
    const { message } = intrusion
    // A number is a seed: it selects an observed message and how to tamper with it.
    if (typeof message !== 'number') {
      const from = this.nodes.indexOf(intrusion.from!)
      const to = this.nodes.indexOf(intrusion.to!)
      return {
        from,
        to,
        message: cloneGraph(message).copy,
        call: 0,
        isOnConnection: this.connections.areConnected(from, to),
      }
    }
    const matching = this.observed.filter((candidate) => this.matches(intrusion, candidate))
    const template = matching[message % Math.max(1, matching.length)]
    return template === undefined
      ? null
      : { ...template, message: tamperWith(template.message, this.observed, message) }
  }

  /**
   * Delivers a message now, on its claimed link or connection. Returns false if that route is
   * unavailable.
   */
  private injectMessage({ from, to, message, call, isOnConnection }: ObservedMessage): boolean {
    const { recorder, network, connections, transmission } = this
    if (!network.crossesMachines(from, to) || network.isBlocked(from, to)) return false
    if (isOnConnection && !connections.areConnected(from, to)) return false
    const type = recorder.types.find(message.type) ?? recorder.types.add(message.type)
    const sent = recorder.transformsMessages
      ? recorder.prepareMessage(null, message, type.sent)
      : message
    type.sent++
    if (isOnConnection)
      connections.injectMessage(from, to, {
        type,
        message: sent,
        call,
        cause: recorder.currentEntry,
      })
    else transmission.injectMessage(type, { from, to, message: sent, call })
    return true
  }

  private matches(
    endpoints: { from?: NodeId; to?: NodeId },
    { from, to }: Pick<IndexedMessage, 'from' | 'to'>,
  ): boolean {
    return (
      (endpoints.from === undefined || endpoints.from === this.nodes[from]) &&
      (endpoints.to === undefined || endpoints.to === this.nodes[to])
    )
  }
}

/** Overwrites fields of a message or, for a nested protocol's envelope, of the inner message. */
function applyAlteration(
  message: AnyMessage,
  change: Readonly<Record<string, unknown>>,
): AnyMessage {
  const { message: inner } = message as { readonly message?: AnyMessage }
  const isEnvelope = inner?.type !== undefined && message.type.endsWith(`.${inner.type}`)
  return {
    ...message,
    ...(isEnvelope ? { message: applyAlteration(inner, change) } : cloneGraph(change).copy),
  } as AnyMessage
}
