// Divides the nodes and parts (instances of nested protocols) that a property reads into groups,
// each of which is checked as a separate cluster.
//
// For a property of one kind, the standalone nodes are the main group, and the parts with the same
// path and id are one further group each. A property of several kinds relates them to each other,
// such as clients to servers, so singleton parts join the main group. Each id of named parts then
// has a group that also contains the members of the main group.

import { getOrCreate } from '../../data/collections.ts'
import type { Micros } from '../../kernel/time.ts'
import type { NodeId } from '../../node/context.ts'
import type { NodeSpec } from '../../node/definition.ts'
import { isTracked, requestTracking } from '../changes/change-tracking.ts'
import { createFieldExposer } from '../guards/node-view-fields.ts'
import { nodeViewGuard } from '../guards/node-view-guard.ts'
import type { ClockedNodeView, ClockInspector, NodeView, WatchedNodes } from '../property.ts'
import { listPartPaths, type PartPath } from './part-path.ts'

/** The name of the group that has the standalone nodes. */
export const mainGroup = ''

/** A node or part in one of its groups. */
export interface Member {
  readonly group: string
  readonly view: NodeView
}

/** The nodes and parts of a scenario that a property reads. */
export class PropertyScope {
  readonly specs: Readonly<Record<NodeId, NodeSpec>>
  readonly hasSeveralKinds: boolean
  private readonly kinds: readonly string[]
  private readonly hostKind: string | undefined
  private readonly pathsByDefinition = new Map<NodeSpec['definition'], readonly PartPath[]>()

  /** @param hostKind if set, only parts directly inside this kind are read */
  constructor(specs: PropertyScope['specs'], kinds: readonly string[], hostKind?: string) {
    this.specs = specs
    this.hasSeveralKinds = kinds.length > 1
    this.kinds = kinds
    this.hostKind = hostKind
  }

  /** Whether the property reads the node itself. */
  isStandalone(node: NodeId): boolean {
    return this.hostKind === undefined && this.kinds.includes(this.specs[node]!.kind)
  }

  /** Lists the node's nested protocols that the property reads, each after those inside it. */
  listPaths(node: NodeId): readonly PartPath[] {
    const { definition } = this.specs[node]!
    return getOrCreate(this.pathsByDefinition, definition, () =>
      listPartPaths(definition).filter(
        ({ definition: { kind }, hostKind }) =>
          this.kinds.includes(kind) && hostKind === (this.hostKind ?? hostKind),
      ),
    )
  }
}

interface Group {
  /** What the group's monitor is created with. A node without a part shows it as down. */
  readonly nodes: WatchedNodes
  readonly parts: readonly PartView[]
  /** The nodes that are members, or may contain one. */
  readonly nodeIds: ReadonlySet<NodeId>
}

/** What one node contributes to the groups. It is looked up on every event. */
interface NodeEntry {
  readonly isStandalone: boolean
  readonly paths: readonly {
    readonly path: PartPath
    readonly membersById: Map<string, Member>
    /** How many of those existed when they were last listed. */
    presentCount: number
  }[]
}

/** The groups of one run. They are created on first use. */
export class PartGroups {
  private readonly scope: PropertyScope
  private readonly nodes: WatchedNodes
  private readonly groupsByName = new Map<string, Group>()
  /** Indexed by node. */
  private readonly entries: readonly NodeEntry[]
  /** Whether there may be other groups that contain the members of the main group. */
  private readonly isMainGroupShared: boolean

  constructor(scope: PropertyScope, nodes: WatchedNodes) {
    this.scope = scope
    this.nodes = nodes
    this.entries = nodes.map(({ id }) => ({
      isStandalone: scope.isStandalone(id),
      paths: scope.listPaths(id).map((path) => ({ path, membersById: new Map(), presentCount: 0 })),
    }))
    this.isMainGroupShared =
      scope.hasSeveralKinds &&
      this.entries.some(({ paths }) => paths.some(({ path }) => !path.isSingle))
  }

