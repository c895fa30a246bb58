// The rows for the calls of real code: each request with its outcome and source line.

import type { Fault } from '../../../simulator/faults/fault.ts'
import { type Analysis, precedesFailedCheck } from '../analysis.ts'
import { type DescribedCall, isConnect } from '../described-calls.ts'
import { formatRoundedTime } from '../event-text.ts'
import { findOverwrites, type Overwrite } from '../folding/overwrites.ts'
import { omitEvents } from '../operation-carriers.ts'
import { getLocalEffectKey } from '../timeline/lines.ts'
import { listLocalEffects } from '../timeline/local-effects.ts'
import { isFaultStep, type Step } from '../timeline/steps.ts'
import { formatCall, formatHandlings, formatReply, usualDurationMax } from './call-text.ts'
import { coverRefusals, coverSteps, hasOwnRow } from './covered-steps.ts'
import type { Row } from './row.ts'
import { formatMainEffect } from './step-rows.ts'
import {
  findTransits,
  isInFlight,
  isPlainReconnection,
  type Transit,
  type Transits,
} from './transit.ts'

/** Returns a row for each call, and adds the steps that these replace to `covered`. */
export function listCallRows(analysis: Analysis, covered: Set<Step>): Row[] {
  coverSteps(analysis, covered)
  coverRefusals(analysis, covered)
  const firstFault = analysis.graph.steps.find(isFaultStep)?.event.index ?? Infinity
  const counted = findCountedCalls(analysis)
  const overwrites = findOverwrites(analysis)
  const used = new Set(analysis.calls.map(({ connect }) => connect?.connection))
  return analysis.calls.flatMap((call): Row | [] => {
    if (isInFlight(call, analysis)) return []
    const transits = findTransits(call, analysis)
    const row = createRow(call, transits, transits, overwrites.get(call), analysis)
    const isCarrier = analysis.carriers.get(call.operation ?? -1)?.call === call
    if (!isRoutineHandshake(call, transits, analysis) || counted.has(call) || isCarrier) return row
    // The row of its first request mentions it.
    if (used.has(call.connection) && isPlainReconnection(call, analysis)) return []
    // Of handshakes, only a reconnection is informative.
    const isReconnection = isConnect(call) && call.request.sentIn! >= firstFault
    return isReconnection ? { ...row, isBackground: true } : []
  })
}

function isRoutineHandshake(call: DescribedCall, transits: Transits, analysis: Analysis): boolean {
  if (!call.isHandshake || transits.some(({ isHit }) => isHit)) return false
  // Code reacts to the end of a stream of HTTP/2.
  const hasEffects = (transit: Transit) =>
    transit.delivery !== undefined &&
    getLocalEffectKey(transit.delivery) !== '' &&
    ownsEffects(call, transit, analysis)
  if (call.protocol === 'http2' && transits.some(hasEffects)) return false
  const isUnanswered = call.expectsReply && transits[1]?.delivery === undefined
  // Clients try optional commands as they connect, and ignore the errors.
  return call.name === 'CLIENT' || !(call.outcome === 'error' || isUnanswered)
}

/** @param reported The parts whose arrival the row reports. */
function createRow(
  call: DescribedCall,
  transits: Transits,
  reported: readonly Transit[],
  overwrites: Overwrite | undefined,
  { impliedEvents }: Analysis,
): Row {
  const [{ arrow, delivery }] = reported as [Transit]
  const { requestText, changedHeaders, replyText, isRolledBack } = call
  const effectKeys = transits.map(
    ({ delivery }) => delivery && getLocalEffectKey(omitEvents(delivery, impliedEvents)),
  )
  return {
    kind: 'call',
    // Calls are ordered as their recipients ran them.
    ...(delivery ? arrow.ended! : arrow.sent),
    node: call.from,
    source: call.source,
    isFault: reported.some(({ isHit }) => isHit),
    arrows: reported.map((transit) => transit.arrow),
    steps: reported.flatMap(({ steps }) => steps),
    contents: [requestText, changedHeaders, replyText, isRolledBack, ...effectKeys].join('\n'),
    call,
    overwrites,
    format(context) {
      const head = arrow.isReply ? formatReply(call, context) : formatCall(call, transits, context)
      const handled = reported.filter((transit) => ownsEffects(call, transit, context))
      const getRemark = (transit: Transit) =>
        overwrites && !transit.arrow.isReply ? describeOverwrite(overwrites, context) : ''
      const handlings = handled.map((each) => ({
        arrow: each.arrow,
        effects: listLocalEffects(each.delivery!, context).map((text, index) =>
          index === 0 ? text + getRemark(each) : text,
        ),
      }))
      const details = formatHandlings(handlings)
      if (handled.some((each) => precedesFailedCheck(each.delivery!, context)))
        details.push(`then ${context.findings.thrownBy} fails`)
      const arrows = reported.map((transit) => {
        const effect = handled.includes(transit) ? formatMainEffect(transit.delivery!, context) : ''
        return effect === '' ? transit.arrow : { ...transit.arrow, effect }
      })
      return { head, details, label: '', handlings, arrows }
    },
  }
}

