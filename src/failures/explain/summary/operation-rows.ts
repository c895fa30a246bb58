// The summary's rows for the operations of clients: what each asked for, its result, and who
// answered in which role.

import {
  formatOperationOutput,
  getClientName,
  type Operation,
} from '../../../simulator/checkers/history.ts'
import { escapeControlCharacters } from '../../../simulator/data/format.ts'
import { type Fields, isObject } from '../../../simulator/data/kind.ts'
import { readPacket } from '../../../simulator/node/packet.ts'
import { abbreviate } from '../../../simulator/trace/abbreviate.ts'
import type { Analysis } from '../analysis.ts'
import { formatRoundedTime } from '../event-text.ts'
import { type HistoryEvidence, renderIntervals } from '../history-evidence.ts'
import { type Carrier, omitEvents, overlapsAnother } from '../operation-carriers.ts'
import { getLocalEffectKey } from '../timeline/lines.ts'
import { isFaulty, type Step } from '../timeline/steps.ts'
import { listOwnSteps, type Row } from './row.ts'
import { listMarkedArrows } from './step-rows.ts'

/** Returns one row for each operation, and adds the steps that these rows replace to `covered`. */
export function listOperationRows(analysis: Analysis, covered: Set<Step>): Row[] {
  const { graph, findings, carriers } = analysis
  return [...graph.operations].map(([index, ends]): Row => {
    const steps = ends.map(({ step }) => step)
    const operation = findings.history[index]!
    const [invocation, completion] = steps as [Step, Step?]
    const carrier = carriers.get(index)
    const { event } = (carrier ? carrier.task : completion) ?? invocation
    const client = getClientName(operation.process)
    const responder = findResponder(invocation, completion, carrier)
    const replies = listReplies(index, steps, analysis)
    const isGathered = replies.length > 1
    for (const step of steps) if (step.description === undefined) covered.add(step)
    if (carrier && completion) coverClosing(carrier, completion, analysis, covered)
    const request = describeInput(operation.input)
    const result =
      completion === undefined ? describeOpenResult(carrier) : describeResult(operation)
    const answered = isGathered
      ? `, after ${replies.map((reply) => `${reply.content} from ${reply.event.peer}`).join(' and ')}`
      : describeResponder(responder)
    const text = `${client}: ${request} → ${result}${answered}`
    const interval = formatInterval(invocation, completion ?? carrier?.error?.step)
    const isSlow = event.at - invocation.event.at > 20 * graph.usualLatency
    const start = isSlow ? ` (begun at ${formatRoundedTime(invocation.event.at)})` : ''
    const listArrows = (step: Step) => listMarkedArrows(step, analysis)
    // A retry may have reached the server, so the request is the one that the responder handled.
    const requests = responder?.event.peer === event.node ? listArrows(responder) : []
    const arrows = isGathered
      ? replies.flatMap(listArrows)
      : [
          ...requests.map((arrow) => ({ ...arrow, label: request })),
          ...(responder ? listArrows(completion!) : []).map((arrow) => ({
            ...arrow,
            label: result,
            replyTo: request,
            isReply: true,
          })),
        ]
    const located = !isGathered && responder?.source ? responder : invocation
    return {
      kind: 'operation',
      event: event.index,
      at: event.at,
      node: event.node,
      source: located.source,
      functions: located.functions,
      isFault: false,
      arrows,
      steps,
      operation: { index, text, interval, invoked: ends[0]!.event, returned: ends[1]?.event },
      contents: `${request} ${result}${answered}`,
      format: () => ({
        head: carrier
          ? `${text} (${interval})`
          : `${client}: ${request}${start} → ${result}${answered}`,
        details: [],
        label: requests.length === 0 || isGathered ? `${request} → ${result}` : '',
      }),
    }
  })
}

/**
 * Returns the row of each operation that the checker names. One without a row of its own is shown
 * by the step in which it returns, or else begins.
 */
export function findCitedRows(rows: readonly Row[], { graph, findings }: Analysis): Row[] {
  return findings.citedOperations.flatMap((index) => {
    const last = graph.operations.get(index)?.at(-1)?.step
    const own = rows.findLast(({ operation }) => operation?.index === index)
    return own ?? rows.find((row) => listOwnSteps(row).some((step) => step === last)) ?? []
  })
}

/** Returns both kinds of rows. An operation whose carrier has a row is a part of that. */
export function attachOperations(
  rows: readonly Row[],
  operations: readonly Row[],
  { carriers }: Analysis,
): Row[] {
  const unattached = new Map<unknown, Row>()
  for (const row of operations) {
    const { call, task } = carriers.get(row.operation!.index) ?? {}
    // Each task has an event of its own, and each call one operation, so no two share a key.
    unattached.set(call ?? task ?? row, row)
  }
  const harmless = new Map(rows.flatMap((row) => (row.isFault ? [] : [[row.call, row]])))
  const carrying = rows.map((row): Row => {
    const key = row.call ?? row.steps[0]
    const carries = unattached.get(key)
    if (carries === undefined) return row
    unattached.delete(key)
    const calls = carriers.get(carries.operation!.index)!.replies
    const replies = calls.flatMap((call) => harmless.get(call) ?? [])
    return { ...row, carries, replies, contents: `${row.contents}\n${carries.contents}` }
  })
  const attached = new Set(carrying.flatMap(({ replies = [] }) => replies))
  return [...carrying.filter((row) => !attached.has(row)), ...unattached.values()]
}