  /** Lists a node and its current parts, once for each of their groups. */
  listMembers(node: NodeView): Member[] {
    const members = this.listOwnMembers(node)
    if (!this.isMainGroupShared) return members
    return members.flatMap(({ group, view }) =>
      this.listIncluding(group).map((name) => ({ group: name, view })),
    )
  }

  /** Like `listMembers`, with the parts that `takeRemoved` has yet to return. */
  listKnown(node: NodeView): Member[] {
    const members = this.listMembers(node)
    for (const { membersById, presentCount } of this.entries[node.index]!.paths)
      if (membersById.size > presentCount) members.push(...membersById.values())
    return members
  }

  /** Returns the parts that a node has lost since the last call. Call `listMembers` first. */
  takeRemoved(node: NodeView): Member[] {
    const removed: Member[] = []
    for (const { path, membersById, presentCount } of this.entries[node.index]!.paths)
      if (membersById.size > presentCount)
        for (const [id, member] of membersById)
          if (path.find(node.state, path.splitId(id)) === undefined) {
            membersById.delete(id)
            removed.push(member)
          }
    return removed
  }

  /** Lists the groups that contain a group's members, starting with itself. */
  listIncluding(group: string): string[] {
    return group === mainGroup && this.isMainGroupShared ? this.listPresent() : [group]
  }

  /** Lists the groups that currently have a member, with the main group first. */
  listPresent(): string[] {
    const names = new Set<string>()
    for (const node of this.nodes)
      for (const { group } of this.listOwnMembers(node)) names.add(group)
    return names.delete(mainGroup) ? [mainGroup, ...names] : [...names]
  }

  /** Returns the nodes that a group's monitor is created with. */
  getNodes(group: string): WatchedNodes {
    return this.getGroup(group).nodes
  }

  /** Calls `action` while a group's parts show their initial states. */
  withInitialStates<Result>(group: string, action: () => Result): Result {
    const { parts } = this.getGroup(group)
    for (const part of parts) part.showsInitialState = true
    try {
      return action()
    } finally {
      for (const part of parts) part.showsInitialState = false
    }
  }

  /** Whether a node is a member of a group, or may contain one. */
  involves(group: string, node: NodeId): boolean {
    return this.getGroup(group).nodeIds.has(node)
  }

  /** Lists a node and its parts in a group, including parts that do not currently exist. */
  listViews(group: string, node: NodeView): NodeView[] {
    const parts = this.getGroup(group).parts.filter(({ index }) => index === node.index)
    const hasStandalone = group === mainGroup || this.scope.hasSeveralKinds
    return hasStandalone && this.scope.isStandalone(node.id) ? [node, ...parts] : parts
  }

  /** Returns the name of a part's group, and creates the group if it is new. */
  openGroup(node: NodeView, path: PartPath, id: string): string {
    const { hasSeveralKinds } = this.scope
    if (hasSeveralKinds && path.isSingle) return mainGroup
    const name = hasSeveralKinds ? id : `${path.name} ${id}`.trimEnd()
    if (!this.groupsByName.has(name)) {
      const parts = this.createViews(
        id,
        (other) =>
          other.isSingle === path.isSingle && (hasSeveralKinds || other.name === path.name),
        (other) => (other.name === path.name ? node : null),
      )
      this.groupsByName.set(
        name,
        hasSeveralKinds
          ? this.withStandaloneNodes([...this.getGroup(mainGroup).parts, ...parts])
          : { nodes: parts, parts, nodeIds: new Set(parts.map((part) => part.id)) },
      )
    }
    return name
  }

  private listOwnMembers(node: NodeView): Member[] {
    const { isStandalone, paths } = this.entries[node.index]!
    const members: Member[] = isStandalone ? [{ group: mainGroup, view: node }] : []
    for (const entry of paths) {
      const { path, membersById } = entry
      const ids = path.listIds(node.state)
      entry.presentCount = ids.length
      for (const id of ids) {
        let member = membersById.get(id)
        if (member === undefined) {
          const group = this.openGroup(node, path, id)
          const { parts } = this.getGroup(group)
          const view = parts.find((part) => part.index === node.index && part.path === path)!
          member = { group, view }
          membersById.set(id, member)
        }
        members.push(member)
      }
    }
    return members
  }

