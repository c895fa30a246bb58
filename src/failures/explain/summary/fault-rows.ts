// The rows for faults. A fault of a single call is reported by the row of that call.

import { countBy } from '../../../simulator/data/collections.ts'
import { joinPhrases } from '../../../simulator/data/format.ts'
import { describeFault } from '../../../simulator/faults/describe.ts'
import { formatRuntimeKind } from '../../../simulator/faults/early-timers.ts'
import type { Disconnect, Fault } from '../../../simulator/faults/fault.ts'
import { isRecovery } from '../../../simulator/faults/recovery.ts'
import { getDuration } from '../../../simulator/faults/traits.ts'
import {
  findBodyStart,
  isStalledRequest,
} from '../../../simulator/simulation/calls/service-kinds.ts'
import type { Analysis } from '../analysis.ts'
import { formatCountRemark, formatRoundedTime } from '../event-text.ts'
import { isFaultStep, type Step, type StepGraph } from '../timeline/steps.ts'
import { describeLocalFault } from './local-fault-text.ts'
import type { Row } from './row.ts'

const typesListedMax = 3

const databaseFaults = {
  restart: 'restarts: it ends its sessions, and refuses work',
  failover: 'fails over: it is a read-only replica',
  demotion: 'fails over: it is a read-only replica',
}

const demotionRemark =
  ', and its open connections stay read-only until they are closed (see docs/recipes/database-failover.md)'

/**
 * Adds a row for each fault among `steps`. If one of `rows` reports the fault already, as that of a
 * crash or a lost message does, that row stands for it instead.
 */
export function addFaultRows(
  rows: readonly Row[],
  steps: readonly Step[],
  analysis: Analysis,
): Row[] {
  const { graph, findings } = analysis
  const promoted = new Map<Row, Row>()
  const added: Row[] = []
  for (const step of steps) {
    const entries = step.scriptEntries.filter((entry) => !findings.harmless.has(entry))
    if (!isFaultStep(step) && entries.length === 0) continue
    const fault = step.event.kind === 'fault' ? (step.event.detail as Fault) : undefined
    if (isTrigger(step, graph)) continue
    const row = rows.find((each) =>
      fault ? isTargetOf(fault, each) : each.isFault && each.steps.includes(step),
    )
    if (row !== undefined) promoted.set(row, { ...row, isBackground: false, standsForFault: true })
    else if (fault !== undefined) added.push(createRow(step, analysis))
  }
  // The calls of one packet have the same time and event, so only this order tells them apart.
  // Likewise, a disk error precedes the step in which its call fails.
  const existing = rows.map((row) => promoted.get(row) ?? row)
  const isMoved = ({ event, steps }: Row) => event !== steps[0]!.event.index
  return [...added.filter(isMoved), ...existing, ...added.filter((row) => !isMoved(row))]
}

/** Whether a step is the fault of a call that only starts another, which has a step of its own. */
export function isTrigger({ event }: Step, { byEvent }: StepGraph): boolean {
  const { index, at, kind, detail } = event
  if (kind !== 'fault' || (detail as Fault).type !== 'call') return false
  const next = byEvent.get(index + 1)
  return next?.event.at === at && isFaultStep(next) && next.scriptEntries.length === 0
}

export function isTargetOf(fault: Fault, { call, steps }: Row): boolean {
  // The recipients of one broadcast share a row.
  const copies = steps.filter(({ origin }) => origin?.step === steps[0]!.origin?.step)
  const parts = call ? [call.request, call.reply] : copies.map(({ origin }) => origin)
  return fault.type === 'call' && parts.some((part) => part?.hitBy === fault)
}

function createRow(step: Step, analysis: Analysis): Row {
  const { graph, localCalls } = analysis
  const { index, at, detail } = step.event
  const fault = detail as Fault
  // A blocking call has failed before the event of its fault.
  const failed = localCalls.find(({ isBlocking, request }) => isBlocking && request.hitBy === fault)
  const caller = graph.byEvent.get(failed?.request.sentIn ?? -1)?.event
  return {
    kind: 'fault',
    event: caller?.index ?? index,
    at: caller?.at ?? at,
    node: 'node' in fault ? fault.node : (caller?.node ?? null),
    source: null,
    isFault: true,
    standsForFault: !isRecovery(fault),
    arrows: [],
    steps: [step],
    contents: describeFault(fault),
    format() {
      const label = describeAsEvent(fault, localCalls)
      const head =
        label +
        describeStall(step, analysis) +
        formatCountRemark(fault) +
        describeLosses(fault, graph)
      return { head, details: [], label }
    },
  }
}

/** Describes a fault as something that happens, where its own syntax is a command. */
export function describeAsEvent(fault: Fault, localCalls: Analysis['localCalls']): string {
  if (fault.type === 'call') {
    const call = localCalls.find((each) => each[fault.phase]?.hitBy === fault)
    if (call !== undefined && call.protocol !== 'disk') return describeLocalFault(fault, call)
  }
  if (fault.type === 'runtime' && fault.fault === 'short-writes')
    return `a full disk of ${fault.node} stores a part of a write, as a real one may`
  const lasts = getDuration(fault)
  const duration = lasts ? ` for ${formatRoundedTime(lasts)}` : ''
  if (fault.type === 'runtime' && formatRuntimeKind(fault) === 'early-timers')
    return `the timers of ${fault.node} fire up to 1 ms early or late${duration}, as in Node.js`
  if (fault.type === 'pause')
    return `${fault.node} is paused${duration}${fault.timersFirst ? ', and then runs its overdue timers first' : ''}`
  if (fault.type === 'deploy') return `a deploy of ${fault.node} begins with SIGTERM`
  if (fault.type === 'database') {
    const remark = fault.fault === 'demotion' ? demotionRemark : ''
    return `${fault.node} ${databaseFaults[fault.fault]}${duration}${remark}`
  }
  if (fault.type !== 'disconnect') return describeFault(fault)
  const { how, from, to, connection } = fault
  const verb = { close: 'is closed', reset: 'is reset', silence: 'goes silent' }[how]
  return `${connection === undefined ? 'every connection' : `connection #${connection}`} of ${from} to ${to} ${verb}${duration}`
}

/** Says so if a silence has begun between the headers and the body of a request. */
function describeStall({ event: { index } }: Step, { graph, calls }: Analysis): string {
  const trigger = graph.byEvent.get(index - 1)?.event
  const fault = trigger?.kind === 'fault' ? (trigger.detail as Fault) : undefined
  if (fault?.type !== 'call' || !isStalledRequest(fault)) return ''
  const { afterBytes } = fault.action as Disconnect
  const call = calls.find(({ request }) => request.faultEntries?.[0] === index - 1)
  return call !== undefined && findBodyStart(call, 'request') === afterBytes
    ? `: the headers of ${call.name} have arrived, but not its body`
    : ''
}

/** Counts the messages that a fault dropped, by their types. */
function describeLosses(fault: Fault, { byEvent }: StepGraph): string {
  // Those within a shipped protocol may not be among the steps.
  const lost = [...new Set(byEvent.values())].filter(
    ({ event, origin }) => event.kind === 'lost' && origin?.hitBy === fault && origin.to !== null,
  )
  const counts = [...countBy(lost, ({ origin }) => origin!.message.type)]
  if (counts.length === 0) return ''
  if (counts.length > typesListedMax) return `: drops ${lost.length} messages`
  return `: drops ${joinPhrases(counts.map(([type, count]) => `${count} ${type}`))}`
}
