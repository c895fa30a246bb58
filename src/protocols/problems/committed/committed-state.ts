import type { NodeId, NodeKind } from '../../../simulator/node/context.ts'
import * as is from '../../../simulator/options/checks.ts'
import { invalid } from '../../../simulator/options/messages.ts'
import { PropertyScope } from '../../../simulator/properties/parts/groups.ts'
import { isKind } from '../../../simulator/properties/predicate.ts'
import type { DerivedKind, Property } from '../../../simulator/properties/property.ts'
import { checkStateMachine, type StateMachine } from '../state-machine.ts'
import {
  CommittedMonitor,
  type LogReplica,
  type ReplicaSource,
  runsMachine,
} from './committed-monitor.ts'

interface CommittedKind extends DerivedKind {
  readonly replicaKind: string
  readonly machineName: string
}

type Specs = PropertyScope['specs']

/**
 * The committed state of each Raft or Multi-Paxos group that runs a state machine, which properties
 * read as if each group were one node that never crashes. A single replica is no substitute: it
 * lags, and returns to its snapshot when it crashes.
 *
 * A group's state is the latest that any of its replicas has had. As a node, a group has the id of
 * its `parts` instance, the name of its `part`, or else the name of its kind. It has no clock, and
 * lasts as long as any node has a replica of it. `verify` refuses such a property.
 * @param replicas `raft`, `multiPaxos` or a variant. They may be nodes or parts.
 * @param machine Selects the groups by its `name`, and gives their states a type.
 * @example
 * const shards = committedState(raft, shardMachine())
 * always('no overdraft', shards, (all) => all.every(({ balance }) => balance >= 0))
 */
export function committedState<State>(
  replicas: NodeKind<LogReplica>,
  machine: StateMachine<State, never>,
): NodeKind<State> {
  is.ensure(
    isKind(replicas),
    'Expected committedState(replicas, machine) with a kind of node first, such as raft or multiPaxos.',
  )
  checkStateMachine(machine, 'the machine of committedState()')
  is.name()(machine.name, 'the name of the machine of committedState()')
  const kind: CommittedKind = {
    kind: `committed ${machine.name} of ${replicas.kind}`,
    replicaKind: replicas.kind,
    machineName: machine.name,
    bindProperty,
  }
  return kind as NodeKind<State>
}

function bindProperty(property: Property, specs: Specs): Property {
  const { rule: _rule, derivedKinds, ...fields } = property
  const derived = new Map((derivedKinds as CommittedKind[]).map((kind) => [kind.kind, kind]))
  const realKinds = property.kinds.filter((kind) => !derived.has(kind))
  const scope = new PropertyScope(specs, realKinds)
  is.ensure(
    Object.keys(specs).every((id) => scope.listPaths(id).length === 0),
    `Expected '${property.name}' to read only whole nodes beside committedState(…), but it reads parts; read the nodes that contain them.`,
  )
  const sources = [...derived.values()].flatMap((kind) => listSources(kind, specs, property.name))
  return {
    ...fields,
    kinds: [...new Set([...realKinds, ...sources.map(({ node }) => specs[node]!.kind)])],
    monitor: (nodes) => new CommittedMonitor(property, sources, nodes),
  }
}

/** @throws UsageError if the scenario can have no such group, or if its nodes form several. */
function listSources(committed: CommittedKind, specs: Specs, property: string): ReplicaSource[] {
  const { kind, replicaKind, machineName } = committed
  const scope = new PropertyScope(specs, [replicaKind])
  const standalone = Object.keys(specs).filter(
    (id) => scope.isStandalone(id) && runsMachine(specs[id]!.options, machineName),
  )
  refuseSeparateGroups(standalone, specs, property)
  const sources = Object.entries(specs).flatMap(([node, { options }]) =>
    [...(standalone.includes(node) ? [null] : []), ...scope.listPaths(node)].map((path) => ({
      kind,
      machineName,
      node,
      options,
      path,
    })),
  )
  is.ensure(
    sources.length > 0,
    `Expected the scenario to have nodes or parts of the kind '${replicaKind}' with the machine '${machineName}', whose committed state its property '${property}' reads.`,
  )
  return sources
}

/** All nodes of a kind are one group, so the logs of two would be mistaken for each other. */
function refuseSeparateGroups(nodes: readonly NodeId[], specs: Specs, property: string): void {
  const getMembers = (id: NodeId) => (specs[id]!.options as { members?: NodeId[] }).members ?? []
  // A server that is not among its own members waits to be added to a group.
  const [first, ...others] = nodes.filter((id) => getMembers(id).includes(id))
  const other = others.find((id) => !getMembers(first!).some((it) => getMembers(id).includes(it)))
  if (other !== undefined)
    throw invalid(
      `Expected the nodes whose committed state '${property}' reads to be one group, but ${first} and ${other} have disjoint members; nest each group in a part (see docs/modelling.md#nested-protocols).`,
    )
}
