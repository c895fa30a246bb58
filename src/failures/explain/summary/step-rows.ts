// The rows for the steps of single nodes: what each received, and what it did with it.

import { formatPath } from '../../../simulator/trace/state-changes.ts'
import type { Analysis } from '../analysis.ts'
import { truncateLine } from '../event-text.ts'
import { getBehaviourKey, type Line, listDistinctRecipients } from '../timeline/lines.ts'
import { listLocalEffects } from '../timeline/local-effects.ts'
import { formatJsonAsMessage } from '../timeline/payload-text.ts'
import { isIncrement } from '../timeline/state-text.ts'
import { formatLine, formatTrigger } from '../timeline/step-text.ts'
import { getRequest, isFaulty, isHit, isIdleTimer, type Step } from '../timeline/steps.ts'
import type { TextContext } from '../timeline/text-context.ts'
import type { Arrow, Row } from './row.ts'

/** In characters. */
const labelLength = 60

export function createStepRow(
  line: Line,
  analysis: Analysis,
  remarks: readonly string[] = [],
): Row {
  const [step] = line as [Step]
  const { index, at, kind, node } = step.event
  const isSignal = step.description?.isSignal === true
  const isRequired = line.some((each) =>
    analysis.required.get(each)?.some((reason) => reason !== 'fault'),
  )
  // The rows of a partition and of the sender already mention such a loss.
  const isImplied = kind === 'lost' && step.origin?.hitBy?.type === 'partition'
  return {
    kind: 'step',
    event: index,
    at,
    node,
    source: step.source,
    functions: step.functions,
    isFault: isSignal || isFaulty(step, analysis.findings.harmless),
    arrows: listDistinctRecipients(line).flatMap((each) =>
      listMarkedArrows(getUnlistedRequest(each) ?? each, analysis),
    ),
    steps: line,
    contents: getBehaviourKey(step, analysis.graph),
    isBackground: (isIdleTimer(step) || isImplied) && !isSignal && !isRequired,
    format(context) {
      const { head, details } = formatLine(line, context, { remarks, listsCalls: false })
      return {
        head: step.origin?.to === null ? formatJsonAsMessage(head) : head,
        details,
        label: truncateLine(formatLabel(step, context), 2 * labelLength),
      }
    },
  }
}

/** A request to a replica that is a whole node has no row, so the step that serves it has its arrow. */
function getUnlistedRequest(step: Step): Step | undefined {
  return step.service?.group === '' ? getRequest(step) : undefined
}

/** Returns the arrow of the message that a step handles or loses, if there is one. */
export function listArrows({ event: { index, at, node, kind }, origin, content }: Step): Arrow[] {
  if (origin === undefined) return []
  return [
    {
      from: origin.from,
      to: node!,
      label: content,
      isReply: origin.call < 0,
      isLost: kind === 'lost',
      sent: { event: origin.step, at: origin.at },
      ended: kind === 'held' ? null : { event: index, at },
    },
  ]
}

/** Formats the most important thing that a step did at its node; empty if there is none. */
export function formatMainEffect(step: Step, context: TextContext): string {
  if (step.changesRole) return `becomes ${step.role}`
  const effects = listLocalEffects(step, {
    ...context,
    changesMax: 1,
    valueLength: labelLength,
  })
  // A counter alone must not hide an output, or the result of an operation.
  const onlyCounts = step.changes.length > 0 && step.changes.every(isIncrement)
  return truncateLine(effects.slice(0, onlyCounts ? 2 : 1).join('; '), 2 * labelLength)
}

function formatLabel(step: Step, context: TextContext): string {
  const effect = formatMainEffect(step, context)
  if (step.origin !== undefined) return effect
  const trigger = formatTrigger(step, labelLength).replace(/^\S+ /, '')
  const fields = new Set(step.changes.map(({ path }) => formatPath(path.slice(0, 1))))
  if (step.event.kind === 'crash' && fields.size > 0)
    return `${trigger}, loses ${[...fields].join(', ')}`
  return step.event.kind === 'timeout' && effect !== '' ? `${trigger}: ${effect}` : trigger
}

/** Whether a row is a handshake, or has only steps that neither change nor decide anything. */
export function isIncidental(row: Row, { required }: Analysis): boolean {
  if (row.isFault) return false
  if (row.kind !== 'step' || row.steps.length === 0) return row.isBackground === true
  const matters = (step: Step) =>
    step.changes.length > 0 ||
    step.service?.type === 'query' ||
    (isIdleTimer(step) ? required.get(step)?.includes('violation') : required.has(step))
  return !row.steps.some(matters)
}

/** Like `listArrows`, and marks them if a fault has hit the step's message. */
export function listMarkedArrows(step: Step, { findings }: Analysis): Arrow[] {
  return listArrows(step).map((arrow) => ({ ...arrow, isHit: isHit(step, findings.harmless) }))
}
