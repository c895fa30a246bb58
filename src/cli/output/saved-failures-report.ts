import type { UnreadableFile } from '../../corpus/corpus.ts'
import { hasExpectedOutcome, type SavedOutcome } from '../../corpus/replay-saved.ts'
import { formatCommand } from '../../corpus/shell-command.ts'
import { colorize } from './colors.ts'

/** Formats the outcomes of the saved failures that were replayed at the start of a run. */
export function formatSavedReport(
  outcomes: readonly SavedOutcome[],
  unreadable: readonly UnreadableFile[] = [],
): string[] {
  const unexpected = outcomes.filter((outcome) => !hasExpectedOutcome(outcome))
  const total = outcomes.length
  const expected = total - unexpected.length
  const count = unexpected.length > 0 ? `${expected} of ${total}` : total
  return [
    ...(total > 0
      ? [`${count} saved ${total === 1 ? 'failure' : 'failures'} replayed first, as expected`]
      : []),
    ...unexpected.flatMap(formatUnexpectedOutcome),
    ...unreadable.map(({ reason }) => `${colorize('yellow', '?')} ${reason}`),
  ]
}

function formatUnexpectedOutcome({
  path,
  property,
  outcome,
  message,
  declared,
}: SavedOutcome): string[] {
  if (outcome === 'undecided') return [`${colorize('yellow', '?')} ${path}: ${message}`]
  if (outcome === 'unfit')
    return [
      `${colorize('yellow', '?')} ${path} cannot be replayed: ${message}`,
      `  ${formatCommand('corpus', 'prune')}`,
    ]
  if (declared)
    return [`${colorize('red', '✗')} ${path}: ${property} holds, but is expected to be violated`]
  return [
    `${colorize('red', '✗')} ${path}: ${property} still does not hold`,
    ...(message ?? '').split('\n').map((line) => `  ${line}`),
    `  ${formatCommand('replay', path)}`,
  ]
}
