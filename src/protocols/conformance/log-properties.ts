// The safety properties of the suite for logs, which read the servers' outputs.

import type { History } from '../../simulator/checkers/history.ts'
import { equal } from '../../simulator/data/equal.ts'
import { formatValue } from '../../simulator/data/format.ts'
import { isObject } from '../../simulator/data/kind.ts'
import type { NodeId } from '../../simulator/node/context.ts'
import type { AnyRecord, Output } from '../../simulator/node/effects.ts'
import type { CheckResult, Property } from '../../simulator/properties/property.ts'
import { traceProperty } from '../../simulator/properties/trace-property.ts'
import { toLoggedCommand } from '../problems/replicated-log.ts'
import type { LoggedCommand } from '../problems/sessions.ts'

/** All clients use one list, so that each read shows the whole order of appends so far. */
export type ListOperation =
  { readonly f: 'append'; readonly value: string } | { readonly f: 'read' }

/** The log that the outputs describe. */
interface ClaimedLog {
  /** By ascending index. An entry is `null` if no client sent it. */
  readonly claims: Map<number, { readonly entry: LoggedCommand | null; readonly by: NodeId }>
  readonly allowsGaps: boolean
  lastIndex: number
}

const createLog = (allowsGaps: boolean): ClaimedLog => ({
  claims: new Map(),
  allowsGaps,
  lastIndex: 0,
})

/** Adds an `applied` output to the log, unless it contradicts the earlier ones. */
function recordApplied(log: ClaimedLog, { node, value }: Output): CheckResult | null {
  if (value.type !== 'applied') return null
  const { index } = value
  if (typeof index !== 'number' || !Number.isInteger(index) || index < 1 || !('entry' in value))
    return `${node} output ${formatValue(value)}; expected { type: 'applied', index, entry } with an index from 1`
  if (index > log.lastIndex + 1 && !log.allowsGaps)
    return `${node} applied index ${index}, but no server has applied index ${log.lastIndex + 1}`
  const entry = toClientEntry(value.entry)
  if (index > log.lastIndex) {
    log.claims.set(index, { entry, by: node })
    log.lastIndex = index
  }
  const first = log.claims.get(index)
  if (first === undefined)
    return (
      entry === null ||
      `${node} applied ${formatEntry(entry)} at index ${index}, which a server had skipped`
    )
  return (
    equal(first.entry, entry) ||
    `${node} applied ${formatEntry(entry)} at index ${index}, where ${first.by} had applied ${formatEntry(first.entry)}`
  )
}

/** Drops a protocol's own fields, such as a term, and turns its own entries into `null`. */
export function toClientEntry(entry: unknown): LoggedCommand | null {
  const type = (entry as AnyRecord | null | undefined)?.type
  return type === 'register' || type === 'command' ? toLoggedCommand(entry as LoggedCommand) : null
}

function formatEntry(entry: LoggedCommand | null): string {
  if (entry === null) return 'an entry of its own'
  return entry.type === 'register' ? 'a registration' : formatValue(entry.command)
}

/** All servers apply the same entry at each index, and no index is left out. */
export function stateMachineSafety(allowsGaps: boolean): Property {
  return traceProperty('state machine safety', {
    memory: () => createLog(allowsGaps),
    onOutput: recordApplied,
  })
}

/** Outputs are self-reported, so compare them with the clients' requests and responses. */
export function responsesMatchLog(allowsGaps: boolean): Property {
  return traceProperty('responses match the applied log', {
    memory: () => createLog(allowsGaps),
    onOutput(log, output) {
      // A contradiction is reported by `stateMachineSafety`.
      recordApplied(log, output)
      return null
    },
    atEnd: (log, { history }) => compareWithHistory(log, history as History<ListOperation>),
  })
}

function compareWithHistory(log: ClaimedLog, history: History<ListOperation>): CheckResult | null {
  const submitted = new Set(history.flatMap(({ input }) => ('value' in input ? input.value : [])))
  // A retried command may be logged again, but takes effect only at its first index.
  const applied = new Set<unknown>()
  for (const { index, entry, by, value } of listAppends(log)) {
    if (!submitted.has(value!))
      return `${by} applied ${formatEntry(entry)} at index ${index}, which no client sent`
    applied.add(value)
  }
  const list = [...applied]
  const completed = history.filter(({ outcome }) => outcome === 'ok')
  for (const { process, input, output } of completed)
    if (input.f === 'append') {
      if (!applied.has(input.value))
        return `${process} was told that ${formatValue(input)} succeeded, but no server output that it applied it`
    } else if (!Array.isArray(output) || output.some((value, index) => value !== list[index]))
      return `${process} read ${formatValue(output)}, but the applied entries give ${formatValue(list)}`
  return completed.length > 0 ? true : null
}

/** A state from a snapshot is the one that the entries up to its index give. */
export function snapshotsMatchLog(allowsGaps: boolean): Property {
  return traceProperty('snapshots match the applied log', {
    memory: () => createLog(allowsGaps),
    onOutput(log, output) {
      recordApplied(log, output)
      return output.value.type === 'restored' ? compareWithSnapshot(log, output) : null
    },
  })
}

function compareWithSnapshot(log: ClaimedLog, { node, value }: Output): CheckResult | null {
  const { index, state } = value
  const list = isObject(state) && !Array.isArray(state) && ((state as AnyRecord)[''] ?? [])
  if (typeof index !== 'number' || !Array.isArray(list))
    return `${node} output ${formatValue(value)}; expected { type: 'restored', index, state } with a state such as { '': ['c1.1'] }`
  const covered = listAppends(log).filter((append) => append.index <= index)
  const expected = [...new Set(covered.map((append) => append.value))]
  // Beyond the last reported index, the snapshot may hold entries whose outputs a crash has lost.
  if (equal(index > log.lastIndex ? list.slice(0, expected.length) : list, expected))
    return expected.length > 0 ? true : null
  let common = 0
  while (common < expected.length && list[common] === expected[common]) common++
  return `${node} restored ${formatValue(list.slice(common))} from a snapshot at index ${index}, but the applied entries give ${formatValue(expected.slice(common))} (both from item ${common + 1} on)`
}

function listAppends({ claims }: ClaimedLog) {
  return [...claims].flatMap(([index, { entry, by }]) => {
    if (entry?.type !== 'command') return []
    const { f, value } = (entry.command ?? {}) as { readonly f?: unknown; readonly value?: string }
    return f === 'read' ? [] : { index, entry, by, value }
  })
}
