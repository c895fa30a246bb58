// Merges selected rows of real code that a reader takes as one step: equal calls to several peers,
// and an operation with the call that performed it. This follows the selection, and does not affect it.

import { groupAdjacent } from '../../../simulator/data/collections.ts'
import type { TraceEvent } from '../../../simulator/trace/journal.ts'
import { type Analysis, precedesFailedCheck } from '../analysis.ts'
import { formatRoundedTime } from '../event-text.ts'
import { createTextContext, type Detail, type TextContext } from '../timeline/text-context.ts'
import { formatCall, formatCallHead, formatHandlings } from './call-text.ts'
import { listOwnSteps, type Row } from './row.ts'
import { sortRows } from './rows.ts'
import { findTransits } from './transit.ts'

/** @param rows In the order of the run. */
export function mergeRows(rows: readonly Row[], analysis: Analysis, detail: Detail): Row[] {
  const context = createTextContext(analysis, new Map(), detail)
  const groups = groupAdjacent(mergeOperations(rows), (row) => identifyCall(row, context) ?? row)
  return [...groups].flatMap((group) => {
    const peers = new Set(group.map(({ call }) => call?.to))
    return group.length > 1 && peers.size === group.length ? createBroadcastRow(group) : group
  })
}

/** Equal for calls that differ only in their recipients; `null` if a row must stay alone. */
function identifyCall(row: Row, context: TextContext): string | null {
  const { kind, call, at, source, isFault, arrows, overwrites } = row
  if (kind !== 'call' || call === undefined || arrows[0]!.isReply || arrows[0]!.isLost) return null
  if (overwrites || listOwnSteps(row).some((step) => precedesFailedCheck(step, context)))
    return null
  const transits = findTransits(call, context)
  const text = formatCall({ ...call, to: '' }, transits, context)
  const { requestText, replyText } = call
  const shape = transits[0].delivery?.shape
  return [formatRoundedTime(at), source, isFault, text, requestText, replyText, shape].join('\n')
}

function createBroadcastRow(rows: readonly Row[]): Row {
  const [first] = rows as [Row]
  const to = rows.map(({ call }) => call!.to).join(', ')
  return {
    ...first,
    parts: rows,
    arrows: rows.flatMap(({ arrows }) => arrows),
    steps: rows.flatMap(({ steps }) => steps),
    repetitions: sortRows(rows.flatMap(({ repetitions = [] }) => repetitions)),
    format(context) {
      const texts = rows.map((row) => row.format(context))
      const head = formatCall({ ...first.call!, to }, findTransits(first.call!, context), context)
      const handlings = texts.flatMap((text) => text.handlings!)
      return {
        head,
        details: formatHandlings(handlings, true),
        label: '',
        arrows: texts.flatMap(({ arrows }) => arrows!),
      }
    },
  }
}

/** An operation takes the position of the call whose reply completed it. */
function mergeOperations(rows: readonly Row[]): Row[] {
  const replacements = new Map<Row, Row[]>()
  // The start of an operation of several rows stays where it happened.
  const impliedStarts = new Set<TraceEvent>()
  for (const row of rows) {
    if (row.carries) replacements.set(row, [createOperationRow(row.carries, row)])
    const call = row.operation && findCompletingCall(row, rows)
    if (call === undefined) continue
    replacements.set(row, []).set(call, [createOperationRow(row, call)])
    if (isFirstRow(call, row, rows)) impliedStarts.add(row.operation!.invoked)
  }
  return rows.flatMap(
    (row) => replacements.get(row) ?? (onlyInvokes(row, impliedStarts) ? [] : row),
  )
}

/** Whether a row has nothing to say but that some of `invocations` happen. */
function onlyInvokes(row: Row, invocations: ReadonlySet<TraceEvent>): boolean {
  const { kind, isFault, repetitions = [], steps } = row
  if (kind !== 'step' || isFault || steps[0]?.event.kind !== 'timeout') return false
  const { description, changes, sends, children } = steps[0]
  return (
    description?.hasStatements !== true &&
    [repetitions, changes, description?.localEffects ?? []].flat().length === 0 &&
    sends.every(({ to, call }) => to === null || call !== 0) &&
    children.length > 0 &&
    children.every((child) => invocations.has(child))
  )
}

function isFirstRow(callRow: Row, { steps: [invocation] }: Row, rows: readonly Row[]): boolean {
  const { from, request } = callRow.call!
  const isEarlierAttempt = ({ call }: Row) =>
    call?.from === from &&
    !call.isHandshake &&
    call.request.sentIn! >= invocation!.event.index &&
    call.request.at < request.at
  return !callRow.arrows[0]!.isReply && !rows.some(isEarlierAttempt)
}

/** Returns nothing if several calls or operations end in the same step. */
function findCompletingCall(operation: Row, rows: readonly Row[]): Row | undefined {
  const [invocation, completion] = operation.steps
  if (completion?.children.filter(({ kind }) => kind === 'return').length !== 1) return undefined
  const [row, ...others] = rows.filter(
    (each) =>
      each.call?.from === operation.node &&
      !each.carries &&
      listOwnSteps(each).includes(completion),
  )
  if (row === undefined || others.length > 0) return undefined
  const isOwn = row.call!.request.sentIn! >= invocation!.event.index
  return isOwn && row.repetitions?.length === operation.repetitions?.length ? row : undefined
}

/** @param part The row of its call, or of the step in which a server began to execute it. */
function createOperationRow(operationRow: Row, part: Row): Row {
  const { text, interval, returned } = operationRow.operation!
  const { replies = [] } = part
  return {
    ...part,
    kind: 'operation',
    operation: operationRow.operation!,
    parts: [part, ...replies],
    steps: [part, ...replies, operationRow].flatMap(({ steps }) => steps),
    format(context) {
      const own = part.format({ ...context, impliedResult: returned })
      const head = `${text} (${interval})`
      if (part.call === undefined) {
        const details = own.details.length > 0 ? [`${part.node}: ${own.details.join('; ')}`] : []
        return { head, details, label: operationRow.format(context).label }
      }
      const { to } = part.call
      const namesPeer = text.endsWith(`answered by ${to}`) || text.includes(`{at: "${to}"}`)
      const caller = `${formatCallHead(part.call, context)}: `
      const exchange = namesPeer ? own.head.replace(caller, '') : own.head
      const texts = replies.map((reply) => reply.format(context))
      const further = texts.flatMap(({ head, details }) => [head, ...details])
      const arrows = [own, ...texts].flatMap((each) => each.arrows!)
      return { ...own, head, arrows, details: [exchange, ...own.details, ...further] }
    },
  }
}
