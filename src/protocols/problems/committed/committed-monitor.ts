// Shows a property the committed state of each group of replicas, as a node of its own.
//
// A replica applies only committed entries, so its machine at `lastApplied` is the group's state at
// that index. The monitor copies it whenever a replica passes the highest index so far. It looks
// only at steps whose writes are durable: a crash can undo any other, if one server is a majority.

import { clone } from '../../../simulator/data/clone.ts'
import { groupBy } from '../../../simulator/data/collections.ts'
import { equal } from '../../../simulator/data/equal.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import type { NodeId } from '../../../simulator/node/context.ts'
import { invalid } from '../../../simulator/options/messages.ts'
import type { PartPath } from '../../../simulator/properties/parts/part-path.ts'
import type {
  Ending,
  Monitor,
  NodeView,
  Property,
  undecided,
  WatchedNodes,
} from '../../../simulator/properties/property.ts'
import { keyValueStore } from '../machines/key-value-store.ts'
import type { Replica } from '../sessions.ts'
import type { StateMachine } from '../state-machine.ts'

/** The state of a replicated log's server. */
export interface LogReplica {
  readonly lastApplied: number
  readonly replica: Replica
}

/** A place in one node that may hold replicas: the node itself (`path` is `null`), or its parts. */
export interface ReplicaSource {
  /** The derived kind that its groups have. */
  readonly kind: string
  readonly machineName: string
  readonly node: NodeId
  readonly options: unknown
  readonly path: PartPath | null
}

type RealNode = WatchedNodes[number]

/** Whether a replica with these options runs the machine of that name. */
export function runsMachine(options: unknown, name: string): boolean {
  return ((options as { machine?: StateMachine }).machine ?? keyValueStore).name === name
}

class GroupView implements NodeView {
  readonly up = true
  readonly isHealthy = true
  isThere = true
  state: unknown
  lastApplied = -1
  /** The number of nodes that have a replica. */
  replicaCount = 0
  readonly id: string
  readonly index: number
  readonly kind: string

  constructor(id: string, index: number, kind: string) {
    this.id = id
    this.index = index
    this.kind = kind
  }

  get now(): never {
    throw invalid(`Expected a predicate to read the clock of a node, not of the group ${this.id}.`)
  }

  get steadyNow(): never {
    return this.now
  }

  /** Returns whether the state has changed. */
  advanceTo({ lastApplied, replica }: LogReplica): boolean {
    if (lastApplied <= this.lastApplied) return false
    this.lastApplied = lastApplied
    if (equal(this.state, replica.machine)) return false
    this.state = clone(replica.machine)
    return true
  }
}

export class CommittedMonitor implements Monitor {
  private readonly property: Property
  /** The real nodes, followed by the groups. The inner monitor shares this list. */
  private readonly views: RealNode[]
  private readonly sources: ReadonlyMap<NodeId, readonly ReplicaSource[]>
  private readonly groups = new Map<string, GroupView>()
  /** The group of each replica, by its instance id; `null` if it runs another machine. */
  private readonly replicas = new Map<ReplicaSource, Map<string, GroupView | null>>()
  /** The groups that have been created, changed or removed since the last check. */
  private readonly unchecked = new Set<GroupView>()
  /** Absent until all nodes have booted: a rule across groups must not see only some of them. */
  private inner: Monitor | undefined

  constructor(property: Property, sources: readonly ReplicaSource[], nodes: WatchedNodes) {
    this.property = property
    this.views = [...nodes]
    this.sources = groupBy(sources, ({ node }) => node)
    for (const source of sources) this.replicas.set(source, new Map())
  }

  started(): void {
    for (const node of [...this.views]) this.readReplicas(node)
    this.inner = this.property.monitor(this.views)
    this.inner.started?.()
  }

  changed(node: NodeView, now: Micros): string | null {
    if (this.inner === undefined) return null
    return (
      this.checkGroups(node as RealNode, now) ?? (this.reads(node) ? this.check(node, now) : null)
    )
  }

  missed(node: NodeView, now?: Micros): void {
    if (this.reads(node)) this.inner?.missed?.(node, now)
  }

  regrouped(node: NodeView, now: Micros): string | null {
    if (this.inner === undefined) return null
    const message = this.reads(node) ? this.inner.regrouped?.(node, now) : null
    // A node that joins is read once it has booted.
    return message ?? (node.isThere ? null : this.checkGroups(node as RealNode, now))
  }

  healed(now: Micros): string | null {
    return this.inner?.healed?.(now) ?? null
  }

  ended(ending: Ending): string | null | typeof undecided {
    return this.inner?.ended?.(ending) ?? null
  }

  /** A predicate that never saw a group of some kind was true of an empty list. */
  exercised(): number {
    const hasAllKinds = this.property.derivedKinds!.every(({ kind }) =>
      this.views.some((view) => view.kind === kind),
    )
    return hasAllKinds ? (this.inner?.exercised() ?? 0) : 0
  }

  private reads(node: NodeView): boolean {
    return this.property.kinds.includes((node as RealNode).kind)
  }

  private check(view: NodeView, now: Micros): string | null {
    const inner = this.inner!
    return inner.isAttentive?.() === false ? null : (inner.changed?.(view, now) ?? null)
  }

  /** One step may change several groups, as a split does, so all are updated before any check. */
  private checkGroups(node: RealNode, now: Micros): string | null {
    const { unchecked, views } = this
    const inner = this.inner!
    const countBefore = views.length
    this.readReplicas(node)
    if (unchecked.size === 0) return null
    const changed = [...unchecked]
    unchecked.clear()
    for (const group of views.slice(countBefore)) inner.regrouped?.(group, now)
    for (const group of changed) inner.missed?.(group)
    for (const group of changed.filter(({ isThere }) => !isThere)) {
      const message = inner.regrouped?.(group, now) ?? null
      if (message !== null) return message
    }
    for (const group of changed.filter(({ isThere }) => isThere)) {
      const message = this.check(group, now)
      if (message !== null) return message
    }
    return null
  }

  private readReplicas(node: RealNode): void {
    for (const source of this.sources.get(node.id) ?? []) {
      const { path } = source
      const known = this.replicas.get(source)!
      const ids = node.isThere === false ? [] : (path?.listIds(node.state) ?? [''])
      for (const id of ids) {
        if (!known.has(id)) known.set(id, this.addReplica(source, id, node))
        const group = known.get(id)
        const state = path === null ? node.state : path.find(node.state, path.splitId(id))!.state
        if (group?.advanceTo(state as LogReplica)) this.unchecked.add(group)
      }
      if (known.size === ids.length) continue
      for (const [id, group] of known) {
        if (ids.includes(id)) continue
        known.delete(id)
        if (group === null || --group.replicaCount > 0) continue
        group.isThere = false
        this.unchecked.add(group)
      }
    }
  }

  private addReplica(source: ReplicaSource, id: string, node: RealNode): GroupView | null {
    const { kind, machineName, options, path } = source
    if (path && !runsMachine(path.resolveOptions(options, path.splitId(id), node), machineName))
      return null
    const key = `${kind}/${path?.name ?? ''}/${id}`
    let group = this.groups.get(key)
    if (!group?.isThere) {
      group = new GroupView(id || (path?.name ?? node.kind), this.views.length, kind)
      this.groups.set(key, group)
      this.views.push(group)
    }
    group.replicaCount++
    return group
  }
}
