import { equal } from '../data/equal.ts'
import { placeIn } from '../kernel/stack-place.ts'
import type { TraceEvent } from '../trace/journal.ts'
import { type Violation, withMessageLater } from './violation.ts'

/**
 * What becomes of messages between nodes.
 * - `shared`: the receiver gets the very object that was sent: free, and no different as long as nobody changes it.
 * - `trusted`: the same, and violations do not say whether somebody did.
 * - `copied`: each gets one of its own, as over a network.
 * - `frozen`: who changes one throws.
 */
export type MessageCare = 'shared' | 'trusted' | 'copied' | 'frozen'

/** The fields of a run that are compared between repetitions. */
interface RunOutcome {
  readonly hash: string
  readonly violations: readonly Violation[]
}

/** What a repeated run shows. */
export interface Repeated extends RunOutcome {
  /** Of one whose messages were frozen: the event in which a handler threw, if one did. */
  readonly thrownIn?: TraceEvent | null
}

/** Runs the same again from its beginning, but for what becomes of messages. */
export type Repeat = (messages: 'copied' | 'frozen') => Repeated

/**
 * The violations of a run in which nodes shared their messages, which say so when they come of it: of somebody who changed one
 * after it was sent. That takes more runs, made when somebody reads what a violation says.
 */
export function withChanges(violations: readonly Violation[], hash: string, repeat: Repeat): Violation[] {
  let known: readonly string[] | null = null
  const messages = () => {
    known ??= messagesOf({ violations, hash }, repeat)
    return known
  }
  return violations.map((violation, index) => withMessageLater(violation, () => messages()[index]!))
}

/** What violations say once the run has been repeated with a copy of each message for its receiver. */
function messagesOf(run: RunOutcome, repeat: Repeat): string[] {
  const apart = repeat('copied')
  const messages = run.violations.map(({ message }) => message)
  if (equal(outcomeOf(apart), outcomeOf(run))) return messages
  const change = changeIn(repeat('frozen'))
  if (change !== null) return messages.map((message) => `${message}\n${change}`)
  // A handler that threw is told with more of its places there.
  return run.violations.map(({ message, stack }, index) => {
    const again = apart.violations[index]
    return stack !== undefined && again?.stack !== undefined ? again.message : message
  })
}

/** Who changed a message after it was sent, as a run with frozen messages shows it; `null` when nobody did. */
function changeIn({ violations, thrownIn }: Repeated): string | null {
  const [thrown] = violations
  if (thrown === undefined || !thrownIn || !isOfFrozen(thrown.message)) return null
  const place = placeIn(thrown.stack)
  return `This comes of ${thrown.node}, which changed a message after it was sent, ${whileIn(thrownIn)}${place === null ? '' : ` (${place})`}: nodes then see each other's changes, as over no network. Change a copy of what was received, such as [...list] or { ...entry }, and send a copy of what will change.`
}

/** Whether an error, or a violation that tells one, came of changing something frozen. */
export function isOfFrozen(message: string): boolean {
  return /TypeError: .*(read.?only|extensible|frozen|Cannot delete)/i.test(message)
}

function whileIn({ kind, peer, detail }: TraceEvent): string {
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

function outcomeOf({ hash, violations }: RunOutcome): unknown {
  return [hash, violations.map(({ property, node, at, message }) => [property, node, at, message])]
}
