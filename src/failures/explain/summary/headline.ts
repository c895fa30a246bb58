import { noCrash } from '../../../simulator/simulation/properties/property-checker.ts'
import type { Violation } from '../../../simulator/simulation/properties/violation.ts'
import { shortJson } from '../../../simulator/trace/short-json.ts'
import {
  describeThrow,
  getErrorText,
  hasOwnMessage,
  isFailedAssertion,
} from '../../../simulator/trace/violation-text.ts'
import { type Analysis, hasRealCode } from '../analysis.ts'
import { formatRoundedTime, removeColors, truncateLine } from '../event-text.ts'
import type { HistoryEvidence } from '../history-evidence.ts'
import { listSymptoms } from '../sentences.ts'
import type { FailureSummary } from './summary-text.ts'

/** Says what was expected and what happened. */
export function describeFailure(
  violation: Violation,
  { graph, findings, nodes }: Analysis,
  evidence: HistoryEvidence,
  code: string | null,
): Pick<FailureSummary, 'headline' | 'message' | 'messageLines'> {
  const { property, node, at, message } = violation
  const time = formatRoundedTime(at)
  if (property === noCrash.name) {
    const error = toMessage(replaceDiff(getErrorText({ message: removeColors(message) })))
    const what = describeThrow(violation).replace(/^./, (letter) => letter.toUpperCase())
    const where = isFailedAssertion(violation) || violation.thrownBy || !node ? '' : ` in ${node}`
    const quotedCode =
      code === null || error.message.includes(code) ? '' : `, in \`${truncateLine(code)}\``
    return { headline: `${what}${where} after ${time}${quotedCode}`, ...error }
  }
  if (findings.isLiveness) {
    // Real code has its waits listed at the end of the summary.
    const clauses = hasRealCode({ nodes })
      ? hasOwnMessage(violation)
        ? message.split('\n', 1)
        : []
      : listSymptoms(violation, graph, findings, nodes)
    const rest = hasOwnMessage(violation) ? message.trimEnd().split('\n').slice(1) : []
    return {
      headline: `${property} is violated after ${time}`,
      message: clauses.join('; '),
      messageLines: [clauses.join('; '), ...rest],
    }
  }
  const detail = evidence.conflict ?? (hasOwnMessage(violation) ? message : '')
  // A history is checked when the run ends, which says nothing about the time of the failure.
  const when =
    findings.offendingOperations.length > 0 ? '' : `${node ? ` at ${node}` : ''} after ${time}`
  const { subject } = findings
  const scope = subject === null ? '' : ` for ${subject.field} ${shortJson(subject.value)}`
  return { headline: `${property} is violated${scope}${when}`, ...toMessage(detail) }
}

function toMessage(text: string): { message: string; messageLines: string[] } {
  return { message: text.replace(/\s+/g, ' ').trim(), messageLines: text.trim().split('\n') }
}

/** The diff of `node:assert` is unreadable on one line, so its two sides take its place. */
function replaceDiff(message: string): string {
  const [opening, diff] = message.split(/:?\n\+ actual - expected.*\n/)
  if (diff === undefined) return message
  // A caret points at the first difference of two strings.
  const lines = diff.split('\n').filter((line) => !/^\s*\^?$/.test(line))
  const joinWithout = (sign: string) =>
    lines
      .filter((line) => !line.startsWith(sign))
      .map((line) => line.replace(/^[+-]/, '').trim())
      .join(' ')
  return `${opening}: got ${joinWithout('-')}, expected ${joinWithout('+')}`
}
