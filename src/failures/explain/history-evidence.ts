import {
  getCitedOperations,
  getClientName,
  type History,
  type Operation,
} from '../../simulator/checkers/history.ts'
import { joinPhrases } from '../../simulator/data/format.ts'
import { formatTime } from '../../simulator/kernel/time.ts'
import type { Property } from '../../simulator/properties/property.ts'
import { abbreviate } from '../../simulator/trace/abbreviate.ts'
import { formatRoundedTime } from './event-text.ts'

/** The operations that a history checker objects to. */
export interface HistoryEvidence {
  /** Each operation's description, by its index in the history. */
  readonly operations: ReadonlyMap<number, string>
  /** The indexes of the operations that the checker itself names. `operations` may be a guess. */
  readonly cited: readonly number[]
  /** For linearizability: the violation, in terms of times instead of positions in the history. */
  readonly sentence: string | null
  /** The same in a few words. */
  readonly conflict?: string
}

/** The most operations to show if the checker does not say which ones it objects to. */
const guessedOperationsMax = 6

/**
 * Returns the operations of the smallest failing sub-history, or of the forbidden cycle.
 * @param thrown The error that failed the run, if any.
 */
export function findHistoryEvidence(
  property: Property | undefined,
  history: History,
  message: string,
  thrown?: unknown,
): HistoryEvidence {
  // `depict` gives the checker's findings as data. `stuck` is the operation that no order explains,
  // and `place` an index in the history.
  const picture = property?.depict?.(history)
  const stuck = picture?.linearizations.find((each) => each.stuck !== null)?.stuck
  if (stuck) {
    const { process, returnedAt = 0 } = history[stuck.place]!
    if (stuck.anomaly) {
      const operations = new Map(stuck.anomaly.operations.map(({ place, text }) => [place, text]))
      const conflict = `${getClientName(process)}'s read at ${formatRoundedTime(returnedAt)} ${stuck.anomaly.text}`
      return { operations, cited: [...operations.keys()], conflict, sentence: `${conflict}.` }
    }
    const states = stuck.states.join(', or ')
    const objection = stuck.hasOtherWrites
      ? 'which no order of the operations explains'
      : `but the state was ${states}`
    const operations = new Map((stuck.minimal ?? [stuck]).map(({ place, text }) => [place, text]))
    return {
      operations,
      cited: [...operations.keys()],
      conflict: `${getClientName(process)} got "${stuck.text}" at ${formatRoundedTime(returnedAt)}, ${objection}`,
      sentence: `No order of the operations explains "${stuck.text}", which ${getClientName(process)} got at ${formatTime(returnedAt)}. After the operations that returned earlier, the state is ${states}.`,
    }
  }
  const cycle = picture?.cycles[0]?.operations
  const indexes =
    cycle ?? (property?.type === 'history' ? findMentionedOperations(history, message) : [])
  return {
    operations: new Map(indexes.map((index) => [index, describeOperation(history[index]!)])),
    cited: cycle ?? property?.cite?.(history) ?? getCitedOperations(thrown) ?? [],
    sentence: null,
  }
}

/**
 * Returns a short history whole. Of a longer one, it returns the last operations with the rarest of
 * the values that the checker's message mentions.
 */
function findMentionedOperations(history: History, message: string): number[] {
  if (history.length <= guessedOperationsMax) return [...history.keys()]
  const listValues = (text: string) => new Set(text.match(/[\w.-]*\d(?:[\w.-]*\w)?/g))
  const values = history.map((operation) => listValues(describeOperation(operation)))
  const mentions = [...listValues(message)]
    .map((value) => [...history.keys()].filter((index) => values[index]!.has(value)))
    .filter(({ length }) => length <= guessedOperationsMax)
    .sort((a, b) => a.length - b.length)
  return [...new Set(mentions.flatMap((indexes) => indexes.toReversed()))].slice(
    0,
    guessedOperationsMax,
  )
}

/** Returns the index of each client's last operation, if that one never returned. */
export function findPendingOperations(history: History): number[] {
  const latest = new Map(history.map(({ process }, index) => [getClientName(process), index]))
  return [...latest.values()].filter((index) => history[index]!.returned === null)
}

/** Names the operations that never returned; `null` if there are none. */
export function describePendingOperations(history: History): string | null {
  const pending = findPendingOperations(history).map((index) => {
    const { process, input, invokedAt = 0 } = history[index]!
    return `${abbreviate(input, 60)} of ${getClientName(process)} (invoked at ${formatRoundedTime(invokedAt)})`
  })
  const named =
    pending.length > 3 ? [...pending.slice(0, 2), `${pending.length - 2} more`] : pending
  return pending.length === 0 ? null : `${joinPhrases(named)} never returned`
}

/**
 * Draws one interval per operation. The axis shows the order of invocations and returns, not their
 * distance, because only overlap matters to a checker.
 */
export function renderIntervals(
  history: History,
  { operations }: HistoryEvidence,
  getRemark = (_index: number) => '',
): string[] {
  const rows = [...operations]
    .sort(([a], [b]) => a - b)
    .map(([index, text]) => ({
      ...history[index]!,
      process: getClientName(history[index]!.process),
      text,
      remark: getRemark(index),
    }))
  const positions = rows
    .flatMap(({ invoked, returned }) => (returned === null ? [invoked] : [invoked, returned]))
    .sort((a, b) => a - b)
  const scale = positions.length > 12 ? 1 : 3
  const width = positions.length * scale
  const processWidth = Math.max(0, ...rows.map(({ process }) => process.length))
  return rows.map(
    ({ process, invoked, returned, invokedAt = 0, returnedAt = 0, outcome, text, remark }) => {
      const start = positions.indexOf(invoked) * scale
      const end = returned === null ? width : positions.indexOf(returned) * scale
      const bar = `${' '.repeat(start)}├${'─'.repeat(end - start - 1)}${returned === null ? '…' : '┤'}`
      const until =
        returned === null
          ? ', never returned, so it may or may not have happened'
          : ` to ${formatTime(returnedAt)}${outcome === 'failed' ? ', failed' : ''}`
      return `${process.padEnd(processWidth)}  ${bar.padEnd(width + 1)}  ${text}  (${formatTime(invokedAt)}${until}${remark})`
    },
  )
}

function describeOperation({ input, output }: Operation): string {
  return abbreviate(input, 100) + (output === undefined ? '' : ` → ${abbreviate(output, 100)}`)
}
