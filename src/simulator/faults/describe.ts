import { formatValue } from '../data/format.ts'
import { formatTime, type Micros } from '../kernel/time.ts'
import type { Latency } from '../network/latency.ts'
import type { LinkOptions } from '../network/link-behaviour.ts'
import type { PartitionShape } from '../network/partition.ts'
import { isFaultAction, tearPhrases } from './call-fault.ts'
import type { Delay } from './delay.ts'
import { formatRuntimeKind } from './early-timers.ts'
import {
  type CallFault,
  type Disconnect,
  type Fault,
  isPermanent,
  type TimedFault,
} from './fault.ts'
import { getActionTraits } from './message-actions.ts'
import { getKindAndName } from './outage.ts'

/**
 * Formats a fault as text that `parseFault` can read back: `crash n1 for 300 ms`,
 * `partition {n1 | n2 n3}`, `n2 → n3 clogged for 2 s`.
 */
export function describeFault(fault: Fault): string {
  if (isPermanent(fault))
    return `${describeFault({ ...fault, permanent: false } as Fault)} for ever`
  switch (fault.type) {
    case 'crash': {
      const loss = fault.losesUnsynced ? ' and lose all unsynced writes' : ''
      return `crash ${fault.node}${formatDuration(fault.lasts)}${loss}`
    }
    case 'pause': {
      const order = fault.timersFirst ? ' and then run its timers first' : ''
      return `pause ${fault.node}${formatDuration(fault.lasts)}${order}`
    }
    case 'kill':
    case 'wipe':
      return `${fault.type} ${fault.node}${formatDuration(fault.lasts)}`
    case 'restart':
    case 'resume':
    case 'add':
      return `${fault.type} ${fault.node}`
    case 'remove':
      return `remove ${fault.node}${fault.keepsDisk ? ', but keep its disk' : ''}`
    case 'slow':
      return `slow ${fault.node} down ${fault.factor} times${formatDuration(fault.lasts)}`
    case 'upgrade':
      return `upgrade ${fault.node} to ${fault.to}${formatDowntime(fault.lasts)}`
    case 'deploy': {
      const grace = fault.grace === undefined ? '' : ` with ${formatTime(fault.grace)} to exit`
      return `deploy ${fault.node}${grace}${formatDowntime(fault.lasts)}`
    }
    case 'disconnect':
      return describeDisconnect(fault)
    case 'partition':
      return `${describePartitionShape(fault.cut)}${formatDuration(fault.lasts)}`
    case 'clog':
      return `${formatNodes(fault.from)} → ${formatNodes(fault.to)} clogged${formatDuration(fault.lasts)}`
    case 'degrade':
      return `${formatLinks(fault.from, fault.to)}: ${describeLinkChange(fault.change)}${formatDuration(fault.lasts)}`
    case 'delay':
      return describeDelay(fault)
    case 'heal':
      return 'heal all links'
    case 'clockJump':
      return `set the clock of ${fault.node} ${formatTime(Math.abs(fault.by))} ${fault.by < 0 ? 'back' : 'forward'}`
    case 'clockDrift': {
      // The drift is in parts per million; `runs true` means none.
      const parts = Math.abs(fault.drift)
      const rate = parts < 1_000 ? `${parts} millionths` : `${parts / 10_000} %`
      const size = `${rate} too ${fault.drift < 0 ? 'slow' : 'fast'}`
      return `clock of ${fault.node} runs ${fault.drift === 0 ? 'true' : size}${formatDuration(fault.lasts)}`
    }
    case 'writeBack':
      return `write ${fault.file} of ${fault.node} back`
    case 'runtime':
      return `runtime of ${fault.node}: ${formatRuntimeKind(fault)}${formatDuration(fault.lasts)}`
    case 'disk':
    case 'database':
      return `${fault.type} of ${fault.node}: ${fault.fault}${formatDuration(fault.lasts)}`
    case 'outage':
      return `${fault.fault} ${getKindAndName(fault.place).join(' ')}${formatDuration(fault.lasts)}`
    case 'replay': {
      const { from, to, back = 0 } = fault
      return `replay the last message${back > 0 ? ` but ${back}` : ''}${formatEndpoints(from, to)}`
    }
    case 'alter':
      return `alter the next message${formatEndpoints(fault.from, fault.to)}: ${formatContent(fault.change)}`
    case 'forge':
      return `forge a message${formatEndpoints(fault.from, fault.to)}: ${formatContent(fault.message)}`
    case 'call':
      return describeCallFault(fault)
    default:
      return fault satisfies never
  }
}

/** Formats a fault with its time: `at 120 ms partition {n1 | n2 n3}`. */
export function describeTimedFault({ at, fault }: TimedFault): string {
  if (fault.type === 'call' && at === 0) return describeFault(fault)
  return `at ${formatTime(at)} ${describeFault(fault)}`
}

/** For example: drop the reply to `commit` #2 from api to db. */
function describeCallFault(fault: CallFault): string {
  const { from, to, name, nth, phase, after, before, tears, action } = fault
  const route = from === to ? `on ${from}` : `from ${from} to ${to}`
  const target = `${phase === 'reply' ? 'the reply to ' : ''}\`${name}\` #${nth} ${route}`
  if (!isFaultAction(action)) return getActionTraits(action).describe(action, target)
  const delay = after === undefined ? 'right' : formatTime(after)
  // Without a number, a fault of connections hits that of the call.
  const isOwn =
    action.type === 'disconnect' &&
    [action.from, action.to].every((node) => node === from || node === to)
  const text = isOwn
    ? describeFault(action).replace('all connections', 'the connection')
    : describeFault(action)
  if (tears) return `${text}, ${tearPhrases[tears]} ${target}`
  return `${text}, ${delay} ${before ? 'before' : 'after'} ${target}`
}

