/**
 * Checks of the arguments that handlers pass to `ctx`, shared by the simulator and the model
 * checker.
 */
import { formatValue } from '../data/format.ts'
import { isRecord } from '../data/kind.ts'
import { UsageError } from '../kernel/errors.ts'
import { type Micros, roundDelay } from '../kernel/time.ts'
import { type Arrivals, isArrivals } from './arrivals.ts'
import type { AnyMessage, Delay, NodeId } from './context.ts'
import type { NodeSpec } from './definition.ts'

/** @throws UsageError unless the message has a type. */
export function checkMessage(message: AnyMessage): void {
  const type: unknown = message?.type
  if (typeof type !== 'string' || type === '')
    throw new UsageError(
      `Expected a message { type: '…', … }, got ${formatValue(message)}; a message is an object with a type, by which its handler is found.`,
    )
}

/** @throws UsageError unless the output has a type. */
export function checkOutput(value: AnyMessage): void {
  const type: unknown = value?.type
  if (typeof type !== 'string' || type === '')
    throw new UsageError(
      `Expected ctx.output(record) with a type, such as { type: 'decided', value }, got ${formatValue(value)}.`,
    )
}

/** @param call How the context was called, such as `send(to, …)`. */
export function throwUnknownNode(
  self: NodeId,
  call: string,
  given: unknown,
  nodes: readonly NodeId[],
): never {
  throw new UnknownNodeError(
    `Expected ctx.${call} at ${self} to name a node (${nodes.join(', ')}), got ${formatValue(given)}.`,
    given,
  )
}

/** A handler named a node that is not in the run. */
export class UnknownNodeError extends UsageError {
  /** What the handler gave as the node's name. */
  readonly node: unknown

  constructor(message: string, node: unknown) {
    super(message, { code: 'unknown-node' })
    this.node = node
  }
}

/** @throws UsageError if a node connects to itself. */
export function checkConnect(self: NodeId, to: NodeId): void {
  if (to === self)
    throw new UsageError(`Expected ctx.connect(to) at ${self} to name another node, got itself.`)
}

/** @throws UsageError unless the arguments of `ctx.after` have a delay, a name and a usable key. */
export function checkTimer(delay: Delay | Arrivals, timeout: string, key: string): void {
  const isValid = isDelay(delay) || isArrivals(delay)
  // All objects would have the same text, and so name one timer.
  if (!isValid || typeof timeout !== 'string' || isRecord(key))
    throwInvalidTimer(delay, timeout, key)
}

/** @param call How the context was called, such as `ctx.sleep(delay)`. */
export function throwInvalidDelay(call: string, delay: unknown): never {
  throw new UsageError(
    `Expected ${call} with a delay in whole µs, 0 or more, or a range [min, max] of those, got ${formatValue(delay)}; write ms(150), or Math.round(…).`,
  )
}

export function isDelay(delay: unknown): delay is Delay {
  if (typeof delay === 'number') return isTime(delay)
  if (!Array.isArray(delay) || delay.length !== 2) return false
  return isTime(delay[0]) && isTime(delay[1]) && roundDelay(delay[0]) <= roundDelay(delay[1])
}

export function isTime(time: Micros): boolean {
  return Number.isSafeInteger(roundDelay(time)) && time >= 0
}

// A separate function, to keep `checkTimer` small enough for V8 to inline.
function throwInvalidTimer(delay: unknown, timeout: unknown, key: unknown): never {
  if (typeof timeout !== 'string')
    throw new UsageError(
      `Expected ctx.after(delay, name) with the name of a handler under timeout, got (${formatValue(delay)}, ${formatValue(timeout)}).`,
    )
  if (isRecord(key))
    throw new UsageError(
      `Expected ctx.after(delay, '${timeout}', key) with a string as the key, got ${formatValue(key)}.`,
    )
  throwInvalidDelay(`ctx.after(delay, '${timeout}')`, delay)
}

/** @throws UsageError unless the value is a finite number. */
export function checkMeasurement(self: NodeId, name: string, value: number): void {
  if (!Number.isFinite(value))
    throw new UsageError(
      `Expected ctx.measure('${name}', value) at ${self} with a finite number, got ${String(value)}.`,
    )
}

/**
 * Checks a broadcast from a node without peers (other nodes of its kind). This is allowed in a
 * one-node cluster if the node's own kind handles the message or no kind does, and wherever peers
 * may be added later.
 *
 * @param specs All nodes that the scenario declares.
 * @throws UsageError if the message was evidently meant for another node kind.
 */
export function checkEmptyBroadcast(
  self: NodeId,
  { kind, definition }: NodeSpec,
  message: AnyMessage,
  specs: readonly NodeSpec[],
): void {
  checkMessage(message)
  const { type } = message
  if (definition.on.has(type) || specs.filter((spec) => spec.kind === kind).length > 1) return
  const receiver = specs.find((spec) => spec.definition.on.has(type))
  // A node written as a generator function (`run`) has no table of handlers, and may receive any
  // type.
  const isForGenerator =
    definition.run === null && specs.some((spec) => spec.definition.run !== null)
  if (receiver === undefined && !isForGenerator) return
  const hint = receiver === undefined ? '' : ` Nodes of the kind '${receiver.kind}' handle it.`
  throw new UsageError(
    `Expected ctx.broadcast({ type: '${type}' }) at ${self} to have a recipient, but its peers are the other nodes of the kind '${kind}', and there are none; list the recipients, as in ctx.broadcast(message, ['n1', 'n2']).${hint}`,
  )
}

/** Anything but a list of bytes would be written as zeros, or not at all. */
export function checkBytes(bytes: Uint8Array): void {
  if (
    typeof bytes !== 'object' ||
    bytes?.length === undefined ||
    Number.isNaN(Number(bytes[0] ?? 0))
  )
    throw new UsageError(
      `Expected ctx.disk to be given a Uint8Array, got ${formatValue(bytes)}; use encodeRecord.`,
    )
}

/** @throws UsageError if the offset is negative, `NaN` or missing. */
export function checkOffset(offset: number): void {
  if (!(offset >= 0))
    throw new UsageError(`Expected the offset of ctx.disk.write to be 0 or more, got ${offset}.`)
}

export function checkBuggifyLabel(label: string): void {
  if (typeof label !== 'string' || label === '')
    throw new UsageError(
      `Expected ctx.buggify(label) with a name for the code path, such as 'early snapshot', got ${JSON.stringify(label)}.`,
    )
}

export function throwNoPeers(self: NodeId): never {
  throw new UsageError(
    `Expected ctx.randomPeer() at a node that has peers, got ${self}, the only one of its kind; check ctx.peers.length first.`,
  )
}