/** Returns one line for each operation that the checker objects to: its interval, and who answered. */
export function describeConflict(analysis: Analysis, evidence: HistoryEvidence): string[] {
  const { graph, findings, carriers } = analysis
  return renderIntervals(findings.history, evidence, (index) => {
    const own = graph.operations.get(index)?.map(({ step }) => step) ?? []
    if (listReplies(index, own, analysis).length > 1) return ''
    return describeResponder(findResponder(own[0], own[1], carriers.get(index)))
  })
}

/** A server that closes a plain socket after its reply only marks the end of that. */
function coverClosing(
  { replies }: Carrier,
  completion: Step,
  { graph, findings, impliedEvents }: Analysis,
  covered: Set<Step>,
): void {
  const last = replies.at(-1)
  if (last === undefined) return
  const { sends } = graph.byEvent.get(last.request.sentIn!)!
  for (const step of [completion, ...sends.flatMap((send) => graph.outcomes.get(send) ?? [])]) {
    const packet = step.origin && readPacket(step.origin.message)
    const isClosing = step.event.node === last.to && packet?.type === 'FIN'
    const isQuiet = getLocalEffectKey(omitEvents(step, impliedEvents)) === ''
    if (isClosing && isQuiet && !isFaulty(step, findings.harmless)) covered.add(step)
  }
}

function formatInterval(start: Step, end: Step | undefined): string {
  const [from, to] = [start, end].map((step) => step && formatRoundedTime(step.event.at))
  if (to === undefined) return `begun at ${from}`
  return from === to ? `at ${from}` : `${from} to ${to}`
}

/** Returns the step that sent the message which completed an operation. */
function findResponder(
  invocation: Step | undefined,
  completion: Step | undefined,
  carrier: Carrier | undefined,
): Step | undefined {
  // An operation that ends in the step that began it, as a cache hit does, used no message.
  if (completion === undefined || completion === invocation) return undefined
  const { sender } = completion
  // The reply to one operation may end another, as when a client rejects or retries in batches.
  return !carrier || sender?.event.node === carrier.call?.to ? sender : undefined
}

/**
 * Lists the replies to the requests of one step, of which the last completed the operation. If its
 * client has other operations open, some of those requests may be theirs, and none are listed.
 */
function listReplies(
  index: number,
  [invocation, completion]: readonly Step[],
  { graph: { outcomes }, findings, carriers }: Analysis,
): Step[] {
  const requester = completion?.sender?.sender
  if (completion === undefined || completion === invocation || carriers.has(index)) return []
  if (requester?.event.node !== invocation!.event.node) return []
  const listDeliveries = ({ sends }: Step) =>
    sends
      .flatMap((send) => outcomes.get(send) ?? [])
      .filter(({ event }) => event.kind === 'deliver')
  const replies = listDeliveries(requester)
    .flatMap(listDeliveries)
    .filter(
      ({ event }) => event.node === completion.event.node && event.index <= completion.event.index,
    )
  const distinct = [...new Map(replies.map((reply) => [reply.event.peer, reply])).values()]
  return distinct.length > 1 && overlapsAnother(findings.history, index) ? [] : distinct
}

function describeResponder(responder: Step | undefined): string {
  if (responder === undefined) return ''
  return `, answered by ${responder.event.node}${responder.role === null ? '' : `, ${responder.role}`}`
}

/** Formats `{f: 'write', key: 'x', value: 3}` as `write x = 3`. */
function describeInput(input: unknown): string {
  const { f, key, value, ...others } = (isObject(input) ? input : {}) as Fields
  if (typeof f !== 'string') return abbreviate(input, 200)
  const words = [
    f,
    key !== undefined &&
      (typeof key === 'string' ? escapeControlCharacters(key) : abbreviate(key, 40)),
    value !== undefined &&
      `${key !== undefined && /^(write|put|set)$/.test(f) ? '= ' : ''}${abbreviate(value, 200)}`,
    Object.keys(others).length > 0 && abbreviate(others, 200),
  ]
  return words.filter(Boolean).join(' ')
}

/** An error that follows a reply is mostly a copy of it. */
function describeOpenResult(carrier: Carrier | undefined): string {
  if (carrier?.error === undefined) return 'no result'
  return carrier.call?.reply?.completedIn ? 'fails' : `fails with ${carrier.error.text}`
}

function describeResult(operation: Operation): string {
  const { outcome, output } = operation
  if (outcome === 'indeterminate') return 'no result'
  if (outcome === 'failed')
    return `fails${output === undefined ? '' : ` with ${abbreviate(output, 200)}`}`
  return formatOperationOutput(operation, (value) => abbreviate(value, 200))
}
