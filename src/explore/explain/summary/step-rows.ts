// The rows for the steps of single nodes: what each received, and what it did with it.

import { formatPath } from '../../../simulator/trace/state-changes.ts'
import type { Analysis } from '../analysis.ts'
import { truncateLine } from '../event-text.ts'
import { type Line, listDistinctRecipients } from '../timeline/lines.ts'
import { findDistance } from '../timeline/relevance.ts'
import { formatLine, formatTrigger, listLocalEffects } from '../timeline/step-text.ts'
import { isFaulty, isIdleTimer, type Step } from '../timeline/steps.ts'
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
  const distance = isSignal ? 0 : findDistance(analysis.relevance, line)
  // The rows of a partition and of the sender already mention such a loss.
  const isImplied = kind === 'lost' && step.origin?.hitBy?.type === 'partition'
  return {
    kind: 'step',
    event: index,
    at,
    node,
    source: step.source,
    isFault: isSignal || isFaulty(step, analysis.findings.harmless),
    arrows: listDistinctRecipients(line).flatMap(listArrows),
    steps: line,
    isBackground: (isIdleTimer(step) || isImplied) && distance > 0,
    distance,
    shape: step.shape,
    format: (context) => ({
      clauses: formatLine(line, context, { remarks, listsCalls: false }),
      label: truncateLine(formatLabel(step, context), 2 * labelLength),
    }),
  }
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

function formatLabel(step: Step, context: TextContext): string {
  const [effect = ''] = step.changesRole
    ? [`becomes ${step.role}`]
    : listLocalEffects(step, { ...context, changesMax: 1, valueLength: labelLength })
  if (step.origin !== undefined) return effect
  const trigger = formatTrigger(step, labelLength).replace(/^\S+ /, '')
  const fields = new Set(step.changes.map(({ path }) => formatPath(path.slice(0, 1))))
  if (fields.size === 0 || (step.description && step.event.kind !== 'crash')) return trigger
  if (step.event.kind === 'crash') return `${trigger}, loses ${[...fields].join(', ')}`
  return step.event.kind === 'timeout'
    ? `${trigger}: ${truncateLine(effect, labelLength)}`
    : trigger
}
