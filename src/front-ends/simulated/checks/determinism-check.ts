import { formatEventLine } from '../../../failures/replay/failure-record.ts'
import { CredentialFilter } from '../../../platform/credentials/credential-filter.ts'
import { describeDifferentTimers } from '../../../real-code/inline/checks/timer-origins.ts'
import { listDrawingPackages } from '../../../real-code/inline/globals/random-pools.ts'
import { formatRunSubject } from '../../../search/runs/run-name.ts'
import { equal } from '../../../simulator/data/equal.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import type { Run } from '../../../simulator/simulation/simulation.ts'
import type { Call } from '../../../simulator/trace/calls/call.ts'
import { addHiddenValuesNote } from '../../../simulator/trace/credentials.ts'
import { shortJson } from '../../../simulator/trace/short-json.ts'

const sharedStateAdvice =
  'Something outlives a run, such as a counter, cache or pool in a module, or a variable outside the test body. Create or reset it inside the body. If it is in a package, run that code with program() from lightcone/host, which gets its own modules. The classes that a fake exports, such as ObjectId, stay in the test (see docs/fake-rules.md#exports).'

const otherProcessAdvice =
  'With the option jobs, each further process loads the test file again and runs only this test. So the test must not depend on earlier tests, or on values that differ at each load, such as the real time or a random id. State that outlives a run, such as a counter in a module, can also cause this. To use one process, pass jobs: 1.'

/** What must be equal in two runs of one plan. */
export interface RunIdentity extends Pick<Run, 'hash' | 'verdict'> {
  readonly violations: readonly { readonly property: string; readonly message: string }[]
}

const excerptLength = 60
const requestLengthMax = 200

/**
 * Compares two runs of one plan (the same seed, faults and workload). If both were recorded, the
 * error shows where they diverge.
 * @throws UsageError if they differ.
 */
export function requireSameRun(first: Run, second: Run): void {
  if (isSameRun(first, second)) return
  throw createError(
    first,
    describeDifferentReply(first, second) ?? [
      ...describeDivergence(first, second),
      ...describeDifferentTimers(first, second),
      sharedStateAdvice,
    ],
  )
}

/** The same for a run that another process may have executed, and of which there is no trace. */
export function requireSameRunInJob(run: Run, other: RunIdentity): void {
  if (isSameRun(run, other)) return
  throw createError(run, [...describeVerdicts(run, other), otherProcessAdvice])
}

export function isSameRun(first: RunIdentity, second: RunIdentity): boolean {
  const describeOutcome = ({ violations }: RunIdentity) =>
    violations.map(({ property }) => property)
  return first.hash === second.hash && equal(describeOutcome(first), describeOutcome(second))
}

function createError(run: Run, details: readonly string[]): UsageError {
  const headline = `${formatRunSubject(run.plan.seed)} gave two different runs, so its failures could not be replayed.`
  const filter = new CredentialFilter(run.trace?.scenario, run)
  return new UsageError(addHiddenValuesNote([headline, ...filter.hide(details)].join('\n')))
}

/** Names the statement, if the first call that differs is a database's reply to the same request. */
function describeDifferentReply({ calls = [] }: Run, second: Run): string[] | undefined {
  const getReply = (call?: Call) => call?.reply?.bytes ?? ''
  for (const [index, call] of calls.entries()) {
    const again = second.calls?.[index]
    if (again?.request.bytes !== call.request.bytes || again.request.at !== call.request.at) break
    const isDatabase = call.protocol === 'postgres' || call.protocol === 'redis'
    const [before, after] = [getReply(call), getReply(again)]
    if (!isDatabase || before === after || call.reply?.at !== again.reply?.at) continue
    return [
      `${call.to} gave ${call.from} different results for \`${call.name}\`: ${formatPrintable(call.request.bytes).slice(0, requestLengthMax)}`,
      ...showDifference(before, after, formatPrintable),
      "It reads the server's real state, such as ids in a catalog or statistics. Leave that out of the result or, if the code ignores it, pass deepHash: false.",
    ]
  }
  return undefined
}

/** Shows both texts around their first difference. */
function showDifference(
  before: string,
  after: string,
  format: (text: string) => string = String,
): string[] {
  let position = 0
  while (position < before.length && before[position] === after[position]) position++
  const start = Math.max(0, position - excerptLength / 2)
  const excerpt = (text: string) => `…${format(text.slice(start, start + excerptLength))}…`
  return [`  first run:  ${excerpt(before)}`, `  second run: ${excerpt(after)}`]
}

function describeDraws(runs: readonly Run[]): string[] {
  const names = listDrawingPackages(runs)
  if (names.length === 0) return []
  return [
    `In these runs, ${names.join(' and ')} drew random bytes, perhaps for ids from a counter or a pool that outlives a run. If the difference is such an id, and the code ignores its value, pass deepHash: false.`,
  ]
}

/** Keeps the text in some bytes, without the type and length of each PostgreSQL or Redis item. */
function formatPrintable(bytes: string): string {
  return bytes
    .replace(/[A-Z]?\0\0..|[*$]\d+\r\n|[^ -~]/gs, ' ')
    .replace(/ +/g, ' ')
    .trim()
}

function describeVerdicts(first: RunIdentity, second: RunIdentity): string[] {
  if (first.verdict === second.verdict) return []
  const { message = '' } = first.violations[0] ?? second.violations[0] ?? {}
  return [`Only one of them fails: ${message}`]
}

function describeDivergence(first: Run, second: Run): string[] {
  if (first.verdict !== second.verdict) return describeVerdicts(first, second)
  if (first.trace === undefined || second.trace === undefined) return []
  const [before, after] = [[...first.trace.events], [...second.trace.events]]
  const [linesBefore, linesAfter] = [before, after].map((events) =>
    events.map(({ at, kind, node, peer }) => `${at} ${kind} ${node} ${peer}`),
  ) as [string[], string[]]
  const longer = linesBefore.length > linesAfter.length ? linesBefore : linesAfter
  const diverged = longer.findIndex((_, index) => linesBefore[index] !== linesAfter[index])
  if (diverged >= 0)
    return [before[diverged], after[diverged]].map(
      (event, index) =>
        `  ${index === 0 ? 'first run: ' : 'second run:'} ${event ? formatEventLine(event) : 'has ended'}`,
    )
  const changed = before.findIndex(
    ({ kind, detail }, index) => kind === 'deliver' && !equal(detail, after[index]!.detail),
  )
  const formatWhole = (events: typeof before) => shortJson(events[changed]!.detail, Infinity)
  const example = changed < 0 ? [] : showDifference(formatWhole(before), formatWhole(after))
  return [
    'They have the same events, but different data in messages or saved values. If only ids differ, pass deepHash: false.',
    ...example,
    ...describeDraws([first, second]),
  ]
}
