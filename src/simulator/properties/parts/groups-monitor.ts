import type { Micros } from '../../kernel/time.ts'
import type { NodeId } from '../../node/context.ts'
import type { Delivery, Output, Send, SendWithOrigin } from '../../node/effects.ts'
import { overrideFields } from '../guards/node-view-fields.ts'
import {
  type Ending,
  type NodeView,
  type Property,
  undecided,
  type WatchedNodes,
} from '../property.ts'
import type { TraceMonitor } from '../trace-monitor.ts'
import { CombinedMonitor, InnerMonitor } from './combined-monitor.ts'
import { createGroupPredicate } from './group-predicate.ts'
import { type Member, mainGroup, PartGroups, type PropertyScope } from './groups.ts'
import type { PartPath } from './part-path.ts'

/** The member that sent a message or emitted an output. */
interface Source {
  readonly groups: readonly string[]
  /** `null` for a standalone node. */
  readonly path: PartPath | null
  /** The nested protocol within the member that caused the effect; `''` for the member itself. */
  readonly innerOrigin: string
}

/** Runs one monitor per group, and shows each the events that it would see of standalone nodes. */
export class GroupsMonitor extends CombinedMonitor implements TraceMonitor {
  private readonly property: Property
  private readonly scope: PropertyScope
  private readonly groups: PartGroups
  private readonly nodes: WatchedNodes
  private readonly innerByGroup = new Map<string, InnerMonitor>()
  /** The nodes that have joined the cluster, and whose first step has yet to be checked. */
  private readonly joined = new Set<NodeView>()
  /** Why a liveness goal is violated in a run that created no group. */
  private unmetGoal: string | null = null

  constructor(property: Property, scope: PropertyScope, nodes: WatchedNodes) {
    super()
    this.property = property
    this.scope = scope
    this.groups = new PartGroups(scope, nodes)
    this.nodes = nodes
    for (const group of this.groups.listPresent()) this.addMonitor(group)
    // A hook makes the whole run report its effects. Until a group exists, its hooks are unknown.
    const mayNeedHooks = this.inner.length === 0 && property.readsTrace === true
    if (mayNeedHooks || this.hasHook('onSend')) this.onSend = (send) => this.forwardSend(send)
    if (mayNeedHooks || this.hasHook('onDeliver'))
      this.onDeliver = (delivery) => this.forwardDelivery(delivery)
    if (mayNeedHooks || this.hasHook('onOutput'))
      this.onOutput = (output) => this.forwardOutput(output)
  }

  changed(node: NodeView, now: Micros): string | null {
    const members = this.groups.listMembers(node)
    const removed = this.groups.takeRemoved(node)
    // A node that joins also changes the groups in which it has no part.
    if (this.joined.size > 0 && this.joined.delete(node))
      for (const { group } of this.inner)
        for (const view of this.groups.listViews(group, node))
          if (!view.up) removed.push({ group, view })
    // Incremental predicates must know of all changes before any of them is checked.
    for (const { group, view } of removed) this.innerByGroup.get(group)?.monitor.missed?.(view)
    for (const { group, view } of members) {
      const message = this.getOrStartMonitor(group).checkChange(view, now)
      if (message !== null) return message
    }
    for (const member of removed) {
      const message = this.checkRemoval(member, now)
      if (message !== null) return message
    }
    return null
  }

  /**
   * Removing a part changes the state of its group, but is not a step of the part; a later one of
   * that id starts afresh.
   */
  private checkRemoval({ group, view }: Member, now: Micros): string | null {
    const inner = this.innerByGroup.get(group)
    const { rule } = this.property
    if (rule?.type === 'step') return inner?.monitor.regrouped?.(view, now) ?? null
    if (rule?.type !== 'state' || this.hasEnded(group)) return null
    return inner?.checkChange(view, now) ?? null
  }

  /** Of the predicates on states, only a liveness goal outlives its group's last member. */
  private hasEnded(group: string): boolean {
    const { rule, type } = this.property
    return (
      rule?.type === 'state' && type !== 'eventually' && !this.groups.listPresent().includes(group)
    )
  }

  override ended(ending: Ending): string | null | typeof undecided {
    const { rule, type } = this.property
    if (this.inner.length > 0 || type !== 'eventually' || rule?.type !== 'state')
      return super.ended(ending)
    this.unmetGoal = createGroupPredicate(rule, this.groups).checkWithoutGroups()
    return this.unmetGoal !== null && this.healedAt === null ? undecided : this.unmetGoal
  }

  override explained(): string {
    return this.unmetGoal ?? super.explained()
  }

