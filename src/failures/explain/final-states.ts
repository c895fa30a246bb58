import { sortBy } from '../../simulator/data/collections.ts'
import { escapeControlCharacters } from '../../simulator/data/format.ts'
import type { NodeDefinition } from '../../simulator/node/definition.ts'
import type { Wait } from '../../simulator/node/event-describer.ts'
import { abbreviate } from '../../simulator/trace/abbreviate.ts'
import type { FinalNode } from './causal-trace.ts'
import { formatRoundedTime } from './event-text.ts'
import type { Reads } from './read-tracker.ts'
import { type FieldRead, type Findings, findOutliers, listStuckNodes } from './timeline/anchors.ts'
import { formatReads, joinWithinLength } from './timeline/state-text.ts'
import { listChangedPaths, type StepGraph } from './timeline/steps.ts'

const nodesMax = 5
const waitsMax = 4
const fieldsReadMax = 4
/** The characters to spend on a state, and on one of its fields. */
const stateLength = 200
const fieldLength = 80

/**
 * Formats the final state and pending timers of the nodes that matter most. Of a large state, it
 * shows the fields that the property and the timeline's steps (`shown`) read.
 */
export function formatFinalStates(
  nodes: readonly FinalNode[],
  shown: StepGraph['steps'],
  // The facts gathered about the failure, such as the state that the property read.
  findings: Findings,
): { id: string; text: string }[] {
  const { propertyReads } = findings
  const stuckNodes = findings.isLiveness ? listStuckNodes(findings) : propertyReads.stuckNodes
  // `propertyReads.last` has, by node, the fields read in the evaluation that failed.
  const rank = ({ id }: FinalNode) =>
    (stuckNodes.includes(id) ? shown.length + 1 : 0) +
    shown.filter(({ event }) => event.node === id).length +
    (propertyReads.last.has(id) ? 2 : 0)
  const rows = nodes
    .filter((node) => node.status !== 'absent' && rank(node) > 0)
    .map((node) => ({ node, text: formatFinalState(node, shown, findings) }))
    .filter(({ text }) => text !== '')
  const chosen = new Set(sortBy(rows, ({ node }) => -rank(node)).slice(0, nodesMax))
  return rows.filter((row) => chosen.has(row)).map(({ node, text }) => ({ id: node.id, text }))
}

export function formatWait({ text, since }: Wait): string {
  return since === undefined ? text : `${text}, since ${formatRoundedTime(since)}`
}

function formatFinalState(
  finalNode: FinalNode,
  shown: StepGraph['steps'],
  { propertyReads, isLiveness }: Findings,
): string {
  const { id, status, definition, state, timers, pending, pendingCall } = finalNode
  const fields = listFields(state, definition, '')
  const ownSteps = shown.filter(({ event }) => event.node === id)
  // The fields that the property read whose values stand out among similar fields.
  const outliers = findOutliers(propertyReads).filter(({ node }) => node === id)
  const stateText = formatState(
    finalNode,
    ownSteps,
    propertyReads.last.get(id),
    outliers,
    isLiveness,
  )
  if (stateText === null) return ''
  const timerTexts = [...timers]
    .sort(([, a], [, b]) => a - b)
    .map(([label, left]) => `${label} in ${formatRoundedTime(Math.max(0, left))}`)
  // `pending` is what a Node.js program waits for, and `null` for other nodes.
  const isIdle =
    pending === null && timers.size === 0 && !finalNode.hasHiddenTimers && status === 'up'
  return [
    status === 'up' ? '' : status,
    fields.length === 0 || (pending !== null && !propertyReads.last.has(id)) ? '' : stateText,
    pending?.length ? `waits for ${pending.slice(0, waitsMax).map(formatWait).join('; for ')}` : '',
    pending === null && timers.size > 0
      ? `pending timers: ${joinWithinLength(timerTexts, 80, () => 0)}`
      : '',
    pendingCall && status !== 'down'
      ? `waits for the reply to ${pendingCall.type} from ${pendingCall.to}, without a timeout`
      : '',
    isIdle && isLiveness ? 'no timer pending' : '',
  ]
    .filter((text) => text !== '')
    .join('; ')
}

/**
 * Formats a small state whole. Of a large one, it shows what the property read and then what the
 * steps used; `null` if the state has no bearing on the violation.
 */
function formatState(
  { state, definition }: FinalNode,
  steps: StepGraph['steps'],
  reads: Reads | undefined,
  outliers: readonly FieldRead[],
  isLiveness: boolean,
): string | null {
  const whole = `{${listFields(state, definition, '', stateLength).join(', ')}}`
  if (whole.length <= stateLength && !whole.includes('…')) return whole
  if (reads === undefined && !isLiveness) return null
  const allRead = formatReads(reads ?? new Map())
  const unusual = outliers.map(({ path, text }) => `${path}: ${text}`)
  // The last reads of a predicate are those that made it fail.
  const read = [...new Set([...unusual, ...allRead.slice(-fieldsReadMax)])]
  const used = steps.flatMap((step) => [...listChangedPaths(step), ...(step.reads?.keys() ?? [])])
  const getName = (field: string) => field.slice(0, field.indexOf(':'))
  const others = listFields(state, definition, '').filter(
    (field) => !read.some((each) => getName(each) === getName(field)),
  )
  const score = (field: string) =>
    read.includes(field)
      ? used.length + read.length - read.indexOf(field)
      : used.filter((text) => text.startsWith(getName(field))).length
  const length = isLiveness ? 1.5 * stateLength : stateLength
  return `{${joinWithinLength([...read, ...others], length, score)}}`
}

/** Lists a state's fields as `name: value`, with those of nested protocols as `raft.term: 2`. */
function listFields(
  state: object,
  definition: NodeDefinition | undefined,
  prefix: string,
  length = fieldLength,
): string[] {
  const kinds = definition?.holding?.kinds
  return Object.entries(state).flatMap(([name, value]) => {
    // `parts` holds the nested protocols, by kind and id.
    if (name !== 'parts' || kinds === undefined)
      return `${escapeControlCharacters(prefix + name)}: ${abbreviate(value, length)}`
    return Object.entries(value ?? {}).flatMap(([kind, instances]) => {
      const nested = kinds.find((each) => each.name === kind)?.definition
      return Object.entries(instances ?? {}).flatMap(([id, instance]) =>
        listFields(instance?.state ?? {}, nested, `${prefix}${`${kind} ${id}`.trimEnd()}.`, length),
      )
    })
  })
}
