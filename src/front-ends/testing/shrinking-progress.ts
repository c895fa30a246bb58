import { truncateLine } from '../../failures/explain/event-text.ts'
import { formatFewFaults, type PlanSize } from '../../failures/plans/plan-size.ts'
import type { CredentialFilter } from '../../platform/credentials/credential-filter.ts'
import {
  announcementDelayMs,
  createProgressLog,
  immediateStderr,
  readRealClockMs,
} from '../../platform/progress/progress-log.ts'
import type { BudgetOptions } from '../../platform/runner/reports/budgeted-explanation.ts'
import { describeOrigin, type FailureOrigin } from '../../platform/runner/reports/ending-text.ts'
import type { Campaign } from '../../search/campaign/campaign.ts'
import type { DistinctFailure } from '../../search/campaign/distinct-failures.ts'
import { escapeForTerminal } from '../../simulator/data/format.ts'
import { noCrash } from '../../simulator/simulation/properties/property-checker.ts'
import type { Violation } from '../../simulator/simulation/properties/violation.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import { formatMessageSuffix, getErrorText } from '../../simulator/trace/violation-text.ts'

const messageLengthMax = 200
const noticeLinesMax = 12
const findingLinesMin = 3

const unshrunkRemark = 'This is the run before shrinking, so the details of the report may differ.'

interface Announcement {
  /** A sentence that says how it was found. */
  readonly origin?: string | undefined
  /** The file in which it was saved, if any. */
  readonly path?: string | undefined
  /** A suite's contradicting requests or missing items. */
  readonly finding?: string | undefined
}

/**
 * Reports a failure briefly before it is shrunk. It writes to stderr, because a test runner
 * holds back `console` while a test is busy.
 */
export function announceFailure(
  title: string,
  { property, message }: Pick<Violation, 'property' | 'message'>,
  { origin = '', path, finding }: Announcement,
  output: { write(text: string): unknown } = immediateStderr,
): void {
  const violation =
    property === noCrash.name
      ? getErrorText({ message })
      : `${property} is violated${formatMessageSuffix({ property, message })}`
  const text = finding === undefined ? violation : violation.split('\n', 1)[0]!
  const heading = `lightcone: '${title}' fails: ${truncateLine(text, messageLengthMax)}`
  const remarks = [
    finding === undefined ? '' : unshrunkRemark,
    origin,
    path === undefined ? '' : `Until it is shrunk, it is stored in ${path}.`,
  ].filter(Boolean)
  const details = shortenFinding(
    finding,
    Math.max(findingLinesMin, noticeLinesMax - 1 - remarks.length),
  )
  output.write(`${[heading, ...details, ...remarks].join('\n  ')}\n`)
}

/** Keeps the summary, which comes first, and the latest requests, which contradict the others. */
function shortenFinding(finding: string | undefined, linesMax: number): string[] {
  const lines = finding === undefined ? [] : escapeForTerminal(finding).split('\n')
  if (lines.length > linesMax) lines.splice(1, lines.length - linesMax + 1, '  …')
  return lines.map((line) => truncateLine(line, messageLengthMax))
}

/** Returns a callback that announces a campaign's first failure if its other seeds take long. */
export function createFailureAnnouncer(
  announce: (plan: Plan, property: string, origin: FailureOrigin) => void,
  readClockMs: () => number = readRealClockMs,
): (campaign: Pick<Campaign, 'failures'>) => void {
  let first: { readonly failure: DistinctFailure; dueAt: number } | undefined
  return (campaign) => {
    if (first === undefined) {
      const [failure] = campaign.failures
      first = failure && { failure, dueAt: readClockMs() + announcementDelayMs }
    } else if (readClockMs() >= first.dueAt) {
      first.dueAt = Infinity
      const { violation, runs } = first.failure
      const { plan } = runs[0]!
      const text = `${describeOrigin(plan.seed).text} Further seeds are running.`
      announce(plan, violation.property, { text })
    }
  }
}

/** Returns the callbacks that now and then report on stderr how far shrinking is. */
export function createProgressPrinter(
  filter: CredentialFilter,
  ...clockAndOutput: Parameters<typeof createProgressLog>
): Required<Pick<BudgetOptions, 'progress' | 'onStep'>> {
  const showProgress = createProgressLog(...clockAndOutput)
  let describeRest = () => ''
  return {
    progress(size, trials, plan) {
      describeRest = () => describeRemainder(size, filter.hide(formatFewFaults(plan)))
      showProgress(() => `shrinking a failure; plans tried: ${trials}${describeRest()}`)
    },
    // Minutes may pass without a simpler plan.
    onStep: () => showProgress(() => `still shrinking or explaining a failure${describeRest()}`),
  }
}

/** Operations, the test's code and the network cause faults too, so a count of 0 is left out. */
function describeRemainder({ faults, operations }: PlanSize, faultList: string): string {
  return [
    faults > 0 ? `, faults left: ${faults}${faultList && ` (${faultList})`}` : '',
    operations > 0 ? `, operations left: ${operations}` : '',
  ].join('')
}