/**
 * Formats a delay fault, such as `delay the next 2 vote messages on n1 → all by 1 s for 50 ms`.
 * `by` is the extra delay, `lasts` the duration of the fault, and `where` a message predicate or
 * its index in the scenario's faults.
 */
function describeDelay({ message, from, to, where, count, duplicate, by, lasts }: Delay): string {
  const words = [
    duplicate ? 'repeat' : 'delay',
    count !== undefined && `the next ${count}`,
    message,
    count === 1 ? 'message' : 'messages',
    where !== undefined &&
      `chosen by ${typeof where === 'number' ? `faults[${where}]` : 'a predicate'}`,
    `on ${formatLinks(from, to)} ${duplicate ? 'after' : 'by'} ${formatTime(by)}${formatDuration(lasts)}`,
  ]
  return words.filter(Boolean).join(' ')
}

function describeDisconnect({ how, from, to, connection, afterBytes, lasts }: Disconnect): string {
  const subject = connection === undefined ? 'all connections' : `connection ${connection}`
  const after = afterBytes === undefined ? '' : ` after byte ${afterBytes}`
  return `${how} ${subject} of ${from} → ${to}${after}${formatDuration(lasts)}`
}

function describePartitionShape(cut: PartitionShape): string {
  switch (cut.shape) {
    case 'groups':
      return `partition ${formatGroups(cut.groups)}`
    case 'oneWay':
      return `cut ${cut.from.join(', ')} → ${cut.to.join(', ')}`
    case 'bridge':
      return `partition ${formatGroups(cut.sides)} bridged by ${cut.bridge}`
    case 'ring':
      return `partition into a ring ${formatNodes(cut.ring)}`
    case 'isolate':
      return `isolate ${cut.node}`
    default:
      return cut satisfies never
  }
}

/** A new option of links does not compile without a row here. The rows are printed in this order. */
const linkDescriptions: {
  readonly [Name in keyof LinkOptions]: (value: LinkOptions[Name]) => string
} = {
  loss: (loss) => `loss ${loss / 10_000} %`,
  duplication: (duplication) => `duplication ${duplication / 10_000} %`,
  corruption: (corruption) => `corruption ${corruption / 10_000} %`,
  corruptionIs: (kind) => `corruption is ${kind}`,
  latency: (latency) => `latency ${describeLatency(latency)}`,
  order: (order) => `order ${order}`,
  bandwidth: (rate) => (rate === null ? 'bandwidth unlimited' : `bandwidth ${rate} bytes/s`),
}

function describeLinkChange(change: Partial<LinkOptions>): string {
  const describe = <Name extends keyof LinkOptions>(name: Name) => {
    const value: LinkOptions[Name] | undefined = change[name]
    return value === undefined ? [] : linkDescriptions[name](value)
  }
  const names = Object.keys(linkDescriptions) as (keyof LinkOptions)[]
  return names.flatMap(describe).join(', ') || 'unchanged'
}

function describeLatency(latency: Latency): string {
  switch (latency.type) {
    case 'constant':
      return formatTime(latency.latency)
    case 'uniform':
      return `${formatTime(latency.min)} … ${formatTime(latency.max)}`
    case 'exponential':
      return `exponential, ${formatTime(latency.min)} or more, mean ${formatTime(latency.mean)}`
    case 'logNormal': {
      const limit = latency.max === undefined ? '' : `, at most ${formatTime(latency.max)}`
      return `log-normal, median ${formatTime(latency.median)}, sigma ${latency.sigma}${limit}`
    }
    case 'bimodal':
      return `${describeNestedLatency(latency.usual)}, and rarely (${latency.rarely / 10_000} %) ${describeLatency(latency.tail)}`
    default:
      return latency satisfies never
  }
}

/**
 * Parenthesizes a nested bimodal distribution, which would otherwise parse with the wrong grouping.
 */
function describeNestedLatency(latency: Latency): string {
  const text = describeLatency(latency)
  return latency.type === 'bimodal' ? `(${text})` : text
}

function formatLinks(
  from: readonly string[] | undefined,
  to: readonly string[] | undefined,
): string {
  if (from === undefined && to === undefined) return 'all links'
  return `${from ? formatNodes(from) : 'all'} → ${to ? formatNodes(to) : 'all'}`
}

function formatEndpoints(from: string | undefined, to: string | undefined): string {
  return from === undefined && to === undefined ? '' : ` ${from ?? 'all'} → ${to ?? 'all'}`
}

/** Formats explicit message content, or the seed that it is generated from (`by chance 7`). */
function formatContent(content: object | number): string {
  return typeof content === 'number' ? `by chance ${content}` : formatValue(content)
}

function formatNodes(nodes: readonly string[]): string {
  return nodes.join(' ')
}

function formatGroups(parts: readonly (readonly string[])[]): string {
  return `{${parts.map(formatNodes).join(' | ')}}`
}

function formatDuration(lasts: Micros | undefined): string {
  return lasts === undefined ? '' : ` for ${formatTime(lasts)}`
}

function formatDowntime(lasts: Micros | undefined): string {
  return lasts === undefined ? '' : `, down for ${formatTime(lasts)}`
}
