import type { History, Operation } from '../../checkers/history.ts'
import type { Property } from '../../checkers/property.ts'
import { formatTime } from '../../kernel/time.ts'
import { abbreviate } from '../../trace/abbreviate.ts'
import { joinWithAnd } from './event-text.ts'

/** The operations that a history checker objects to. */
export interface HistoryEvidence {
  /** Each operation's description, by its index in the history. */
  readonly operations: ReadonlyMap<number, string>
  /** For linearizability: the violation, in terms of times instead of positions in the history. */
  readonly sentence: string | null
}

/** A history this short is shown whole if its checker does not name the offending operations. */
const shortHistoryLength = 6

/** Returns the operations of the smallest failing sub-history, or of the forbidden cycle. */
export function findHistoryEvidence(
  property: Property | undefined,
  history: History,
): HistoryEvidence {
  const picture = property?.depict?.(history)
  const stuck = picture?.linearizations.find((each) => each.stuck !== null)?.stuck
  if (stuck) {
    const { process, returnedAt = 0 } = history[stuck.place]!
    const states = stuck.states.join(', or ')
    return {
      operations: new Map((stuck.minimal ?? [stuck]).map(({ place, text }) => [place, text])),
      sentence: `No order of the operations explains "${stuck.text}", which ${process} got at ${formatTime(returnedAt)}; those that returned earlier leave ${states}.`,
    }
  }
  const isShort = property?.type === 'history' && history.length <= shortHistoryLength
  const indexes = picture?.cycles[0]?.operations ?? (isShort ? [...history.keys()] : [])
  return {
    operations: new Map(indexes.map((index) => [index, describeOperation(history[index]!)])),
    sentence: null,
  }
}

/** Returns the index of each client's last operation, if that one never returned. */
export function findPendingOperations(history: History): number[] {
  // After an indeterminate operation, the client `c1` continues as the process `c1#1`.
  const latest = new Map(history.map(({ process }, index) => [process.split('#')[0], index]))
  return [...latest.values()].filter((index) => history[index]!.returned === null)
}

/** Names the operations that never returned; `null` if there are none. */
export function describePendingOperations(history: History): string | null {
  const pending = findPendingOperations(history).map((index) => {
    const { process, input, invokedAt = 0 } = history[index]!
    return `${abbreviate(input, 60)} of ${process} (invoked at ${formatTime(invokedAt)})`
  })
  const named =
    pending.length > 3 ? [...pending.slice(0, 2), `${pending.length - 2} more`] : pending
  return pending.length === 0 ? null : `${joinWithAnd(named)} never returned`
}

/**
 * Draws one interval per operation. The axis shows the order of invocations and returns, not their
 * distance, because only overlap matters to a checker.
 */
export function renderIntervals(history: History, { operations }: HistoryEvidence): string[] {
  const rows = [...operations]
    .sort(([a], [b]) => a - b)
    .map(([index, text]) => ({ ...history[index]!, text }))
  const positions = rows
    .flatMap(({ invoked, returned }) => (returned === null ? [invoked] : [invoked, returned]))
    .sort((a, b) => a - b)
  const scale = positions.length > 12 ? 1 : 3
  const width = positions.length * scale
  const processWidth = Math.max(0, ...rows.map(({ process }) => process.length))
  return rows.map(
    ({ process, invoked, returned, invokedAt = 0, returnedAt = 0, outcome, text }) => {
      const start = positions.indexOf(invoked) * scale
      const end = returned === null ? width : positions.indexOf(returned) * scale
      const bar = `${' '.repeat(start)}├${'─'.repeat(end - start - 1)}${returned === null ? '…' : '┤'}`
      const until =
        returned === null
          ? ', never returned, so it may or may not have happened'
          : ` to ${formatTime(returnedAt)}${outcome === 'failed' ? ', failed' : ''}`
      return `${process.padEnd(processWidth)}  ${bar.padEnd(width + 1)}  ${text}  (${formatTime(invokedAt)}${until})`
    },
  )
}

function describeOperation({ input, output }: Operation): string {
  return abbreviate(input, 100) + (output === undefined ? '' : ` → ${abbreviate(output, 100)}`)
}