  /** Called for a change that is not checked now, because it is not yet durable. */
  missed(node: NodeView, now?: Micros): void {
    for (const { group, view } of this.groups.listKnown(node))
      this.innerByGroup.get(group)?.monitor.missed?.(view)
    // A step may change several parts, so it is evaluated only once all of them are recorded.
    if (now !== undefined && this.property.news === undefined)
      for (const { group, view } of this.groups.listMembers(node))
        this.innerByGroup.get(group)?.monitor.missed?.(view, now)
  }

  /** Called when a node joins or leaves the cluster. */
  regrouped(node: NodeView, now: Micros): string | null {
    if (node.isThere) this.joined.add(node)
    return this.findViolation(({ group, monitor }) => {
      // As for a joining node, the monitor of an ended group updates its members without a check.
      const unchecked = this.hasEnded(group) ? overrideFields(node, { isThere: () => true }) : null
      let message: string | null = null
      for (const view of this.groups.listViews(group, node))
        message ??= monitor.regrouped?.(unchecked ?? view, now) ?? null
      return message
    })
  }

  private forwardSend(send: Send): string | null {
    const source = this.findSource(send.from, (send as SendWithOrigin).part)
    return this.findViolation(({ group, monitor }) => {
      if (source?.groups.includes(group)) return monitor.onSend?.(unwrapSend(send, source))
      const isHidden =
        this.groups.involves(group, send.from) ||
        (source !== null && !this.groups.involves(group, send.to))
      return isHidden ? null : monitor.onSend?.(send)
    })
  }

  /**
   * A message in a member's envelopes reaches the groups of that member. One without an addressee
   * may be passed on to any part of its recipient, so every group sees it.
   */
  private forwardDelivery(delivery: Delivery): string | null {
    const { to, message } = delivery
    for (const path of this.scope.listPaths(to)) {
      const addressee = path.findAddressee(message)
      if (addressee === null) continue
      const node = this.nodes.find(({ id }) => id === to)!
      const { id } = path.match(addressee)!
      const unwrapped = { ...delivery, message: path.unwrap(message) }
      // A message for an instance that does not exist must not start a group.
      if (!path.listIds(node.state).includes(id)) return null
      const { groups } = this.findSource(to, addressee)!
      return this.findViolation(({ group, monitor }) =>
        groups.includes(group) ? monitor.onDeliver?.(unwrapped) : null,
      )
    }
    return this.findViolation(({ monitor }) => monitor.onDeliver?.(delivery))
  }

  private forwardOutput(output: Output): string | null {
    const source = this.findSource(output.node, output.part)
    return this.findViolation(({ group, monitor }) => {
      if (source?.groups.includes(group))
        return monitor.onOutput?.({ ...output, part: source.innerOrigin })
      const isHidden = source !== null || this.groups.involves(group, output.node)
      return isHidden ? null : monitor.onOutput?.(output)
    })
  }

  /**
   * Finds the innermost member that contains an effect's origin, and starts its groups' monitors.
   * Other groups see the effect only if it is a message to them. All groups see an effect without
   * a source, except those with a part on that node: it has the node's id, and would be blamed.
   */
  private findSource(nodeId: NodeId, origin: string): Source | null {
    const createSource = (group: string, path: PartPath | null, innerOrigin: string) => {
      const groups = this.groups.listIncluding(group)
      for (const name of groups) this.getOrStartMonitor(name)
      return { groups, path, innerOrigin }
    }
    for (const path of this.scope.listPaths(nodeId)) {
      const match = path.match(origin)
      if (match === null) continue
      const node = this.nodes.find(({ id }) => id === nodeId)!
      return createSource(this.groups.openGroup(node, path, match.id), path, match.innerOrigin)
    }
    return this.scope.isStandalone(nodeId) ? createSource(mainGroup, null, origin) : null
  }

  private addMonitor(group: string): InnerMonitor {
    const inner = new InnerMonitor(this.property, this.groups.getNodes(group), group)
    this.inner.push(inner)
    this.innerByGroup.set(group, inner)
    return inner
  }

  private getOrStartMonitor(group: string): InnerMonitor {
    let inner = this.innerByGroup.get(group)
    if (inner === undefined) {
      // The step that has created the group starts from the initial state, like any other.
      inner =
        this.property.rule?.type === 'step'
          ? this.groups.withInitialStates(group, () => this.addMonitor(group))
          : this.addMonitor(group)
      inner.monitor.started?.()
      if (this.healedAt !== null) inner.monitor.healed?.(this.healedAt)
    }
    return inner
  }
}

/** Returns a send with the message as the part sent it. `bytes` still includes the envelopes. */
function unwrapSend(send: Send, { path }: Source): Send {
  const message = path?.unwrap(send.message) ?? send.message
  if (message === send.message) return send
  const { from, to, at, incarnation, call } = send
  return {
    from,
    to,
    at,
    incarnation,
    message,
    call,
    get bytes() {
      return send.bytes
    },
  }
}
