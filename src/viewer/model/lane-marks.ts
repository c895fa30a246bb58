import type { RecordedNode } from '../../explore/recording/recording.ts'
import { type Fields, isObject } from '../../simulator/data/kind.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { ParentState } from '../../simulator/node/parts/part-kind.ts'
import { shortJson } from '../../simulator/trace/short-json.ts'
import { getEpoch } from './epochs.ts'
import type { ShownRun } from './shown-run.ts'

/** A node's role from a given time on, as shown on its lane (its line in the diagram). */
export interface LaneMark {
  readonly from: Micros
  /** The index of the event at which the node took the role. */
  readonly entry: number
  /** Such as `leader`. */
  readonly role: string
  /** The term, ballot or view of the role; empty if there is none. */
  readonly epoch: string
  /** Whether the role is drawn prominently, as for a leader or a node that has decided. */
  readonly isEmphasized: boolean
  /** Hue index. Defaults to the epoch's hue. */
  readonly colour?: number
}

/** The part of a node's state that its lane shows. */
export type NodeStatus = Pick<LaneMark, 'role' | 'epoch' | 'isEmphasized'>

/** Each node's roles over time, found by replaying the whole run once. */
export function computeLaneMarks(
  { timeline, rewinder, recording }: ShownRun,
  getStatus: (node: RecordedNode, state: unknown) => NodeStatus | null,
): LaneMark[][] {
  const marks: LaneMark[][] = recording.nodes.map(() => [])
  if (rewinder === null) return marks
  let lastKey = -1
  for (let entry = 0; entry < timeline.length; entry++) {
    const node = timeline.entryNodes[entry]!
    const key = timeline.entrySteps[entry]! * recording.nodes.length + node
    if (node < 0 || key === lastKey) continue
    lastKey = key
    // Re-executes the run up to the step, and reads the node's state there.
    const status = rewinder.peek(timeline.entrySteps[entry]!, node, (state) =>
      getStatus(recording.nodes[node]!, state),
    )
    const last = marks[node]!.at(-1)
    if (status === null || (last?.role === status.role && last.epoch === status.epoch)) continue
    marks[node]!.push({ ...status, from: timeline.times[entry]!, entry })
  }
  return marks
}

export function findMarkAt(marks: readonly LaneMark[], time: Micros): LaneMark | null {
  return marks.findLast(({ from }) => from <= time) ?? null
}

/** Reads the role and epoch from the fields that the node's definition names. */
export function getStatusFromFields(
  [role, epoch]: NonNullable<RecordedNode['lane']>,
  state: unknown,
): NodeStatus {
  const fields = (state ?? {}) as Fields
  const name = getTagName(fields[role]) ?? shortJson(fields[role])
  return {
    role: name,
    epoch: epoch === undefined ? '' : shortJson(fields[epoch]),
    isEmphasized: isLeaderRole(name),
  }
}

function isLeaderRole(role: string): boolean {
  return /^lead|leader|primary|master|coordinat/i.test(role)
}

/** Guesses the role and epoch from conventional field names. */
export function inferStatus(state: unknown, id?: string): NodeStatus | null {
  if (!isObject(state)) return null
  const fields = state as Fields
  const role = getRoleName(fields, id)
  const epoch =
    fields.currentTerm ??
    fields.term ??
    fields.currentEpoch ??
    fields.viewNumber ??
    fields.view ??
    fields.epoch ??
    fields.ballot
  if (role === null) return getStatusFromNestedProtocols(fields.parts)
  const epochText = typeof epoch === 'string' ? epoch : getEpoch({ epoch })
  return { role, epoch: epochText, isEmphasized: isLeaderRole(role) }
}

/**
 * Reads a role from a tag such as `role: 'leader'`, a flag such as `isLeader`, or `leader: 'n1'`.
 */
function getRoleName(fields: Fields, id: string | undefined): string | null {
  const tag = getTagName(
    fields.role ?? fields.status ?? fields.phase ?? fields.state ?? fields.mode,
  )
  if (tag !== null) return tag
  const leader = fields.isLeader ?? fields.leads ?? fields.leader ?? fields.leaderId
  if (typeof leader === 'boolean') return leader ? 'leader' : 'follower'
  if (typeof fields.isPrimary === 'boolean') return fields.isPrimary ? 'primary' : 'backup'
  const namesLeader = typeof leader === 'string' || leader === null || fields.leader === null
  if (id === undefined || !namesLeader) return null
  return leader === id ? 'leader' : 'follower'
}

/**
 * The status of a node's only nested protocol or, if it has several, a list of those that it leads.
 */
function getStatusFromNestedProtocols(parts: unknown): NodeStatus | null {
  const statuses = Object.entries((parts ?? {}) as ParentState['parts']).flatMap(
    ([kind, instances]) =>
      Object.entries(instances).flatMap(([id, part]) => {
        const status = inferStatus(part?.state)
        return status === null ? [] : [{ name: id === '' ? kind : id, status }]
      }),
  )
  if (statuses.length < 2) return statuses[0]?.status ?? null
  const led = statuses.filter(({ status }) => status.isEmphasized).map(({ name }) => name)
  return {
    role: led.length === 0 ? 'leads none' : `leads ${led.join(', ')}`,
    epoch: '',
    isEmphasized: led.length > 0,
  }
}

function getTagName(value: unknown): string | null {
  if (typeof value === 'string') return value
  return isObject(value) && 'type' in value && typeof value.type === 'string' ? value.type : null
}
