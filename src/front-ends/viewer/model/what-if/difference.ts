import { sortBy } from '../../../../simulator/data/collections.ts'
import { formatTime, type Micros } from '../../../../simulator/kernel/time.ts'
import type { Violation } from '../../../../simulator/simulation/properties/violation.ts'
import type { LaneMark } from '../lane-marks.ts'
import type { ShownRun } from '../shown-run.ts'

/** A run with each node's roles over time; `marks` is `null` until computed. */
interface MarkedRun {
  readonly run: ShownRun
  readonly marks: readonly (readonly LaneMark[])[] | null
}

/**
 * Describes how a branch (a re-run with what-if changes) differs from its baseline: violations,
 * leaders and client responses.
 * @param divergedAt time of the first divergence, in µs
 */
export function describeDifference(
  branch: MarkedRun,
  baseline: MarkedRun,
  divergedAt: Micros,
): string[] {
  return [
    ...compareViolations(branch.run, baseline.run),
    ...compareLeaders(branch, baseline, divergedAt),
    ...compareResponses(branch.run, baseline.run),
  ]
}

function compareViolations({ recording }: ShownRun, baseline: ShownRun): string[] {
  const { verdict, violations, endedAt } = recording
  if (verdict === 'undecided')
    return [
      `Undecided: no violation is found up to ${formatTime(endedAt)}, but the check is incomplete.`,
    ]
  const before = baseline.recording.violations
  if (violations.length === 0)
    return [before.length === 0 ? 'Nothing is violated either.' : 'Nothing is violated any more.']
  const findIn = (all: readonly Violation[], { property }: Violation) =>
    all.find((other) => other.property === property)
  const gone = before.find((violation) => !findIn(violations, violation))
  // An expected violation does not end a run, so there may be several.
  return violations.map((current) => compareViolation(current, findIn(before, current) ?? gone))
}

function compareViolation(current: Violation, previous: Violation | undefined): string {
  const headline = current.message.split('\n')[0]!.replace(/\.$/, '')
  const violated = `“${current.property}” is violated`
  if (previous === undefined) return `Now ${violated}, at ${formatTime(current.at)}: ${headline}.`
  if (current.property !== previous.property)
    return `Instead of “${previous.property}”, ${violated}, at ${formatTime(current.at)}: ${headline}.`
  if (current.at === previous.at && current.message === previous.message)
    return `As before, ${violated} in the same way.`
  const instead = current.at === previous.at ? '' : ` instead of ${formatTime(previous.at)}`
  return `“${current.property}” is still violated, at ${formatTime(current.at)}${instead}: ${headline}.`
}

/** Compares the first leader after the divergence or, if there is none, the final roles. */
function compareLeaders(branch: MarkedRun, baseline: MarkedRun, divergedAt: Micros): string[] {
  if (branch.marks === null || baseline.marks === null) return []
  const current = findFirstLeader(branch, divergedAt)
  const previous = findFirstLeader(baseline, divergedAt)
  if (current && !previous) return [`${current.node} becomes ${current.role}${current.epoch}.`]
  if (previous && !current)
    return [`${previous.node} does not become ${previous.role}${previous.epoch} any more.`]
  if (!current || current.role !== previous?.role) return compareFinalRoles(branch, baseline)
  if (current.node === previous.node && current.epoch === previous.epoch) return []
  const instead =
    current.epoch === previous.epoch ? previous.node : `${previous.node}${previous.epoch}`
  return [`${current.node} becomes ${current.role}${current.epoch} instead of ${instead}.`]
}

/** `epoch` is a phrase such as ` in term 4`. */
function findFirstLeader({ run, marks }: MarkedRun, after: Micros) {
  const leaderships = marks!.flatMap((all, node) => {
    // Leaders and nodes that have decided are emphasized.
    const mark = all.find(({ from, isEmphasized }) => isEmphasized && from >= after)
    return mark ? { mark, node } : []
  })
  const [first] = sortBy(leaderships, ({ mark }) => mark.entry)
  if (first === undefined) return null
  const { mark, node } = first
  return {
    node: run.recording.nodes[node]!.id,
    role: mark.role,
    epoch: formatEpoch(run, node, mark),
  }
}

/** Conventional names of epoch fields. */
const epochFields = ['currentTerm', 'term', 'view', 'epoch', 'ballot']

function formatEpoch(
  { recording, rewinder, timeline }: ShownRun,
  node: number,
  { entry, epoch }: LaneMark,
): string {
  if (epoch === '') return ''
  const declaredField = recording.nodes[node]!.lane?.[1]
  // Re-executes the run up to the mark, and reads the node's state there.
  const field = rewinder?.peek(timeline.entrySteps[entry]!, node, (state) =>
    [declaredField ?? '', ...epochFields].find((name) => name in (state as object)),
  )
  return field === undefined
    ? ` (${epoch})`
    : ` in ${field.replace(/^current/, '').toLowerCase()} ${epoch}`
}

function compareFinalRoles(branch: MarkedRun, baseline: MarkedRun): string[] {
  const changed = branch.run.recording.nodes.flatMap(({ id }, node) => {
    const current = branch.marks![node]?.at(-1)?.role
    const previous =
      baseline.marks![
        baseline.run.recording.nodes.findIndex((candidate) => candidate.id === id)
      ]?.at(-1)?.role
    return current === undefined || previous === undefined || current === previous
      ? []
      : [`${id} is ${current} instead of ${previous}`]
  })
  if (changed.length === 0) return []
  const more = changed.length > 2 ? `, and ${changed.length - 2} more` : ''
  return [`In the end ${changed.slice(0, 2).join(', ')}${more}.`]
}

function compareResponses({ recording: { history } }: ShownRun, baseline: ShownRun): string[] {
  const countSuccessful = (operations: typeof history) =>
    operations.filter(({ outcome }) => outcome === 'ok').length
  const current = countSuccessful(history)
  const previous = countSuccessful(baseline.recording.history)
  if (current === previous) return []
  return [`Clients get ${current} responses instead of ${previous}.`]
}
