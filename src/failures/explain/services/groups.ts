// Divides the replicas of a run into groups, and decides which groups a report may fold. A group
// keeps its steps if the cause of the failure may lie within it:
//
// - a member is a variant, or has a planted bug;
// - the violated property is about the protocol;
// - it has not behaved like one state machine, as after a wiped disk or with a lease on a bad clock;
// - a goal is missed, and the group has no leader or leaves its requests unserved.

import { getOrCreate, groupBy } from '../../../simulator/data/collections.ts'
import { equal } from '../../../simulator/data/equal.ts'
import type { Property } from '../../../simulator/properties/property.ts'
import { formatPath } from '../../../simulator/trace/state-changes.ts'
import type { AnnotatedRun } from '../causal-trace.ts'
import type { Send } from '../effect-recorder.ts'
import type { PropertyReads } from '../field-reads.ts'
import { listEnclosingPaths } from '../read-tracker.ts'
import type {
  RecordedCall,
  Replica,
  ReplicaEvent,
  ReplicaEvents,
  ReplicaStep,
} from './replica-recorder.ts'

export interface Group {
  readonly replicas: readonly Replica[]
  /** The steps of its replicas up to the violation, each with the index and callbacks of its event. */
  readonly steps: readonly (ReplicaStep &
    Pick<ReplicaEvent, 'callbacks'> & { readonly event: number })[]
  /** For each position of the log with a command: the first call, and the index of its event. */
  readonly commands: ReadonlyMap<number, { readonly call: RecordedCall; readonly event: number }>
  readonly isFolded: boolean
}

/** A client's request may still be in flight at the end, or be redirected to the leader. */
const unservedRequestsMax = 8
/** A request that has waited for more than this share of the run is not merely in flight. */
const waitShareMax = 0.1

/** @param property The violated one; `undefined` for a thrown error. */
export function findGroups(
  { events, nodes }: AnnotatedRun,
  replicaEvents: ReplicaEvents,
  property: Property | undefined,
  reads: PropertyReads,
): Group[] {
  const violation = events.find(({ event }) => event.kind === 'violation')?.event
  const all = [...replicaEvents]
    .filter(([event]) => event < (violation?.index ?? Infinity))
    .flatMap(([event, { steps, callbacks }]) =>
      steps.map((step) => ({ ...step, event, callbacks })),
    )
  const running = new Set(nodes.filter(({ status }) => status === 'up').map(({ id }) => id))
  const isOld = (event: number) =>
    events[event]!.event.at < (1 - waitShareMax) * (violation?.at ?? 0)
  const findRoot = connectReplicas(all, (index) => events[index]!.event.peer)
  return [...groupBy(all, ({ replica }) => findRoot(replica)).values()].map((steps) => {
    const replicas = [...new Set(steps.map(({ replica }) => replica))]
    const commands: Map<number, { call: RecordedCall; event: number }> = new Map()
    for (const { calls, event } of steps)
      for (const call of calls)
        if (call.index !== null) getOrCreate(commands, call.index, () => ({ call, event }))
    const failing = steps.filter(({ event }) => event === violation?.cause)
    const isFolded =
      !replicas.some(({ isChanged }) => isChanged) &&
      steps.every(({ replica, message }) => !message || isDeclared(message.type, replica)) &&
      !isAboutProtocol(property, reads, replicas) &&
      !(property?.readsTrace && failing.length > 0 && failing.every(isInternal)) &&
      actsAsOneMachine(steps) &&
      (property?.type !== 'eventually' ||
        (isServing(replicas, steps, running) &&
          !listWaitingRequests(steps).some(({ event }) => isOld(event))))
    return { replicas, steps, commands, isFolded }
  })
}

/** Whether a message that a replica has sent goes to another of its protocol. */
export function isInternalSend({ message }: Send, { prefix, service }: Replica): boolean {
  return (
    message.type.startsWith(prefix) && service.internal.includes(message.type.slice(prefix.length))
  )
}

export function isRequest({ message, replica }: ReplicaStep): boolean {
  return message !== undefined && replica.service.requests.includes(message.type)
}

/** Whether a path, as a report prints it, is one of the fields that a replica's users may read. */
export function isPublicField(field: string, { path, service }: Replica): boolean {
  const enclosing = listEnclosingPaths(field)
  return [service.machine, [service.applied]].some((keys) =>
    enclosing.includes(formatPath([...path, ...keys])),
  )
}