  private getGroup(name: string): Group {
    if (name === mainGroup && !this.groupsByName.has(name)) {
      const isMember = ({ isSingle }: PartPath) => isSingle && this.scope.hasSeveralKinds
      this.groupsByName.set(name, this.withStandaloneNodes(this.createViews('', isMember)))
    }
    return this.groupsByName.get(name)!
  }

  private withStandaloneNodes(parts: readonly PartView[]): Group {
    const members = [...this.nodes.filter(({ id }) => this.scope.isStandalone(id)), ...parts]
    return {
      nodes: [...this.nodes, ...parts],
      parts,
      nodeIds: new Set(members.map(({ id }) => id)),
    }
  }

  /** @param findOwner returns a node that is known to have the instance of this path */
  private createViews(
    id: string,
    isMember: (path: PartPath) => boolean,
    findOwner?: (path: PartPath) => NodeView | null,
  ): PartView[] {
    return this.nodes.flatMap((node) => {
      const { options } = this.scope.specs[node.id]!
      return this.scope
        .listPaths(node.id)
        .filter(isMember)
        .map((path) => new PartView(node, options, path, id, findOwner?.(path) ?? node))
    })
  }
}

/** A part, presented to properties as a node of its own. */
export class PartView implements NodeView {
  static {
    Object.setPrototypeOf(PartView.prototype, nodeViewGuard)
  }

  readonly id: string
  readonly index: number
  readonly kind: string
  readonly path: PartPath
  showsInitialState = false
  private readonly node: NodeView
  private readonly nodeOptions: unknown
  private readonly instanceIds: readonly string[]
  /** The options and state shown while the node has no such part. */
  private readonly initialOptions: unknown
  private readonly initialState: unknown

  /** @param owner the node whose instance supplies the creation arguments for the initial state */
  constructor(node: NodeView, nodeOptions: unknown, path: PartPath, id: string, owner: NodeView) {
    this.id = node.id
    this.index = node.index
    this.kind = path.definition.kind
    this.path = path
    this.node = node
    this.nodeOptions = nodeOptions
    this.instanceIds = path.splitId(id)
    this.initialOptions = path.resolveOptions(nodeOptions, this.instanceIds, owner)
    this.initialState = path.definition.initial(this.initialOptions, node.id)
    exposeFields(this)
  }

  get up(): boolean {
    return this.node.up && this.exists()
  }

  /** Whether the enclosing node is a cluster member. */
  get isThere(): boolean {
    return this.node.isThere !== false
  }

  get isHealthy(): boolean {
    return this.node.isHealthy !== false
  }

  get state(): unknown {
    if (this.showsInitialState) return this.initialState
    return this.path.find(this.node.state, this.instanceIds)?.state ?? this.initialState
  }

  get options(): unknown {
    return !this.path.isSingle && this.exists()
      ? this.path.resolveOptions(this.nodeOptions, this.instanceIds, this.node)
      : this.initialOptions
  }

  get tracksChanges(): boolean {
    return isTracked(this.node)
  }

  get hasClock(): boolean {
    return !('hasClock' in this.node) || this.node.hasClock !== false
  }

  get now(): Micros {
    return (this.node as ClockedNodeView).now
  }

  get steadyNow(): Micros {
    return (this.node as ClockedNodeView).steadyNow
  }

  inspectClock() {
    return (this.node as ClockInspector).inspectClock?.()
  }

  trackChanges(): void {
    requestTracking(this.node)
  }

  private exists(): boolean {
    return this.path.find(this.node.state, this.instanceIds) !== undefined
  }
}

const exposeFields = /* @__PURE__ */ createFieldExposer(PartView.prototype)
