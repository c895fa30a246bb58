import { commandText } from '../../corpus/command-text.ts'
import { version } from '../../corpus/version.ts'
import { toJsonValue } from '../../data/serialize.ts'
import type { Explanation } from '../../explore/explain/explain.ts'
import { explanationText } from '../../explore/explain/explanation-text.ts'
import { explainedFailureOf, failureOf } from '../../explore/replay/failure-of.ts'
import { tokenOf } from '../../explore/replay/token.ts'
import { formatTime } from '../../kernel/time.ts'
import type { ScenarioFile } from '../../runner/loader/scenario-files.ts'
import type { VerifyAnswer } from '../../runner/workers/verify-worker.ts'
import type { Scenario } from '../../simulation/scenario.ts'
import type { Counterexample } from '../../verify/counterexample.ts'
import { estimatedStates } from '../../verify/order/estimate.ts'
import type { VerifyProgress } from '../../verify/progress.ts'
import { deadlock } from '../../verify/states/judged-system.ts'
import type { Verification } from '../../verify/verification.ts'
import { paint } from './colors.ts'
import { grouped } from './number-format.ts'
import { stepText } from './step-text.ts'

/** How far a search is, on one line. */
export function progressText(progress: VerifyProgress, took: number): string {
  const { states, generated, queued, depth, bytes, walks } = progress
  const perSecond = Math.round((generated * 1000) / Math.max(1, took))
  const estimate = estimateText(progress)
  const left = walks === null ? `${grouped(queued)} queued` : `${grouped(walks)} walks`
  return `depth ${depth}, ${grouped(states)} states, ${left}, ${grouped(generated)} steps (${grouped(perSecond)}/s), ${megabytes(bytes)}${estimate && `; ${estimate}`}`
}

/** How many states there may be in all; empty where nothing can be told. */
function estimateText({ states, levels }: VerifyProgress): string {
  const all = levels === null ? null : estimatedStates(levels)
  if (all === null || all <= states) return ''
  const share = Math.round((states * 100) / all)
  return `about ${share} % of what may be ${grouped(Number(all.toPrecision(2)))} states in all (an estimate)`
}

/** What a search came to, for people. */
export function verificationReport(
  file: ScenarioFile,
  scenario: Scenario,
  { verification, explanation, took }: VerifyAnswer,
): string[] {
  const { verdict, violations } = verification
  const mark =
    verdict === 'violated'
      ? paint('red', '✗')
      : verdict === 'undecided'
        ? paint('yellow', '?')
        : paint('green', '✓')
  const lines = [`${mark} ${file.name}  ${verdictText(scenario, verification)}`]
  lines.push(paint('dim', `  ${searchText(verification, took)}`))
  lines.push(paint('dim', `  ${reductionsText(verification)}`))
  if (verification.repeated !== undefined) lines.push(`  ${verification.repeated}`)
  const declared = new Set(scenario.violates.map(({ name }) => name))
  for (const violation of violations) {
    const isTold = explanation?.violation.property === violation.property
    const isExpected = declared.has(violation.property)
    lines.push(`  ${violation.property}, violated after ${violation.depth} steps: ${violation.message}`)
    if (!isExpected && !isTold) lines.push(...stepLines(violation))
    if (!violation.replays && violation.property !== deadlock) lines.push(`  ${whyNoReplay(violation)}`)
    if (violation.cycle !== undefined && violation.replays)
      lines.push(`  ${commandText('replay', endlessToken(file, scenario, violation))}`)
  }
  if (explanation !== null) {
    const { property } = explanation.violation
    if (!declared.has(property)) lines.push('', explanationText(explanation), '')
    lines.push(`  ${commandText('replay', tokenFor(file, explanation))}`)
  }
  return lines
}

function whyNoReplay({ cycle }: Counterexample): string {
  return cycle === undefined
    ? 'A run of these steps does not violate it: runs cannot put several events at one tick, and a handler tells the difference.'
    : 'A run takes these steps but does not violate it: healAt restarts crashed nodes, or the run ends before the deadline.'
}

function verdictText(scenario: Scenario, verification: Verification): string {
  const { verdict, notShown, reached, violations } = verification
  if (verdict === 'undecided') return undecidedText(verification)
  if (verdict === 'verified' && verification.properties.length === 0)
    return `no property is checked, only that no handler throws within its bounds (${boundsText(scenario)}); list properties under holds`
  if (verdict === 'verified') {
    const caveats = (verification.assumptions ?? []).map((assumption) => `, assuming that ${assumption}`)
    return `verified within its bounds (${boundsText(scenario)})${caveats.join('')}`
  }
  if (verdict === 'shown')
    return `shows the violation of ${violations.map(({ property }) => property).join(', ')}`
  const declared = new Set(scenario.violates.map(({ name }) => name))
  const broken = violations.map(({ property }) => property).filter((name) => !declared.has(name))
  const unreached = Object.keys(reached).filter((name) => reached[name] === null)
  return [
    ...(broken.length > 0 ? [`violated ${broken.join(', ')}`] : []),
    ...(broken.length === 0 && notShown.length > 0
      ? [`nothing violates ${notShown.join(', ')} within the bounds, as declared`]
      : []),
    ...(broken.length === 0 && unreached.length > 0
      ? [`nothing reaches ${unreached.join(', ')} within the bounds`]
      : []),
  ].join('; ')
}

