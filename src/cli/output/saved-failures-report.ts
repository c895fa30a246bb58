import { commandText } from '../../corpus/command-text.ts'
import type { UnreadableFile } from '../../corpus/corpus.ts'
import { isAsDeclared, type SavedOutcome } from '../../corpus/replay-saved.ts'
import { paint } from './colors.ts'

/** What to say of the saved failures that a run began with. */
export function savedReport(
  outcomes: readonly SavedOutcome[],
  unreadable: readonly UnreadableFile[] = [],
): string[] {
  const bad = outcomes.filter((outcome) => !isAsDeclared(outcome))
  const all = outcomes.length
  const good = all - bad.length
  const count = bad.length > 0 ? `${good} of ${all}` : all
  return [
    ...(all > 0 ? [`${count} saved ${all === 1 ? 'failure' : 'failures'} replayed first, as declared`] : []),
    ...bad.flatMap(savedTrouble),
    ...unreadable.map(({ reason }) => `${paint('yellow', '?')} ${reason}`),
  ]
}

function savedTrouble({ path, property, outcome, message, declared }: SavedOutcome): string[] {
  if (outcome === 'undecided') return [`${paint('yellow', '?')} ${path}: ${message}`]
  if (outcome === 'unfit')
    return [
      `${paint('yellow', '?')} ${path} cannot be replayed: ${message}`,
      `  ${commandText('corpus', 'prune')}`,
    ]
  if (declared) return [`${paint('red', '✗')} ${path}: ${property} holds, and is declared to be violated`]
  return [
    `${paint('red', '✗')} ${path}: ${property} still does not hold`,
    ...(message ?? '').split('\n').map((line) => `  ${line}`),
    `  ${commandText('replay', path)}`,
  ]
}
