import type { ParsedInput } from '../../../simulator/checkers/formats/drains.ts'
import type { History } from '../../../simulator/checkers/history.ts'
import type { HistoryVerdict } from '../../../simulator/properties/history/history-property.ts'

export interface CheckerHooks {
  /** Polled periodically. Returning true aborts the search. */
  readonly stop: () => boolean
  /** Called when the verdict is known but its explanation is still being computed. */
  readonly onEarlyVerdict: (result: HistoryVerdict) => void
}

export type HistoryChecker = (history: ParsedHistory, hooks: CheckerHooks) => HistoryVerdict

export type ParsedHistory = History<ParsedInput, unknown>
