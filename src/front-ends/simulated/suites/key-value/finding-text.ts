// The sentences with which the report of a store's failure opens.

import { formatRoundedTime } from '../../../../failures/explain/event-text.ts'
import { sortBy } from '../../../../simulator/data/collections.ts'
import { joinPhrases } from '../../../../simulator/data/format.ts'
import { describeFault } from '../../../../simulator/faults/describe.ts'
import { type Fault, isPermanent } from '../../../../simulator/faults/fault.ts'
import { getDuration } from '../../../../simulator/faults/traits.ts'
import { formatTime } from '../../../../simulator/kernel/time.ts'
import type { InjectedFault } from './cluster.ts'
import type { Finding } from './consistency.ts'
import { describeChanges, listChangeAdvice } from './membership/change-text.ts'
import type { Change } from './membership/members.ts'
import { describeRequest } from './request.ts'

const linesMax = 12

const refusalAdvice =
  'If a server refused one of these requests, make the adapter throw. If the store promises less, set consistency in the adapter.'
const powerLossAdvice =
  'A power loss may drop writes that were not synced. To only kill processes, set tolerates: { crashes: true, powerLoss: false }.'

export function describeFinding(
  finding: Finding,
  faults: readonly InjectedFault[],
  changes: readonly Change[] = [],
): string {
  const { advice = refusalAdvice } = finding
  return [
    describeRequests(finding),
    ...describeChanges(changes),
    ...describeFaults(faults),
    advice,
    ...listChangeAdvice(changes),
    ...listFaultAdvice(faults),
  ].join('\n')
}

/** For the report of a server's own error. */
export function describeCourse(
  faults: readonly InjectedFault[],
  changes: readonly Change[],
): string[] {
  return [...describeChanges(changes), ...describeFaults(faults), ...listChangeAdvice(changes)]
}

export function describeRequests({ summary, requests }: Finding): string {
  const ordered = sortBy(requests, ({ invoked }) => invoked.position)
  return formatList(summary, ordered.map(describeRequest)).join('\n')
}

function describeFaults(faults: readonly InjectedFault[]): string[] {
  const lines = faults.map(
    ({ at, fault, point }) =>
      `At ${formatRoundedTime(at)}, ${describeEffect(fault)}${point ? ` ${point}` : ''}.`,
  )
  return lines.length > 0 ? formatList('The faults', lines) : []
}

function listFaultAdvice(faults: readonly InjectedFault[]): string[] {
  const losesPower = faults.some(({ fault }) => fault.type === 'crash' && !isPermanent(fault))
  return losesPower ? [powerLossAdvice] : []
}

function formatList(heading: string, lines: readonly string[]): string[] {
  if (lines.length === 0) return [`${heading}.`]
  const omitted = lines.length > linesMax ? [`… ${lines.length - linesMax} earlier`] : []
  return [`${heading}:`, ...[...omitted, ...lines.slice(-linesMax)].map((line) => `  ${line}`)]
}

function describeEffect(fault: Fault): string {
  const lasts = getDuration(fault)
  const duration = lasts === undefined ? '' : ` for ${formatTime(lasts)}`
  if (fault.type === 'crash' || fault.type === 'kill') {
    const stop = `${fault.node} ${fault.type === 'kill' ? 'is killed' : 'loses power'}`
    if (lasts === undefined) return stop
    return `${stop}, and restarts ${lasts <= 1 ? 'at once' : `${formatTime(lasts)} later`}`
  }
  if (fault.type === 'pause') return `${fault.node} is paused${duration}`
  if (fault.type === 'resume') return `${fault.node} resumes`
  if (fault.type === 'restart') return `${fault.node} restarts`
  if (fault.type === 'heal') return 'the network heals'
  if (fault.type === 'clog') return `${describeMessages(fault)} are held back${duration}`
  if (fault.type === 'delay' && !(fault.message || fault.count || fault.duplicate))
    return `${describeMessages(fault)} start to take ${formatTime(fault.by)} longer${duration && `,${duration}`}`
  if (fault.type === 'partition' && fault.cut.shape === 'oneWay')
    return `${describeMessages(fault.cut)} are dropped${duration}`
  if (fault.type === 'partition' && fault.cut.shape === 'groups')
    return `a partition separates ${fault.cut.groups.map((group) => joinPhrases(group)).join(' from ')}${duration}`
  if (fault.type === 'degrade') return `the network degrades (${describeFault(fault)})`
  if (fault.type === 'clockDrift') return `the ${describeFault(fault)}`
  return `this fault is injected: ${describeFault(fault)}`
}

function describeMessages({
  from,
  to,
}: {
  from?: readonly string[]
  to?: readonly string[]
}): string {
  return `messages${from ? ` from ${joinPhrases(from)}` : ''}${to ? ` to ${joinPhrases(to)}` : ''}`
}
