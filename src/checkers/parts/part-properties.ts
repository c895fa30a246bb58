import type { NodeSpec } from '../../node/definition.ts'
import type { News } from '../../node/instance/dirty-tracker.ts'
import {
  type Answer,
  type Monitor,
  type NodeView,
  type Property,
  type Rule,
  toViolationMessage,
  undecided,
  type WatchedNodes,
} from '../property.ts'
import { listPartKinds, PartGroups } from './groups.ts'

type Specs = Readonly<Record<string, NodeSpec>>

/**
 * Extends a property to nested protocols (parts). A group is the parts with the same name across
 * nodes. Each group of the kinds that the property reads is checked as a separate cluster;
 * standalone nodes of those kinds are checked as usual. Returns the property unchanged if there are
 * no such parts.
 */
export function liftToParts(property: Property, specs: Specs): Property {
  const { kinds, rule } = property
  const enclosingSpecs = Object.values(specs).filter(
    (spec) => listPartKinds(spec, kinds).length > 0,
  )
  if (enclosingSpecs.length === 0) return property
  // Drop the node-level change detection (`news`, `reads`, `unread`); `GroupsMonitor` applies it
  // per part.
  const { news: _news, reads: _reads, unread: _unread, rule: _rule, ...otherFields } = property
  return {
    ...otherFields,
    kinds: [...new Set([...kinds, ...enclosingSpecs.map(({ kind }) => kind)])],
    monitor: (nodes) => new GroupsMonitor(property, specs, nodes),
    ...(rule && { rule: liftRule(rule, kinds, specs) }),
  }
}

/** Runs one monitor per group of parts, plus one, keyed '', for the standalone nodes. */
class GroupsMonitor implements Monitor {
  private readonly property: Property
  private readonly groups: PartGroups
  private readonly monitors = new Map<string, Monitor>()
  private readonly changeDetectors = new Map<NodeView, News>()
  /** The number of checks skipped because nothing had changed. They count as passed checks. */
  private skippedChecks = 0
  private healedAt: number | null = null
  private violation: { group: string; monitor: Monitor; message: string } | null = null

  constructor(property: Property, specs: Specs, nodes: WatchedNodes) {
    this.property = property
    this.groups = new PartGroups(property.kinds, specs, nodes)
    const standaloneNodes = nodes.filter(({ kind }) => property.kinds.includes(kind))
    if (standaloneNodes.length > 0) this.monitors.set('', property.monitor(nodes))
    for (const [group, members] of this.groups.listPresent())
      this.monitors.set(group, property.monitor(members))
  }

  started(): void {
    for (const monitor of this.monitors.values()) monitor.started?.()
  }

  changed(node: NodeView, now: number): string | null {
    const { kind } = node as NodeView & { readonly kind: string }
    if (this.property.kinds.includes(kind)) return this.forwardChange('', node, now)
    for (const { group, view } of this.groups.listParts(node)) {
      const message = this.forwardChange(group, view, now)
      if (message !== null) return message
    }
    return null
  }

  /** Called for a change that is not checked now, because it is not yet durable. */
  missed(node: NodeView): void {
    const { kind } = node as NodeView & { readonly kind: string }
    if (this.property.kinds.includes(kind)) this.monitors.get('')?.missed?.(node)
    else
      for (const { group, view } of this.groups.listParts(node))
        this.monitors.get(group)?.missed?.(view)
  }

  /** Called when a node joins or leaves the cluster. */
  regrouped(node: NodeView, now: number): string | null {
    for (const [group, monitor] of this.monitors) {
      const members = group === '' ? [node] : this.groups.getMembers(group)
      for (const member of members) {
        if (member.index !== node.index) continue
        const message = monitor.regrouped?.(member, now) ?? null
        if (message !== null) return prefixWithGroup(group, message)
      }
    }
    return null
  }

  /** Called once, when faults end. */
  healed(now: number): string | null {
    this.healedAt = now
    return this.checkAll((monitor) => monitor.healed?.(now) ?? null) as string | null
  }

  ended(ending: Parameters<NonNullable<Monitor['ended']>>[0]): string | null | typeof undecided {
    return this.checkAll((monitor) => monitor.ended?.(ending) ?? null)
  }

  /** Returns the detailed message of the violation that was found. */
  explained(): string {
    const { group, monitor, message } = this.violation!
    return (
      prefixWithGroup(group, monitor.explained?.() ?? message) ||
      `${this.property.name} does not hold`
    )
  }

  /** The number of checks that could have failed. */
  exercised(): number {
    let sum = this.skippedChecks
    for (const monitor of this.monitors.values()) sum += monitor.exercised()
    return sum
  }

