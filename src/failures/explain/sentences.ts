// A failure in three sentences, and the stack frames of a thrown error.

import { joinPhrases } from '../../simulator/data/format.ts'
import { findUserFrames, parseFrames } from '../../simulator/kernel/stack-frames.ts'
import { formatTime } from '../../simulator/kernel/time.ts'
import type { Property } from '../../simulator/properties/property.ts'
import type { Violation } from '../../simulator/simulation/properties/violation.ts'
import { abbreviate } from '../../simulator/trace/abbreviate.ts'
import { formatMessageOrData } from '../../simulator/trace/message-text.ts'
import { hasOwnMessage, isFailedAssertion } from '../../simulator/trace/violation-text.ts'
import type { FinalNode } from './causal-trace.ts'
import { formatRoundedTime, truncateLine } from './event-text.ts'
import { formatWait } from './final-states.ts'
import { describePendingOperations, type HistoryEvidence } from './history-evidence.ts'
import { type Findings, findRetries } from './timeline/anchors.ts'
import { formatNodes, formatTrigger } from './timeline/step-text.ts'
import type { Step, StepGraph } from './timeline/steps.ts'

const framesMax = 6
const sendersListedMax = 6

/** Says what was expected. `property` is `undefined` for a thrown error. */
export function describeExpectation(property: Property | undefined, violation: Violation): string {
  if (violation.thrownBy) return `Expected the check of ${violation.thrownBy} not to fail.`
  if (property === undefined)
    return `Expected ${isFailedAssertion(violation) ? 'every assertion to hold' : 'no handler to throw'}.`
  if (property.type === 'history')
    return `Expected the clients' history to satisfy "${property.name}".`
  const when = property.type === 'eventually' ? 'eventually' : 'at all times'
  return `Expected "${property.name}" to hold ${when}.`
}

/**
 * Says what happened instead. `Findings` holds the facts gathered about the failure, such as the
 * clients' history and the state that the property read.
 */
export function describeOutcome(
  violation: Violation,
  graph: StepGraph,
  findings: Findings,
  { sentence }: HistoryEvidence,
  nodes: readonly FinalNode[],
): string {
  if (sentence !== null) return sentence
  const message = findMessage(violation)
  const time = formatTime(violation.at)
  if (!findings.isLiveness) {
    const cause = graph.steps.find(({ event }) => event.kind === 'violation')?.event.cause
    const trigger = graph.byEvent.get(cause ?? -1)
    const moment =
      trigger === undefined || (violation.stack !== undefined && !violation.thrownBy)
        ? ''
        : ` (${formatTrigger(trigger, 60)})`
    return `It failed at ${time}${moment}${message === null ? '' : `: ${message}`}.`
  }
  return `It did not hold at ${time}: ${listSymptoms(violation, graph, findings, nodes).join('; ')}.`
}

function findMessage(violation: Violation): string | null {
  const [firstLine = ''] = violation.message.split('\n')
  // `hasOwnMessage` is false if the predicate only returned `false`, with no description.
  return hasOwnMessage(violation) ? truncateLine(firstLine.replace(/[.:]$/, ''), 400) : null
}

/** Lists what a run that makes no progress waits for or repeats. */
export function listSymptoms(
  violation: Violation,
  { steps }: StepGraph,
  findings: Findings,
  nodes: readonly FinalNode[],
): string[] {
  const { stuckNodes } = findings.propertyReads
  // A stuck `await` says more than the heartbeats that go on around it.
  // A step's `description` is a Node.js program's own account of it.
  const stuckNode = steps.find(({ description }) => description?.isUnresolved?.())?.event.node
  const [wait] = nodes.find(({ id }) => id === stuckNode)?.pending ?? []
  const retry = wait === undefined && describeRetry(findRetries(steps, findings))
  const lastActive = steps.findLast(
    ({ event }) => event.node !== null && event.kind !== 'violation',
  )
  const idleSince = lastActive?.event.at ?? 0
  const clauses = [
    findMessage(violation),
    stuckNodes.length > 0 && `the state of ${formatNodes(stuckNodes)} keeps it from holding`,
    describePendingOperations(findings.history),
    wait && `${stuckNode} still waits for ${formatWait(wait)}`,
    retry,
    !retry &&
      idleSince < violation.at * 0.9 &&
      `nothing happens after ${formatRoundedTime(idleSince)}`,
  ]
  return clauses.filter((clause) => typeof clause === 'string')
}

/** Names every node that repeats the first message, because any of them may be the one that is stuck. */
function describeRetry(retries: readonly (readonly Step[])[]): string | undefined {
  const steps = retries.map(([step]) => step!)
  if (steps.length === 0) return undefined
  const [{ event, content }] = steps as [Step]
  const senders = steps
    .filter((step) => step.event.node === event.node && step.content === content)
    .map((step) => step.event.peer!)
  const subject =
    senders.length > sendersListedMax ? `${senders.length} nodes` : joinPhrases(senders.sort())
  const message = formatMessageOrData(event.detail, 60, abbreviate)
  return `${subject} ${senders.length === 1 ? 'keeps' : 'keep'} sending ${message} to ${event.node}`
}

/**
 * Formats the throwing line and the user's frames of a stack trace.
 * @param readLine Returns a line of a source file, if it can be read.
 */
export function formatStack(
  stack: string | undefined,
  readLine?: (path: string, line: number) => string | null,
): string[] {
  const userFrames = findUserFrames(stack)
  // An error in a shipped protocol has no frame of the user's.
  const frames = userFrames.length > 0 ? userFrames : parseFrames(stack).slice(0, 3)
  return frames.slice(0, framesMax).map(({ functionName, isAsync, path, line, location }) => {
    const name = `${isAsync ? 'async ' : ''}${functionName}`.trimEnd()
    const code = readLine?.(path, line)?.trim()
    const frame = name === '' ? `at ${location}` : `at ${name} (${location})`
    return code ? `${frame}:  ${truncateLine(code, 160)}` : frame
  })
}
