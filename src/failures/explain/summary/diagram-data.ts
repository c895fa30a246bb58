// The facts that the page of a failure draws besides its steps. The text may fold or omit a fault or
// a lost message, and the diagram must not.

import { groupBy, sortBy } from '../../../simulator/data/collections.ts'
import type { Fault } from '../../../simulator/faults/fault.ts'
import { isRecovery } from '../../../simulator/faults/recovery.ts'
import type { Analysis } from '../analysis.ts'
import type { Send } from '../effect-recorder.ts'
import { formatContent, isFaultStep, isHit } from '../timeline/steps.ts'
import { describeAsEvent, isTargetOf, isTrigger } from './fault-rows.ts'
import type { Arrow, Row } from './row.ts'
import type { Selection } from './selection.ts'
import { listArrows } from './step-rows.ts'

/** @internal */
export interface DiagramFault {
  /** The index of its event. */
  readonly event: number
  /** The index of the summary's step that reports or counts it; −1 if there is none. */
  readonly step: number
  /** What happens, or else the copies of one message that the plan loses, delays or duplicates. */
  readonly subject: string | readonly Arrow[]
  /** Set if it only ends other faults. */
  readonly isRecovery?: boolean
}

/** @internal */
export interface DiagramData {
  readonly faults: readonly DiagramFault[]
  /** The messages that a fault hit and for which no step has an arrow, with the index of a step, or −1. */
  readonly messages: readonly { readonly arrow: Arrow; readonly step: number }[]
  /** The indexes in the history of the operations in `conflict`, which may be a guess. */
  readonly evidence: readonly number[]
}

export function createDiagramData({ rows, isSlice }: Selection, analysis: Analysis): DiagramData {
  const { graph, findings } = analysis
  const sends = new Set(graph.steps.flatMap(({ origin, sends }) => [origin ?? [], sends].flat()))
  const pinned = [...sends].filter(({ pin }) => pin !== undefined && !findings.harmless.has(pin))
  // A message that a slice does not deliver has no bearing on the failure.
  const undelivered = (isSlice ? [] : rows)
    .flatMap(({ kind, steps }) => (kind === 'step' ? steps.flatMap(({ sends }) => sends) : []))
    .filter((send) => isStopped(send, analysis))
  const locate = (send: Send) => locateMessage(send, rows, analysis)
  return {
    faults: sortBy(
      [...listFaults(rows, pinned, analysis), ...groupCopies(pinned.flatMap(locate))],
      ({ event }) => event,
    ),
    messages: [...new Set([...pinned, ...undelivered])]
      .flatMap(locate)
      .flatMap(({ arrow, step, isDrawn }) => (isDrawn ? [] : { arrow, step })),
    evidence: findings.offendingOperations,
  }
}

/** Whether a fault has kept a message from arriving. */
function isStopped(send: Send, { graph, findings }: Analysis): boolean {
  const outcomes = graph.outcomes.get(send)
  if (outcomes === undefined) return send.hitBy !== undefined
  return outcomes.every((step) => step.event.kind === 'lost' && isHit(step, findings.harmless))
}

/** Prefers a row that does `matches` itself to one that counts such a row. */
function findRow(rows: readonly Row[], matches: (row: Row) => boolean): number {
  const isOwn = (row: Row) => matches(row) || row.parts?.some(matches) === true
  const own = rows.findIndex(isOwn)
  return own >= 0 ? own : rows.findIndex(({ repetitions }) => repetitions?.some(isOwn))
}

/** Lists all faults but the `pinned` messages. */
function listFaults(
  rows: readonly Row[],
  pinned: readonly Send[],
  { graph, findings, localCalls }: Analysis,
): DiagramFault[] {
  const pins = new Set(pinned.map(({ pin }) => pin))
  return graph.steps.flatMap((step): DiagramFault | [] => {
    const { index: event, kind, node, detail } = step.event
    const entry = step.scriptEntries.find((name) => !findings.harmless.has(name) && !pins.has(name))
    if (!isFaultStep(step) && entry === undefined) return []
    const own = findRow(rows, ({ isFault, steps }) => isFault && steps.includes(step))
    if (kind === 'fault') {
      if (isTrigger(step, graph)) return []
      const fault = detail as Fault
      return {
        event,
        step: own >= 0 ? own : findRow(rows, (row) => row.isFault && isTargetOf(fault, row)),
        subject: describeAsEvent(fault, localCalls),
        isRecovery: isRecovery(fault),
      }
    }
    if (isFaultStep(step)) {
      const fault = step.fault!.detail as Fault
      const subject = kind === 'crash' ? `${node} crashes` : describeAsEvent(fault, localCalls)
      return { event, step: own, subject, isRecovery: isRecovery(fault) }
    }
    // The remaining entries of a plan fix the time of a timer, or of a connection's own segments.
    return { event, step: own, subject: `the plan changes the timing at ${node}` }
  })
}

interface LocatedMessage {
  readonly arrow: Arrow
  readonly step: number
  /** Whether its step has the arrow already. */
  readonly isDrawn: boolean
}

function locateMessage(send: Send, rows: readonly Row[], { graph }: Analysis): LocatedMessage[] {
  const end = graph.outcomes.get(send)?.at(-1)
  const arrows = end ? listArrows(end) : listUnendedArrows(send)
  return arrows.map((plain) => {
    const isSame = ({ to, sent, ended, label }: Arrow) =>
      to === plain.to &&
      sent.event === send.step &&
      (ended?.event ?? label) === (plain.ended?.event ?? plain.label)
    const own = findRow(rows, ({ arrows }) => arrows.some(isSame))
    const drawn = rows[own]?.arrows.find(isSame)
    const sender = graph.byEvent.get(send.step)!
    return {
      arrow: { ...(drawn ?? plain), isHit: true },
      step: own >= 0 ? own : findRow(rows, ({ steps }) => steps.includes(sender)),
      isDrawn: drawn !== undefined,
    }
  })
}

function listUnendedArrows({ from, recipient, message, call, step, at }: Send): Arrow[] {
  if (recipient === undefined) return []
  const ends = { from, to: recipient, sent: { event: step, at }, ended: null }
  return [{ ...ends, label: formatContent(message), isReply: call < 0, isLost: false }]
}

/** The copies of a broadcast that end in the same way are one fault. */
function groupCopies(messages: readonly LocatedMessage[]): DiagramFault[] {
  const getKey = ({ arrow: { sent, ended, label, isLost }, step }: LocatedMessage) =>
    [step, sent.event, ended?.at, label, isLost].join()
  return [...groupBy(messages, getKey).values()].map((copies) => {
    const { arrow, step } = copies[0]!
    return {
      event: (arrow.ended ?? arrow.sent).event,
      step,
      subject: copies.map((copy) => copy.arrow),
    }
  })
}