  /**
   * Whether anything that the property reads of a part has changed. A node's change is forwarded
   * for all of its parts, so most are clean.
   */
  private isDirty(view: NodeView): boolean {
    // `news` creates a change detector, whose `of` returns a dirty mask; `reads` selects the
    // relevant bits; `unread` says whether a skipped check counts as passed.
    const { news, reads = -1, unread } = this.property
    if (news === undefined) return true
    let detector = this.changeDetectors.get(view)
    if (detector === undefined) {
      detector = news()
      this.changeDetectors.set(view, detector)
    }
    if ((detector.of(view.state) & reads) !== 0) return true
    if (unread !== 'nothing at risk') this.skippedChecks++
    return false
  }

  private forwardChange(group: string, view: NodeView, now: number): string | null {
    let monitor = this.monitors.get(group)
    if (monitor === undefined) {
      monitor = this.property.monitor(this.groups.getMembers(group))
      this.monitors.set(group, monitor)
      monitor.started?.()
      if (this.healedAt !== null) monitor.healed?.(this.healedAt)
    }
    // `isAttentive` is false while a monitor needs no `changed` calls.
    if (monitor.isAttentive?.() === false || !this.isDirty(view)) return null
    return prefixWithGroup(group, monitor.changed?.(view, now) ?? null)
  }

  private checkAll(
    check: (monitor: Monitor) => string | null | typeof undecided,
  ): string | null | typeof undecided {
    let isUndecided = false
    for (const [group, monitor] of this.monitors) {
      const message = check(monitor)
      if (message === undecided) isUndecided = true
      else if (message !== null) {
        this.violation = { group, monitor, message }
        return prefixWithGroup(group, message)
      }
    }
    return isUndecided ? undecided : null
  }
}

/** Extends the model checker's form of a property in the same way as its monitor. */
function liftRule(rule: Rule, kinds: readonly string[], specs: Specs): Rule {
  const createGroups = (nodes: WatchedNodes) => new PartGroups(kinds, specs, nodes)
  const isStandalone = (id: string) => kinds.includes(specs[id]!.kind)
  switch (rule.type) {
    case 'state':
    case 'progress':
      return {
        ...rule,
        begin(nodes) {
          const groups = createGroups(nodes)
          const evaluators = new Map<string, () => Answer>()
          if (nodes.some(({ id }) => isStandalone(id))) evaluators.set('', rule.begin(nodes))
          return () => {
            const present = groups.listPresent()
            for (const [group, members] of present)
              if (!evaluators.has(group)) evaluators.set(group, rule.begin(members))
            for (const group of [
              ...(evaluators.has('') ? [''] : []),
              ...present.map(([name]) => name),
            ]) {
              const message = prefixWithGroup(group, toViolationMessage(evaluators.get(group)!()))
              if (message !== null) return message
            }
            return true
          }
        },
      }
    case 'step':
      return {
        type: 'step',
        view: (state) => state,
        // The predicate on one step. `part.of` returns a node's instances of a part, by id.
        holds(before, after, node) {
          if (isStandalone(node.id)) return rule.holds(rule.view(before), rule.view(after), node)
          for (const part of listPartKinds(specs[node.id]!, kinds))
            for (const [id, { state }] of Object.entries(part.of(after))) {
              const previous = part.of(before)[id]
              if (previous === undefined || previous.state === state) continue
              const result = rule.holds(rule.view(previous.state), rule.view(state), {
                ...node,
                state,
              })
              if (result !== true) return result
            }
          return true
        },
      }
    // A rule with a history variable (memory): keep one per group. Its `ending` is left out, since
    // only runs call that, through `GroupsMonitor.ended`.
    case 'memory':
      return {
        type: 'memory',
        memory: (): Record<string, object> => ({}),
        observer(nodes) {
          const groups = createGroups(nodes)
          const observers = new Map<string, ReturnType<typeof rule.observer>>()
          const observe = (
            memory: Record<string, object>,
            group: string,
            members: () => WatchedNodes,
            view: NodeView,
          ) => {
            if (!observers.has(group)) observers.set(group, rule.observer(members()))
            memory[group] ??= rule.memory()
            return observers.get(group)!(memory[group], view.state, view)
          }
          return (memory, _state, node) => {
            const memories = memory as Record<string, object>
            if (isStandalone(node.id)) return observe(memories, '', () => nodes, node)
            let combined: Answer | null = null
            for (const { group, view } of groups.listParts(node)) {
              const result = observe(memories, group, () => groups.getMembers(group), view)
              if (result !== null && result !== true)
                return prefixWithGroup(group, toViolationMessage(result))
              combined ??= result
            }
            return combined
          }
        },
      }
    default:
      return rule
  }
}

/** Prefixes a violation message with its group's name. */
function prefixWithGroup(group: string, message: string | null): string | null {
  if (message === null || group === '') return message
  return message === '' ? `false in ${group}` : `${group}: ${message}`
}
