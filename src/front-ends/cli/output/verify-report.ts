// Formats the progress and results of the model checker. In its statistics, `generated` counts the
// transitions examined, `unchanged` the self-loops among them, `ends` the terminal states, and
// `levels` the states at each depth. `took` is the search time in ms.

import type { Explanation } from '../../../failures/explain/explain.ts'
import { explanationText } from '../../../failures/explain/explanation-text.ts'
import {
  createFailureRecord,
  createRecordFromExplanation,
} from '../../../failures/recording/create-failure-record.ts'
import { createFailureSource } from '../../../platform/corpus/host.ts'
import { createReplayArgument } from '../../../platform/corpus/replay-argument.ts'
import { encodeToken } from '../../../platform/corpus/token.ts'
import { suggestStep } from '../../../platform/runner/debugger/step-request.ts'
import type { ScenarioFile } from '../../../platform/runner/loader/scenario-files.ts'
import { formatEnding } from '../../../platform/runner/reports/ending-text.ts'
import type { VerifyResult } from '../../../platform/runner/workers/verify-worker.ts'
import { formatCommand } from '../../../platform/shell-command.ts'
import { adviseOnTimeouts } from '../../../search/verify/advice/retries.ts'
import type { Counterexample } from '../../../search/verify/counterexample.ts'
import { isDrawnWorkloadNote } from '../../../search/verify/drawn-workload.ts'
import { estimateStateCount } from '../../../search/verify/order/estimate.ts'
import type { VerifyProgress } from '../../../search/verify/progress.ts'
import { deadlock } from '../../../search/verify/states/checked-model.ts'
import type { Verification } from '../../../search/verify/verification.ts'
import { toJsonValue } from '../../../simulator/data/serialize.ts'
import { formatDiagnostic, isErrorLevel } from '../../../simulator/kernel/diagnostics.ts'
import { formatCount, pluralize } from '../../../simulator/kernel/number-format.ts'
import { formatTime } from '../../../simulator/kernel/time.ts'
import { expectsViolation, type Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { formatMessageSuffix } from '../../../simulator/trace/violation-text.ts'
import { colorize, formatMark } from './colors.ts'
import { quoteNames } from './quote.ts'
import { formatTrace, hasChoices } from './verify-trace.ts'

/** Formats a search's progress as one line. */
export function formatProgress(progress: VerifyProgress, elapsedMs: number): string {
  const { states, generated, queued, depth, bytes, walks } = progress
  const perSecond = Math.round((generated * 1000) / Math.max(1, elapsedMs))
  const estimate = formatEstimate(progress)
  const left = walks === null ? `${formatCount(queued)} queued` : pluralize(walks, 'walk')
  return `depth ${depth}, ${pluralize(states, 'state')}, ${left}, ${pluralize(generated, 'step')} (${formatCount(perSecond)}/s), ${formatMegabytes(bytes)}${estimate && `; ${estimate}`}`
}

/** Formats the estimated size of the state space. Empty if there is no estimate. */
function formatEstimate({ states, levels }: VerifyProgress): string {
  const total = levels === null ? null : estimateStateCount(levels)
  if (total === null || total <= states) return ''
  const percent = Math.round((states * 100) / total)
  return `about ${percent} % of an estimated ${formatCount(Number(total.toPrecision(2)))} states`
}

/** Formats a search result for the terminal. */
export function formatVerification(
  file: ScenarioFile,
  scenario: Scenario,
  { verification, explanation, took }: VerifyResult,
): string[] {
  const { verdict, violations, diagnostics = [], seed, assumptions } = verification
  const scope = diagnostics.some(isDrawnWorkloadNote)
    ? `, for the workload of seed ${seed} only`
    : ''
  const condition =
    STATUS_BY_VERDICT[verdict] === 'passed' && assumptions
      ? `, assuming ${assumptions.join(' and ')}`
      : ''
  const lines = [
    `${formatMark(STATUS_BY_VERDICT[verdict])} ${file.name}  ${formatVerdict(scenario, verification)}${scope}${condition}`,
    ...formatPropertyVerdicts(verification),
    colorize('dim', `  ${formatSearchStats(scenario, verification, took)}`),
    colorize('dim', `  ${formatReductionsHint(verification)}`),
  ]
  if (verdict === 'verified' && scenario.verify?.caveat) lines.push(`  ${scenario.verify.caveat}`)
  if (verification.repeated !== undefined) lines.push(`  ${verification.repeated}`)
  for (const diagnostic of diagnostics)
    lines.push(colorize('yellow', `  ${formatDiagnostic(diagnostic)}`))
  for (const violation of violations) {
    const isExplained = explanation?.violation.property === violation.property
    const isExpected = expectsViolation(scenario, violation.property)
    const isShownBelow =
      isExplained && !isExpected && explanation.violation.message === violation.message
    lines.push(
      `  '${violation.property}' is violated after ${pluralize(violation.depth, 'step')}${isShownBelow ? '' : formatMessageSuffix(violation)}`,
    )
    // An explanation describes a run, which does not name its draws.
    if (!isExpected && (!isExplained || hasChoices(violation.steps)))
      lines.push(...formatTrace(violation))
    if (!violation.replays && violation.property !== deadlock)
      lines.push(`  ${explainReplayMismatch(violation)}`)
    if (violation.cycle !== undefined && violation.replays) {
      // A liveness counterexample is not shrunk.
      const origin = createFailureSource(file.name)
      const record = createFailureRecord(scenario, violation.plan, violation.property, origin)
      lines.push(formatEnding({ found, replay: formatReplayCommand(encodeToken(record)) }))
    }
  }
  if (explanation === null) return lines
  const replay = formatReplayCommand(createToken(file, explanation))
  if (expectsViolation(scenario, explanation.violation.property))
    return [...lines, `  Replay: ${replay}`]
  const ending = formatEnding({
    found,
    replay,
    debug: `add --step ${suggestStep(explanation.overview.steps)} to that command`,
    keep: 'run that command with explain in place of replay, and commit the file',
    viewer: 'add --report run.html to that command',
  })
  return [...lines, '', explanationText(explanation), '', ending]
}

const found = 'Found by model checking.'

function formatReplayCommand(token: string): string {
  return formatCommand('replay', createReplayArgument(token))
}

/** Lists the properties by verdict, unless the headline speaks for all of them. */
function formatPropertyVerdicts({ verdict, verdicts }: Verification): string[] {
  const labels = {
    verified: 'holds in all states within the bounds',
    shown: 'found, as expected',
    violated: 'failed',
    undecided: 'undecided',
  } as const
  if (verdict === 'verified' || Object.values(verdicts).every((each) => each === verdict)) return []
  return (Object.keys(labels) as (keyof typeof labels)[]).flatMap((each) => {
    const names = Object.keys(verdicts).filter((name) => verdicts[name] === each)
    return names.length === 0
      ? []
      : `  ${formatMark(STATUS_BY_VERDICT[each])} ${labels[each]}: ${quoteNames(names)}`
  })
}

/** Explains why simulating a counterexample's steps does not reproduce its violation. */
function explainReplayMismatch({ cycle }: Counterexample): string {
  return cycle === undefined
    ? 'A run of these steps does not violate it: runs cannot put several events at one tick, and a handler tells the difference.'
    : 'A run takes these steps but does not violate it: healAt restarts crashed nodes, or the run ends before the deadline.'
}

function formatVerdict(scenario: Scenario, verification: Verification): string {
  const { verdict, verdicts, reached, violations } = verification
  const notShown = verification.notShown.filter((name) => verdicts[name] === 'violated')
  if (verdict === 'undecided') return formatUndecided(scenario, verification)
  if (verdict === 'verified' && verification.properties.length === 0)
    return `no property is checked, only that no handler throws within its bounds (${formatBounds(scenario)}); list properties under holds`
  if (verdict === 'verified') return `verified within its bounds (${formatBounds(scenario)})`
  if (verdict === 'shown')
    return `expected failure: ${quoteNames(violations.map(({ property }) => property))}`
  const unexpected = violations
    .map(({ property }) => property)
    .filter((name) => !expectsViolation(scenario, name))
  if (unexpected.length > 0) return `violated ${quoteNames(unexpected)}`
  const unreached = Object.keys(reached).filter((name) => reached[name] === null)
  const parts: string[] = []
  if (notShown.length > 0)
    parts.push(
      `nothing violates ${quoteNames(notShown)} within the bounds, but a violation is expected`,
    )
  if (unreached.length > 0) parts.push(`nothing reaches ${quoteNames(unreached)} within the bounds`)
  return parts.join('; ')
}

/**
 * `exhausted` names the bound that ended the search; `unsettled` holds the undecided liveness
 * properties.
 */
function formatUndecided(scenario: Scenario, verification: Verification): string {
  const { exhausted, unsettled, diagnostics } = verification
  if (exhausted === null && diagnostics?.some(isErrorLevel))
    return 'undecided: a diagnostic is an error'
  if (exhausted === 'stopped') return 'stopped before the search was complete'
  if (exhausted === 'walks') return 'undecided: random walks cover only part of the state space'
  if (exhausted === 'loopback')
    return "undecided: redelivery lets a node queue any number of copies of a message to itself, and only two were searched; use network: 'unordered' with duplicates, or do not send it again"
  const names = Object.keys(unsettled)
  const suffix =
    names.length === 0 ? '' : ` before it was clear whether ${quoteNames(names)} eventually holds`
  if (exhausted === 'within')
    return `undecided: the search needed states that within excludes${suffix}`
  if (exhausted === 'synchronous')
    return `undecided: the search needed timers that synchronous mode delays behind shorter ones${suffix}`
  const advice = exhausted === 'timeouts' ? `; ${adviseOnTimeouts(scenario)}` : ''
  return `undecided: the bound on ${exhausted} ran out${suffix}${advice}`
}

function formatBounds({ verify, nodes }: Scenario): string {
  const {
    network = 'unordered',
    crashes,
    restarts,
    drops,
    duplicates,
    breaks,
    timeouts,
    mayFire,
    stronglyFair = [],
    synchronous,
    clock,
    initial = [],
    receives = {},
    within,
  } = verify ?? {}
  const parts = [`network: ${network}`]
  if (initial.length > 1) parts.push(`${initial.length} initial states`)
  for (const [name, limit] of Object.entries({ crashes, drops, duplicates, breaks }))
    if (limit !== undefined && limit > 0) parts.push(`${name}: ${limit}`)
  if (restarts !== undefined) parts.push(`restarts: ${restarts}`)
  if (typeof timeouts === 'number') parts.push(`timeouts: ${timeouts} at each node`)
  for (const [node, limit] of typeof timeouts === 'object' ? Object.entries(timeouts) : [])
    parts.push(`timeouts of ${node}: ${limit}`)
  if (typeof timeouts === 'object' && Object.keys(nodes).some((id) => timeouts[id] === undefined))
    parts.push('no timeouts at other nodes')
  if (synchronous) parts.push('synchronous')
  if (mayFire !== undefined) parts.push(`timers that fire: ${mayFire.join(' and ') || 'none'}`)
  if (stronglyFair.length > 0) parts.push(`strongly fair: ${stronglyFair.join(' and ')}`)
  if (clock !== undefined)
    parts.push(`clock: ${formatTime(clock.until)} in ticks of ${formatTime(clock.tick)}`)
  for (const node of Object.keys(receives)) parts.push(`guarded receives of ${node}`)
  if (within !== undefined) parts.push('within its condition')
  return parts.join(', ')
}

function formatSearchStats(
  { nodes }: Scenario,
  verification: Verification,
  elapsedMs: number,
): string {
  const {
    states,
    generated,
    unchanged,
    depth,
    bytes,
    ends,
    handlerRuns,
    collision,
    queued,
    walks,
    seed,
  } = verification
  const perSecond = Math.round((generated * 1000) / Math.max(1, elapsedMs))
  const estimate = verification.verdict === 'undecided' ? formatEstimate(verification) : ''
  const hasOperations = Object.values(nodes).some(
    ({ definition }) => definition.operations !== null,
  )
  return [
    `${walks === null ? '' : `${pluralize(walks, 'walk')}: `}${pluralize(states, 'state')}${queued > 0 ? ` (${formatCount(queued)} not expanded)` : ''}, ${pluralize(generated, 'step')}${unchanged ? ` (${formatCount(unchanged)} of them ${unchanged === 1 ? 'changes' : 'change'} nothing)` : ''}, depth ${depth}, ${pluralize(ends, 'terminal state')}`,
    `${(elapsedMs / 1000).toFixed(1)} s (${formatCount(perSecond)} steps/s), ${formatMegabytes(bytes)}, ${pluralize(handlerRuns, 'handler call')}`,
    ...(estimate === '' ? [] : [estimate]),
    ...(hasOperations ? [`operations of seed ${seed}`] : []),
    `hash collision probability: p < ${collision.toExponential(0)}`,
  ].join('; ')
}

/** Lists the reductions used and the flags that disable them. */
function formatReductionsHint({ reductions }: Verification): string {
  if (reductions.length === 0) return 'reductions: none'
  const without = reductions.map((name) => `--without ${name}`).join(' ')
  return `reductions: ${reductions.join(', ')}; to count every state and step: ${without}`
}

function createToken({ name }: ScenarioFile, explanation: Explanation): string {
  return encodeToken(createRecordFromExplanation(explanation, createFailureSource(name)))
}

/** Converts a search result to its `--json` form. */
export function verificationToJson(
  file: ScenarioFile,
  { verification, explanation, took }: VerifyResult,
): unknown {
  const { violations, witnesses, ...rest } = verification
  const { verdict, levels } = verification
  const estimate = verdict === 'undecided' && levels !== null ? estimateStateCount(levels) : null
  return {
    type: 'verification',
    scenario: file.name,
    ...rest,
    diagnostics: verification.diagnostics ?? [],
    estimatedStates: estimate,
    took,
    violations: violations.map(({ property, message, depth, cycle, replays, plan }) => ({
      property,
      message,
      depth,
      ...(cycle !== undefined && { cycle }),
      replays,
      plan: plan && toJsonValue(plan),
    })),
    witnesses: witnesses.map(({ situation, replays, plan }) => ({
      situation,
      replays,
      plan: plan && toJsonValue(plan),
    })),
    ...(explanation !== null && { token: createToken(file, explanation) }),
  }
}

function formatMegabytes(bytes: number): string {
  return `${(bytes / 1_000_000).toFixed(1)} MB`
}

/** The verdict `shown` means that the expected violations were found. */
export const STATUS_BY_VERDICT = {
  verified: 'passed',
  shown: 'passed',
  violated: 'failed',
  undecided: 'undecided',
} as const
