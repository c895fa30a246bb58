import { getOrCreate, groupBy } from '../../data/collections.ts'
import { isBundleWithoutParts } from '../../kernel/report-bundle.ts'
import type { Micros } from '../../kernel/time.ts'
import type { NodeKind } from '../../node/context.ts'
import { invalid } from '../../options/messages.ts'
import {
  type CheckResult,
  type NodeView,
  type Property,
  type Rule,
  readsEveryStep,
  toViolationMessage,
  type WatchedNodes,
} from '../property.ts'
import type { TraceMonitor } from '../trace-monitor.ts'
import { CombinedMonitor, InnerMonitor, prefixWithGroup } from './combined-monitor.ts'
import { createGroupPredicate } from './group-predicate.ts'
import { PartGroups, PartView, PropertyScope } from './groups.ts'
import { GroupsMonitor } from './groups-monitor.ts'
import { liftTracker } from './host-tracker.ts'

/**
 * Combines properties of one name and type into one that fails if any of them does. The model
 * checker does not support it.
 */
function createConjunction(properties: readonly Property[]): RestrictedProperty {
  const { name, type } = properties[0]!
  return {
    name,
    type,
    isLifted: true,
    kinds: [...new Set(properties.flatMap(({ kinds }) => kinds))],
    optionalKinds: properties.flatMap(({ optionalKinds = [] }) => optionalKinds),
    ...(properties.some(({ readsTrace }) => readsTrace) && { readsTrace: true }),
    monitor: (nodes) => new ConjunctionMonitor(properties, nodes),
  }
}

class ConjunctionMonitor extends CombinedMonitor implements TraceMonitor {
  constructor(properties: readonly Property[], nodes: WatchedNodes) {
    super()
    for (const property of properties) this.inner.push(new InnerMonitor(property, nodes))
    if (this.hasHook('onSend'))
      this.onSend = (send) => this.findViolation(({ monitor }) => monitor.onSend?.(send))
    if (this.hasHook('onDeliver'))
      this.onDeliver = (delivery) =>
        this.findViolation(({ monitor }) => monitor.onDeliver?.(delivery))
    if (this.hasHook('onOutput'))
      this.onOutput = (output) => this.findViolation(({ monitor }) => monitor.onOutput?.(output))
  }

  changed(node: NodeView, now: Micros): string | null {
    return this.findViolation((inner) => (reads(inner, node) ? inner.checkChange(node, now) : null))
  }

  /** Called for a change that is not checked now, because it is not yet durable. */
  missed(node: NodeView, now?: Micros): void {
    for (const { monitor, property } of this.inner)
      monitor.missed?.(
        node,
        readsEveryStep(property, node as WatchedNodes[number]) ? now : undefined,
      )
  }

  /** Called when a node joins or leaves the cluster. */
  regrouped(node: NodeView, now: Micros): string | null {
    return this.findViolation((inner) =>
      reads(inner, node) ? inner.monitor.regrouped?.(node, now) : null,
    )
  }
}

const reads = ({ property }: InnerMonitor, node: NodeView): boolean =>
  property.kinds.includes((node as WatchedNodes[number]).kind)

interface RestrictedProperty extends Property {
  /** If set, the property reads only the parts directly inside this kind of node. */
  readonly hostKind?: string
  /** Set once it is extended to parts. Unlike an entry in `originals`, it survives a spread. */
  readonly isLifted?: true
}

/**
 * Restricts a protocol's properties to its instances inside one kind of node, so that a system's
 * properties ignore other systems that are built on the same protocol.
 */
export function restrictToHost(
  host: NodeKind<unknown>,
  properties: readonly Property[],
): Property[] {
  return properties.map((property): RestrictedProperty => ({ ...property, hostKind: host.kind }))
}

/** Maps each property that `bindProperties` has created to those that it was given. */
const originals = new WeakMap<Property, readonly Property[]>()

/** The nodes for which `bindProperties` has last returned a property. */
const boundSpecs = new WeakMap<Property, PropertyScope['specs']>()

/**
 * Prepares properties for a scenario's nodes: extends each to the nested protocols, and combines
 * those of one name, since results and saved failures identify a property by its name. It also
 * accepts its own results, as when a scenario is spread into another.
 * @throws UsageError if a restricted property has no host.
 */
export function bindProperties(
  properties: readonly Property[],
  specs: PropertyScope['specs'],
): Property[] {
  const byName = groupBy(new Set(properties.flatMap(listOriginals)), ({ name }) => name)
  return [...byName.values()].map((namesakes) => {
    const lifted = namesakes.map((property): RestrictedProperty => {
      const derived = property.derivedKinds?.[0]?.bindProperty(property, specs)
      if (derived) return { ...derived, isLifted: true }
      return isBundleWithoutParts ? property : liftToParts(property, specs)
    })
    const bound = lifted.length === 1 ? lifted[0]! : createConjunction(lifted)
    if (!namesakes.includes(bound)) originals.set(bound, namesakes)
    boundSpecs.set(bound, specs)
    return bound
  })
}

