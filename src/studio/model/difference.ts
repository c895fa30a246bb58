import { formatTime, type Micros } from '../../kernel/time.ts'
import type { Violation } from '../../simulation/violation.ts'
import type { Mark } from './marks.ts'
import type { ShownRun } from './shown-run.ts'

/** A run, and what each of its nodes is, from when on; `null` until that is known. */
export interface MarkedRun {
  readonly run: ShownRun
  readonly marks: readonly (readonly Mark[])[] | null
}

/**
 * In what a run came out otherwise than another, in sentences: what is violated, who leads, how clients fared.
 * @param parting when the two part, µs
 */
export function differenceInWords(other: MarkedRun, before: MarkedRun, parting: Micros): string[] {
  return [
    ...verdicts(other.run, before.run),
    ...roles(other, before, parting),
    ...answers(other.run, before.run),
  ]
}

function verdicts({ recording: { violations } }: ShownRun, before: ShownRun): string[] {
  const [now] = violations
  const [then] = before.recording.violations
  if (now === undefined)
    return [then === undefined ? 'Nothing is violated either.' : 'Nothing is violated any more.']
  const told = `${now.property} is violated`
  if (then === undefined) return [`Now ${told}, at ${formatTime(now.at)}: ${sentenceOf(now)}.`]
  if (now.property !== then.property)
    return [`Instead of ${then.property}, ${told}, at ${formatTime(now.at)}: ${sentenceOf(now)}.`]
  if (now.at === then.at && now.message === then.message) return [`Still, and in the same way, ${told}.`]
  const instead = now.at === then.at ? '' : ` instead of ${formatTime(then.at)}`
  return [`Still ${told}, at ${formatTime(now.at)}${instead}: ${sentenceOf(now)}.`]
}

function sentenceOf({ message }: Violation): string {
  return message.split('\n')[0]!.replace(/\.$/, '')
}

/** Who is the first to lead after the runs part; where nobody does, what nodes are in the end. */
function roles(other: MarkedRun, before: MarkedRun, parting: Micros): string[] {
  if (other.marks === null || before.marks === null) return []
  const now = firstLead(other, parting)
  const then = firstLead(before, parting)
  if (now === null && then === null) return ends(other, before)
  if (now === null) return [`${then!.node} does not become ${then!.role}${then!.epoch} any more.`]
  if (then === null) return [`${now.node} becomes ${now.role}${now.epoch}.`]
  if (now.role !== then.role) return ends(other, before)
  if (now.node === then.node && now.epoch === then.epoch) return []
  const instead = now.epoch === then.epoch ? then.node : `${then.node}${then.epoch}`
  return [`${now.node} becomes ${now.role}${now.epoch} instead of ${instead}.`]
}

interface Lead {
  readonly node: string
  readonly role: string
  /** Such as ` in term 4`. */
  readonly epoch: string
}

function firstLead({ run, marks }: MarkedRun, after: Micros): Lead | null {
  let first: { readonly mark: Mark; readonly node: number } | null = null
  for (const [node, all] of marks!.entries()) {
    const mark = all.find(({ from, strong }) => strong && from >= after)
    if (mark && (first === null || mark.entry < first.mark.entry)) first = { mark, node }
  }
  if (first === null) return null
  const { mark, node } = first
  return { node: run.recording.nodes[node]!.id, role: mark.role, epoch: epochOf(run, node, mark) }
}

/** The fields that the literature counts epochs in. */
const epochFields = ['currentTerm', 'term', 'view', 'epoch', 'ballot']

function epochOf({ recording, rewinder, timeline }: ShownRun, node: number, { entry, epoch }: Mark): string {
  if (epoch === '') return ''
  const named = recording.nodes[node]!.lane?.[1]
  const field = rewinder?.peek(timeline.stepOf[entry]!, node, (state) =>
    [named ?? '', ...epochFields].find((name) => name in (state as object)),
  )
  return field === undefined ? ` (${epoch})` : ` in ${field.replace(/^current/, '').toLowerCase()} ${epoch}`
}

/** The nodes that end up as something else. */
function ends(other: MarkedRun, before: MarkedRun): string[] {
  const changed = other.run.recording.nodes.flatMap(({ id }, node) => {
    const now = other.marks![node]?.at(-1)?.role
    const then = before.marks![before.run.recording.nodes.findIndex((one) => one.id === id)]?.at(-1)?.role
    return now === undefined || then === undefined || now === then
      ? []
      : [`${id} is ${now} instead of ${then}`]
  })
  if (changed.length === 0) return []
  const more = changed.length > 2 ? `, and ${changed.length - 2} more` : ''
  return [`In the end ${changed.slice(0, 2).join(', ')}${more}.`]
}

function answers({ recording: { history } }: ShownRun, before: ShownRun): string[] {
  const answered = (operations: typeof history) => operations.filter(({ outcome }) => outcome === 'ok').length
  const [now, then] = [answered(history), answered(before.recording.history)]
  if (now === then) return []
  return [`Clients get ${now} answers instead of ${then}.`]
}