/** Whether a path, as a report prints it, lies within a replica's state. */
export function isWithin(field: string, { path }: Replica): boolean {
  return path.length === 0 || listEnclosingPaths(field).includes(formatPath(path))
}

/** Replicas that exchange internal messages are one group. Returns a function that names it. */
function connectReplicas(
  steps: Group['steps'],
  getPeer: (event: number) => string | null,
): (replica: Replica) => string {
  const parents = new Map<string, string>()
  const findRoot = ({ path, service }: Replica, node: string) => {
    let root = [service.name, node, ...path].join('/')
    while (parents.has(root)) root = parents.get(root)!
    return root
  }
  for (const { replica, message, sends, event } of steps) {
    const peers = sends.filter((send) => isInternalSend(send, replica)).map(({ to }) => to)
    // A message over a connection does not name its recipient.
    if (message && replica.service.internal.includes(message.type)) peers.push(getPeer(event))
    for (const peer of peers.filter((node) => node !== null)) {
      const [own, other] = [findRoot(replica, replica.node), findRoot(replica, peer)]
      if (own !== other) parents.set(other, own)
    }
  }
  return (replica) => findRoot(replica, replica.node)
}

function isDeclared(type: string, { service }: Replica): boolean {
  return service.internal.includes(type) || service.requests.includes(type)
}

function isInternal(step: ReplicaStep): boolean {
  const { calls, sends, replica } = step
  return calls.length === 0 && !isRequest(step) && sends.every((it) => isInternalSend(it, replica))
}

/** A property of a protocol's own kind is about it, unless it is seen to read only public fields. */
function isAboutProtocol(
  property: Property | undefined,
  { ever }: PropertyReads,
  replicas: readonly Replica[],
): boolean {
  if (!replicas.some(({ kind }) => property?.kinds.includes(kind))) return false
  const readsInternals = (replica: Replica) =>
    [...(ever.get(replica.node)?.keys() ?? [])].some(
      (field) => isWithin(field, replica) && !isPublicField(field, replica),
    )
  return ever.size === 0 || replicas.some(readsInternals)
}

/**
 * Whether all replicas have applied one sequence of commands with the same effects, and each query
 * has seen every command that any replica had applied when it last sent a client a message.
 */
function actsAsOneMachine(steps: Group['steps']): boolean {
  const sequence: RecordedCall[] = []
  const positions = new Map<number, number>()
  /** Positions in `sequence`. */
  const applied = new Map<Replica, number>()
  let acknowledged = -1
  for (const { replica, calls, sends } of steps) {
    for (const call of calls) {
      const { index, before } = call
      if (index === null) {
        const isCurrent = ({ after }: RecordedCall) => equal(after, before)
        if (acknowledged >= 0 && !sequence.slice(acknowledged).some(isCurrent)) return false
        continue
      }
      if (!positions.has(index)) {
        const last = sequence.at(-1)
        if (last && (last.index! > index || !equal(last.after, before))) return false
        positions.set(index, sequence.push(call) - 1)
      }
      const first = sequence[positions.get(index)!]!
      const fields = ['request', 'before', 'after', 'result'] as const
      if (!fields.every((field) => equal(first[field], call[field]))) return false
      applied.set(replica, positions.get(index)!)
    }
    if (sends.some((send) => !isInternalSend(send, replica)))
      acknowledged = Math.max(acknowledged, applied.get(replica) ?? -1)
  }
  return true
}

/** Lists the requests that the group has accepted, and after which it has completed nothing. */
function listWaitingRequests(steps: Group['steps']): Group['steps'] {
  const replies = ({ sends, replica }: ReplicaStep) =>
    sends.some((send) => !isInternalSend(send, replica))
  // An immediate reply may be a follower's refusal.
  const lastCompleted = steps.findLastIndex(
    (step) => step.calls.length > 0 || (replies(step) && !isRequest(step)),
  )
  return steps.slice(lastCompleted + 1).filter((step) => isRequest(step) && !replies(step))
}

/** @param running The nodes that are up at the end. Any other still has the role of its last step. */
function isServing(
  replicas: readonly Replica[],
  steps: Group['steps'],
  running: ReadonlySet<string>,
): boolean {
  const lastServed = steps.findLastIndex(({ calls }) => calls.length > 0)
  const unserved = steps.slice(lastServed + 1).filter(isRequest)
  return (
    replicas.some(({ node, leadership }) => leadership !== null && running.has(node)) &&
    unserved.length <= unservedRequestsMax
  )
}
