import type { UnreadableFile } from '../../corpus/corpus.ts'
import { hasExpectedOutcome, type SavedOutcome } from '../../corpus/replay-saved.ts'
import { formatCommand } from '../../corpus/shell-command.ts'
import { hasOwnMessage } from '../../simulator/trace/violation-text.ts'
import { colorize } from './colors.ts'

/** Lists the saved failures that are unreadable or had an unexpected outcome. */
export function formatSavedReport(
  outcomes: readonly SavedOutcome[],
  unreadable: readonly UnreadableFile[] = [],
): string[] {
  const unexpected = outcomes.filter((outcome) => !hasExpectedOutcome(outcome))
  return [
    ...unexpected.flatMap(formatUnexpectedOutcome),
    ...unreadable.map(({ reason }) => `${colorize('yellow', '?')} ${reason}`),
  ]
}

/** `unfit` means that the failure cannot be replayed; `declared`, that the scenario expects it. */
function formatUnexpectedOutcome({
  path,
  property,
  outcome,
  message,
  note,
  declared,
}: SavedOutcome): string[] {
  if (outcome === 'undecided') return [`${colorize('yellow', '?')} ${path}: ${message}`]
  if (outcome === 'unfit')
    return [
      `${colorize('yellow', '?')} ${path} cannot be replayed: ${message}`,
      `  ${formatCommand('corpus', 'prune')}`,
    ]
  if (declared)
    return [`${colorize('red', '✗')} ${path}: '${property}' holds, but is expected to be violated`]
  return [
    `${colorize('red', '✗')} ${path}: '${property}' still does not hold`,
    ...(message !== null && hasOwnMessage({ property, message })
      ? [message.replace(/^/gm, '  ')]
      : []),
    // `explain` takes whichever of the two plans fails.
    ...(note === undefined ? [] : [`  ${note}`]),
    `  ${formatCommand(note === undefined ? 'replay' : 'explain', path)}`,
  ]
}