/**
 * Binds the properties of a copy of a scenario that adds some, as `{ ...scenario, holds }` does, or
 * that has other nodes. Returns the same list if that changes none.
 */
export function bindAddedProperties(
  properties: readonly RestrictedProperty[],
  specs: PropertyScope['specs'],
): readonly Property[] {
  const bound = properties.flatMap((property) => {
    const known = boundSpecs.get(property)
    const isCurrent =
      known === specs ||
      (property.isLifted && (!known || Object.keys(specs).every((id) => known[id] === specs[id])))
    return isCurrent ? property : bindProperties([property], specs)
  })
  return bound.every((property, index) => property === properties[index]) ? properties : bound
}

/** Whether `bindProperties` has made this property from several of one name. */
export function isCombined(property: Property): boolean {
  return listOriginals(property).length > 1
}

/** The properties from which `bindProperties` has made this one, or else itself. */
export function listOriginals(property: Property): readonly Property[] {
  return originals.get(property) ?? [property]
}

/**
 * Extends a property to nested protocols (parts) at any depth; `groups.ts` describes which are
 * checked together. Returns the property unchanged if it reads no part.
 */
function liftToParts(
  property: RestrictedProperty,
  specs: PropertyScope['specs'],
): RestrictedProperty {
  // The lifted detector finds the hosts that changed, and `GroupsMonitor` then finds their parts.
  const { news, rule, hostKind, ...otherFields } = property
  const { name, kinds } = property
  const scope = new PropertyScope(specs, kinds, hostKind)
  const enclosingNodes = Object.keys(specs).filter((id) => scope.listPaths(id).length > 0)
  if (enclosingNodes.length === 0) {
    if (hostKind === undefined) return property
    throw invalid(
      `Expected the scenario to have nodes of the kind '${hostKind}', whose ${kinds.join(', ')} its property '${name}' reads; if two clusters use the same ids, give one a prefix.`,
    )
  }
  return {
    ...otherFields,
    isLifted: true,
    kinds: [...new Set([...kinds, ...enclosingNodes.map((id) => specs[id]!.kind)])],
    ...(news && { news: liftTracker(news, scope, `${kinds} in ${hostKind}`) }),
    monitor: (nodes) => new GroupsMonitor(property, scope, nodes),
    ...(rule && { rule: liftRule(rule, property.type, scope) }),
  }
}

/** Extends the model checker's form of a property in the same way as its monitor. */
function liftRule(rule: Rule, type: Property['type'], scope: PropertyScope): Rule {
  switch (rule.type) {
    case 'state':
    case 'progress': {
      const usage = { isExercised: false }
      const beginGroups = (nodes: WatchedNodes) =>
        createGroupPredicate(rule, new PartGroups(scope, nodes), usage)
      return {
        ...rule,
        ...(rule.type === 'state'
          ? { beginGroups, usage }
          : { guard: rule.guard && liftRule(rule.guard, type, scope) }),
        begin(nodes) {
          const { listPresent, check } = beginGroups(nodes)
          if (type === 'sometimes')
            return () => listPresent().some((group) => check(group) === null)
          return () => {
            for (const group of listPresent()) {
              const message = check(group)
              if (message !== null) return message
            }
            return true
          }
        },
      }
    }
    case 'step':
      return {
        type: 'step',
        view: (state) => state,
        // The predicate on one step.
        holds(before, after, node) {
          if (scope.isStandalone(node.id))
            return rule.holds(rule.view(before), rule.view(after), node)
          for (const path of scope.listPaths(node.id))
            for (const id of path.listIds(after)) {
              const ids = path.splitId(id)
              const { state } = path.find(after, ids)!
              const view = new PartView(node, scope.specs[node.id]!.options, path, id, node)
              // A part that the step creates starts from its initial state.
              const previous =
                path.find(before, ids)?.state ?? path.definition.initial(view.options, node.id)
              if (previous === state) continue
              const result = rule.holds(rule.view(previous), rule.view(state), view)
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
        usage: rule.usage,
        ...(rule.observesUnbooted && { observesUnbooted: true }),
        isPending: (memories) => Object.values(memories).some(rule.isPending!),
        memory: (): Record<string, object> => ({}),
        observer(nodes) {
          const groups = new PartGroups(scope, nodes)
          const observers = new Map<string, ReturnType<typeof rule.observer>>()
          return (memory, _state, node) => {
            const memories = memory as Record<string, object>
            let combined: CheckResult | null = null
            for (const { group, view } of groups.listMembers(node)) {
              const observe = getOrCreate(observers, group, () =>
                rule.observer(groups.getNodes(group)),
              )
              memories[group] ??= rule.memory()
              const result = observe(memories[group], view.state, view)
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