function describeOverwrite({ write }: Overwrite, { graph }: Analysis): string {
  const { at } = graph.byEvent.get(write.request.deliveredIn!)!.event
  return `, over ${write.from}'s write of ${formatRoundedTime(at)}`
}

/** The effects of a step are printed once: in its own row, or with the last call that it handled. */
function ownsEffects(
  call: DescribedCall,
  { delivery, arrow }: Transit,
  { calls }: Analysis,
): boolean {
  if (delivery === undefined || hasOwnRow(delivery)) return false
  const phase = arrow.isReply ? 'reply' : 'request'
  const handled = calls.filter((other) => other[phase]?.deliveredIn === delivery.event.index)
  return (handled.findLast(carriesData) ?? handled.at(-1)) === call
}

/** In HTTP/2, a ping or a cancellation may share the packet of a request. */
function carriesData({ protocol, isHandshake, name }: DescribedCall): boolean {
  return protocol !== 'http2' || !(isHandshake || name.startsWith('cancel '))
}

/**
 * A call's row stands where its request arrived. If a later row has something that happened at the
 * caller before the reply arrived, that would misstate their order, so the reply gets its own row.
 * So does a slow reply with changes, or one after which a check fails, if any row comes between.
 * @param rows In the order of the run.
 */
export function separateLateReplies(rows: readonly Row[], analysis: Analysis): Row[] {
  const separated: Row[] = []
  return rows.flatMap((row, index) => {
    const { call, overwrites, repetitions = [] } = row
    if (call === undefined || repetitions.length > 0) return row
    const transits = findTransits(call, analysis)
    const [request, reply] = transits
    const arrival = reply?.delivery?.event.index
    if (arrival === undefined) return row
    const { changes, event: arrived } = reply!.delivery!
    const onlyConnects = isConnect(call) && getLocalEffectKey(reply!.delivery!) === ''
    const changesMuchLater = changes.length > 0 && arrived.at - row.at > usualDurationMax
    const precedesReply = ({ kind, node, event, arrows }: Row) =>
      (changesMuchLater && event < arrival) ||
      (kind !== 'call' && node === row.node && event < arrival) ||
      (kind === 'fault' && event === arrival) ||
      arrows.some(
        ({ to, ended, isLost }) =>
          to === row.node && !isLost && (ended?.event ?? arrival) < arrival,
      )
    const followsRequest = (other: Row) =>
      other !== row && (other.arrows.at(-1)?.ended ?? other).event > row.event
    const mustBeLast = precedesFailedCheck(reply!.delivery!, analysis) && rows.some(followsRequest)
    const later = [...separated.filter(followsRequest), ...rows.slice(index + 1)]
    // The row of an operation says when it ends.
    const isRoutine = (onlyConnects && !reply!.isHit) || row.carries !== undefined
    if (!mustBeLast && (isRoutine || !later.some(precedesReply))) return row
    const parts = [request, reply!].map((part) => ({
      ...row,
      ...createRow(call, transits, [part], overwrites, analysis),
      carries: part === request ? row.carries : undefined,
    }))
    separated.push(parts[1]!)
    return parts
  })
}

/**
 * Finds the calls that the plan counts to name a later one. Some drivers prepare a statement in a
 * call of the same name, without whose row the plan's `#2` would be the report's first.
 */
function findCountedCalls({ calls, graph }: Analysis): Set<DescribedCall> {
  const faults = graph.steps.flatMap(({ event }) =>
    event.kind === 'fault' ? (event.detail as Fault) : [],
  )
  const isCounted = ({ from, to, name, nth }: DescribedCall) =>
    faults.some(
      (fault) =>
        fault.type === 'call' &&
        fault.from === from &&
        fault.to === to &&
        fault.name === name &&
        fault.nth >= nth,
    )
  return new Set(calls.filter(isCounted))
}
