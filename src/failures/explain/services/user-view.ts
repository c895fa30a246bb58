// The analysis from which a summary is built if the run has groups of a shipped protocol.

import { groupBy } from '../../../simulator/data/collections.ts'
import { equal } from '../../../simulator/data/equal.ts'
import { joinPhrases } from '../../../simulator/data/format.ts'
import type { Fields } from '../../../simulator/data/kind.ts'
import { pluralize } from '../../../simulator/kernel/number-format.ts'
import type { ParentState } from '../../../simulator/node/parts/part-kind.ts'
import { formatPath } from '../../../simulator/trace/state-changes.ts'
import { type Analysis, analyze, type ServiceView } from '../analysis.ts'
import type { AnnotatedRun, FinalNode } from '../causal-trace.ts'
import type { Findings } from '../timeline/anchors.ts'
import type { Step, StepGraph } from '../timeline/steps.ts'
import type { Group } from './groups.ts'
import type { Replica, ReplicaEvents } from './replica-recorder.ts'
import { foldServiceSteps } from './service-steps.ts'

const namesMax = 9

/** How to derive again what depends on the steps of a run. */
export interface Derivations {
  /** Returns a graph that has a step for every event, however long the run is. */
  buildWholeGraph(): StepGraph
  findFacts(graph: StepGraph): Findings
}

/** Returns the analysis of the same run in which the groups that may be folded are services. */
export function createUserView(
  whole: Analysis,
  groups: readonly Group[],
  annotated: AnnotatedRun,
  events: ReplicaEvents,
  { buildWholeGraph, findFacts }: Derivations,
): Analysis {
  const folded = groups.filter(({ isFolded }) => isFolded)
  if (folded.length === 0)
    return { ...whole, services: { commands: findCommands(whole.graph, groups), sentence: null } }
  const graph = foldServiceSteps(buildWholeGraph(), groups, annotated, whole.findings, events)
  const { slice, propertyReads } = whole.findings
  const findings = { ...findFacts(graph), slice: slice && addFirstCalls(slice, folded) }
  const replicas = groupBy(
    folded.flatMap((group) => group.replicas),
    ({ node }) => node,
  )
  // The committed state of its group stands for the machine of such a replica.
  const isCommitted = ({ node, path, service }: Replica) =>
    propertyReads.derived !== undefined &&
    propertyReads.ever.get(node)?.has(formatPath([...path, service.applied])) === true
  const nodes = annotated.nodes.map((node) =>
    (replicas.get(node.id) ?? []).reduce(
      (rest, replica) => hideReplica(rest, replica, !isCommitted(replica)),
      node,
    ),
  )
  const services: ServiceView = {
    commands: findCommands(graph, groups),
    sentence: describeGroups(folded),
  }
  return { ...analyze(graph, findings, { ...annotated, nodes }, whole.baseline), services }
}

/** In a group that keeps its steps, only the commands of a machine of the user's are singled out. */
function findCommands({ steps }: StepGraph, groups: readonly Group[]): Set<Step> {
  const firsts = groups.flatMap(({ commands }) => [...commands.values()])
  const changing = firsts.filter(({ call }) => !equal(call.before, call.after))
  const events = new Set(changing.map(({ event }) => event))
  return new Set(
    steps.filter(({ service, changes, functions, event }) =>
      service === undefined
        ? functions !== undefined && events.has(event.index)
        : service.type === 'command' && changes.length > 0,
    ),
  )
}

/** A slice may need a command only at a follower, but its row is that of its first call. */
function addFirstCalls(slice: ReadonlySet<number>, groups: readonly Group[]): Set<number> {
  const firsts = groups.flatMap(({ steps, commands }) =>
    steps
      .filter(({ event }) => slice.has(event))
      .flatMap(({ calls }) => calls.flatMap(({ index }) => commands.get(index!)?.event ?? [])),
  )
  return new Set([...slice, ...firsts])
}

/** Reduces a replica to its state machine or to nothing, and drops its timers. */
function hideReplica(
  node: FinalNode,
  { parts, prefix, service }: Replica,
  keepsMachine: boolean,
): FinalNode {
  const pick = (value: unknown, [key, ...rest]: readonly string[]): unknown =>
    key === undefined
      ? value
      : key in Object(value)
        ? { [key]: pick((value as Fields)[key], rest) }
        : {}
  const reduce = (state: object, [part, ...inner]: Replica['parts']): object => {
    if (part === undefined) return keepsMachine ? (pick(state, service.machine) as object) : {}
    const all = (state as ParentState).parts
    const instance = all[part.name]?.[part.id]
    if (instance === undefined) return state
    const instances = { ...all[part.name], [part.id]: { state: reduce(instance.state, inner) } }
    return { ...state, parts: { ...all, [part.name]: instances } }
  }
  return {
    ...node,
    state: reduce(node.state, parts),
    timers: new Map([...node.timers].filter(([label]) => !label.startsWith(prefix))),
    hasHiddenTimers: true,
  }
}

function describeGroups(groups: readonly Group[]): string {
  const protocols = [...groupBy(groups, ({ replicas }) => replicas[0]!.service.name)].map(
    ([name, some]) => {
      const replicas = some.flatMap((group) => group.replicas)
      const names = new Set(replicas.map(({ node, path }) => formatPath(path) || node).sort())
      const list = names.size > namesMax ? pluralize(some.length, 'group') : [...names].join(', ')
      return `${name} (${list})`
    },
  )
  return `Not shown: the internal steps of ${joinPhrases(protocols)}, such as elections and replication.`
}
