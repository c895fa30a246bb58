// Detects violations that are caused by a node mutating a message object that it shares with
// another node, by repeating the run with copied and then with frozen messages.

import { equal } from '../../data/equal.ts'
import { findSourceLocation } from '../../kernel/stack-frames.ts'
import type { TraceEvent } from '../../trace/journal.ts'
import { type Violation, withLazyMessage } from '../properties/violation.ts'

/**
 * How message objects are passed between nodes.
 * - `shared`: the receiver gets the sender's object. This is fastest, and correct unless a node
 *   mutates it. A scenario's first run is `checked`.
 * - `checked`: like `shared`, but a run that mutates an object of another node is refused.
 * - `trusted`: like `shared`, but messages are never checked for mutation.
 * - `copied`: each receiver gets its own copy, as over a real network.
 * - `frozen`: mutating a message throws.
 */
export type MessageMode = 'shared' | 'checked' | 'trusted' | 'copied' | 'frozen'

/** The fields of a run that are compared between repetitions. */
export interface RunOutcome {
  readonly hash: string
  readonly violations: readonly Violation[]
}

interface RerunResult extends RunOutcome {
  /** With frozen messages, the event whose handler threw, if any. */
  readonly thrownIn?: TraceEvent | null
}

/** Reruns the same simulation with another message mode. */
export type Rerun = (messages: 'copied' | 'frozen') => RerunResult

/**
 * Extends each violation's message with a diagnosis if it was caused by a node mutating a shared
 * message. This takes extra runs, so it happens when the message is first read.
 */
export function withMutationDiagnosis(
  violations: readonly Violation[],
  hash: string,
  rerun: Rerun,
): Violation[] {
  let cached: readonly string[] | null = null
  const getMessages = () => {
    cached ??= diagnoseViolations({ violations, hash }, rerun)
    return cached
  }
  return violations.map((violation, index) =>
    withLazyMessage(violation, () => getMessages()[index]!),
  )
}

/**
 * Returns the violation messages, with a diagnosis if the outcome changes when messages are copied.
 */
function diagnoseViolations(run: RunOutcome, rerun: Rerun): string[] {
  const messages = run.violations.map(({ message }) => message)
  const copiedRun = rerun('copied')
  if (equal(getOutcome(copiedRun), getOutcome(run))) return messages
  const diagnosis = describeMutation(rerun('frozen'))
  if (diagnosis !== null) return messages.map((message) => `${message}\n${diagnosis}`)
  // For exceptions, prefer the rerun's message, which has more source locations.
  return run.violations.map(({ message, stack }, index) => {
    const rerunViolation = copiedRun.violations[index]
    return stack !== undefined && rerunViolation?.stack !== undefined
      ? rerunViolation.message
      : message
  })
}

/** Describes the message mutation found by a run with frozen messages; `null` if there was none. */
function describeMutation({ violations, thrownIn }: RerunResult): string | null {
  const [thrown] = violations
  if (thrown === undefined || !thrownIn || !isFrozenWriteError(thrown.message)) return null
  const location = findSourceLocation(thrown.stack)
  return `This is caused by ${thrown.node}, which changed a message after it was sent, ${describeHandler(thrownIn)}${location === null ? '' : ` (${location})`}: nodes then share memory, which is impossible over a real network. Change a copy of what was received, such as [...list] or { ...entry }, and send a copy of what will change.`
}

/** Whether an error or violation message reports a write to a frozen object. */
export function isFrozenWriteError(message: string): boolean {
  return /TypeError: .*(read.?only|extensible|frozen|Cannot delete)/i.test(message)
}

function describeHandler({ kind, peer, detail }: TraceEvent): string {
  switch (kind) {
    case 'deliver':
      return `as it handled '${(detail as { type: string }).type}' from ${peer}`
    case 'timeout':
      return `in its timeout '${String(detail)}'`
    case 'boot':
      return 'as it started'
    default:
      return 'in a handler of its own'
  }
}

function getOutcome({ hash, violations }: RunOutcome): unknown {
  return [hash, violations.map(({ property, node, at, message }) => [property, node, at, message])]
}