function undecidedText({ exhausted, unsettled }: Verification): string {
  if (exhausted === 'stopped') return 'stopped before everything was seen'
  if (exhausted === 'walks') return 'undecided: random walks see a part of what can happen'
  const names = Object.keys(unsettled)
  const what = names.length === 0 ? '' : ` before it was clear whether ${names.join(', ')} comes to hold`
  if (exhausted === 'within') return `undecided: what is left out by within had to happen${what}`
  if (exhausted === 'synchronous')
    return `undecided: timers had to fire that wait, in a synchronous system, for others of a shorter time${what}`
  return `undecided: the bound on ${exhausted} ran out${what}`
}

function boundsText({ verify }: Scenario): string {
  const {
    network = 'unordered',
    crashes,
    restarts,
    drops,
    duplicates,
    breaks,
    timeouts,
    mayFire,
    synchronous,
    clock,
    initial = [],
    receives = {},
    within,
  } = verify ?? {}
  const parts = [`network: ${network}`]
  if (initial.length > 1) parts.push(`${initial.length} initial states`)
  for (const [name, most] of Object.entries({ crashes, drops, duplicates, breaks }))
    if (most !== undefined && most > 0) parts.push(`${name}: ${most}`)
  if (restarts !== undefined) parts.push(`restarts: ${restarts}`)
  if (typeof timeouts === 'number') parts.push(`timeouts: ${timeouts} at each node`)
  for (const [node, most] of typeof timeouts === 'object' ? Object.entries(timeouts) : [])
    parts.push(`timeouts of ${node}: ${most}`)
  if (synchronous) parts.push('synchronous')
  if (mayFire !== undefined) parts.push(`timers that fire: ${mayFire.join(' and ') || 'none'}`)
  if (clock !== undefined)
    parts.push(`clock: ${formatTime(clock.until)} in ticks of ${formatTime(clock.tick)}`)
  for (const node of Object.keys(receives)) parts.push(`guarded receives of ${node}`)
  if (within !== undefined) parts.push('within its condition')
  return parts.join(', ')
}

function searchText(verification: Verification, took: number): string {
  const { states, generated, unchanged, depth, bytes, ends, handlerRuns, collision, queued, walks, seed } =
    verification
  const perSecond = Math.round((generated * 1000) / Math.max(1, took))
  const estimate = verification.verdict === 'undecided' ? estimateText(verification) : ''
  return [
    `${walks === null ? '' : `${grouped(walks)} walks: `}${grouped(states)} states${queued > 0 ? ` (${grouped(queued)} not expanded)` : ''}, ${grouped(generated)} steps${unchanged ? ` (${grouped(unchanged)} of them change nothing)` : ''}, depth ${depth}, ${grouped(ends)} ends`,
    `${(took / 1000).toFixed(1)} s (${grouped(perSecond)} steps/s), ${megabytes(bytes)}, ${grouped(handlerRuns)} runs of handlers`,
    ...(estimate === '' ? [] : [estimate]),
    `operations of seed ${seed}; two states taken for one: p < ${collision.toExponential(0)}`,
  ].join('; ')
}

/** What was spared, and how to look at it. */
function reductionsText({ reductions }: Verification): string {
  if (reductions.length === 0) return 'reductions: none'
  const without = reductions.map((name) => `--without ${name}`).join(' ')
  return `reductions: ${reductions.join(', ')}; to count every state and step: ${without}`
}

/** The counterexample as it was found, a line for each step. */
function stepLines({ steps, cycle }: Counterexample): string[] {
  const beginnings = steps.filter(({ type }) => type === 'begin').length
  return steps.slice(beginnings).flatMap((step, index) => {
    const line = `    ${String(index + 1).padStart(3)}  ${stepText(step)}`
    return index + beginnings === cycle ? ['    and then for ever', line] : [line]
  })
}

function tokenFor({ name }: ScenarioFile, explanation: Explanation): string {
  return tokenOf(explainedFailureOf(explanation, { engine: version, scenario: name }))
}

/** Of a run that goes on for ever, as far as it was searched: it is not shrunk. */
function endlessToken({ name }: ScenarioFile, scenario: Scenario, violation: Counterexample): string {
  const { plan, property } = violation
  return tokenOf(failureOf(scenario, plan, property, { engine: version, scenario: name }))
}

/** What a search came to, for machines. */
export function verificationJson(
  file: ScenarioFile,
  { verification, explanation, took }: VerifyAnswer,
): unknown {
  const { violations, witnesses, ...rest } = verification
  const { verdict, levels } = verification
  const estimate = verdict === 'undecided' && levels !== null ? estimatedStates(levels) : null
  return {
    type: 'verification',
    scenario: file.name,
    ...rest,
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
    ...(explanation !== null && { token: tokenFor(file, explanation) }),
  }
}

function megabytes(bytes: number): string {
  return `${(bytes / 1_000_000).toFixed(1)} MB`
}
