import {
  createSelectors,
  formatSelector,
  selectsFault,
} from '../../../real-code/inline/known/fault-selectors.ts'
import { terminationName } from '../../../real-code/inline/run/run-state.ts'
import { groupBy } from '../../../simulator/data/collections.ts'
import { cutMiddle } from '../../../simulator/data/format.ts'
import type { LoggedFault } from '../../../simulator/simulation/faults/fault-log.ts'
import type { Run } from '../../../simulator/simulation/simulation.ts'

/** A systematic run that fails. */
export interface FailingTrial {
  /** Its one or two faults at calls. */
  readonly faults: readonly LoggedFault[]
  readonly message: string
}

/** More distinct messages differ in ids or times, and not in their bugs. */
const messagesMax = 5
const messageLength = 110

export function summarizeTrial({ loggedFaults = [], violations }: Run): FailingTrial {
  const { property, message } = violations[0]!
  return {
    faults: loggedFaults.filter(({ call }) => call !== undefined),
    // The messages of hangs differ only in their times.
    message:
      property === terminationName
        ? ''
        : message
            .replace(/^a handler of .*? threw /, '')
            .replace(/\s+/g, ' ')
            .trim(),
  }
}

/**
 * Lists the faults behind one failure, for its report. Returns `''` if there are none.
 * @param reported The faults of the run that the report shows.
 */
export function describeFailingFaults(
  trials: readonly FailingTrial[],
  reported: readonly LoggedFault[],
): string {
  const singles = trials.filter(({ faults }) => faults.length === 1)
  const alone = singles.flatMap(({ faults }) => faults)
  const seconds = omitListed(
    trials.flatMap(({ faults }) => faults.slice(1)),
    alone,
  )
  const isReportedListed = omitListed(reported, [...alone, ...seconds]).length < reported.length
  const sections = [
    [
      'Each of these faults fails this check, perhaps through different bugs:',
      formatByMessage(singles),
    ],
    ['These faults fail it after another fault:', formatFaults(seconds)],
    ['The faults of the run above:', isReportedListed ? [] : formatFaults(reported)],
  ] as const
  const lines = sections.flatMap(([heading, rows]) => (rows.length === 0 ? [] : [heading, ...rows]))
  if (lines.length === 0) return ''
  return [...lines, 'To accept some, list them in sim.knownFailure(name, check, faults).'].join(
    '\n',
  )
}

function omitListed(faults: readonly LoggedFault[], listed: readonly LoggedFault[]): LoggedFault[] {
  const selectors = createSelectors(listed)
  return faults.filter((fault) => !selectors.some((selector) => selectsFault(selector, fault)))
}

function formatByMessage(trials: readonly FailingTrial[]): string[] {
  const format = (group: readonly FailingTrial[]) =>
    formatFaults(group.flatMap(({ faults }) => faults))
  const groups = groupBy(trials, ({ message }) => message)
  if (groups.size === 1 || groups.size > messagesMax) return format(trials)
  return [...groups].flatMap(([message, group]) => [
    `  // ${cutMiddle(message, messageLength)}`,
    ...format(group),
  ])
}

function formatFaults(faults: readonly LoggedFault[]): string[] {
  return createSelectors(faults).map((selector) => `  ${formatSelector(selector)},`)
}
