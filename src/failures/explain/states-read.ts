// Shows the states behind a predicate that returned only `false`. The failing plan runs once more
// up to its violation, so ordinary runs pay nothing, and the violation and its stored forms do not
// change.

import { getOrCreate, groupBy, sortBy } from '../../simulator/data/collections.ts'
import { isRecord } from '../../simulator/data/kind.ts'
import { watchClocks } from '../../simulator/properties/guards/clock-reads.ts'
import { overrideFields } from '../../simulator/properties/guards/node-view-fields.ts'
import type { Property, WatchedNodes } from '../../simulator/properties/property.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { selectVariant } from '../../simulator/simulation/scenario/swarm.ts'
import { simulate } from '../../simulator/simulation/simulate.ts'
import { abbreviate } from '../../simulator/trace/abbreviate.ts'
import { getMessage, hasOwnMessage } from '../../simulator/trace/violation-text.ts'
import { restrictToProperty } from '../trials/trial-runner.ts'
import { unbindDerived } from './field-reads.ts'

const nodesMax = 7
const stateLengthMax = 140

/**
 * Describes a violation of a plan: by the property's own message, or else by the states that the
 * property read.
 */
export function describeCause(
  declaredScenario: Scenario,
  plan: Plan,
  violation: { readonly property: string; readonly message: string },
): string {
  // `hasOwnMessage` is false if the predicate only returned `false`, with no description.
  if (hasOwnMessage(violation)) return getMessage(violation)
  // Rebuild the scenario with the parameter values that the plan (the run's inputs) records.
  const scenario = restrictToProperty(selectVariant(declaredScenario, plan), violation.property)
  let nodes: WatchedNodes = []
  const holds = scenario.holds.map(unbindDerived).map((property) => ({
    ...property,
    monitor(watched: WatchedNodes) {
      nodes = watched
      return property.monitor(watched)
    },
  }))
  const [found] = simulate({ ...scenario, holds }, { plan }).violations
  const [property] = holds
  // No node has changed if time alone has violated an invariant.
  const isInvariant = property?.type === 'always' && property.rule?.type === 'state'
  const lines =
    found && property && (found.node || isInvariant)
      ? formatStates(property, nodes, found.node)
      : []
  return lines.length === 0
    ? getMessage(violation)
    : ['The predicate returned false for:', ...lines].join('\n')
}

/**
 * Formats one line per node that is in the cluster (`isThere`). Of many nodes, it keeps the changed
 * one and the most unusual.
 */
function formatStates(property: Property, nodes: WatchedNodes, changed: string | null): string[] {
  const readings = new Map<string, Set<string>>()
  const fields = findFieldsRead(
    property,
    nodes.map((node) =>
      watchClocks(node, (clock, time) =>
        getOrCreate(readings, node.id, () => new Set()).add(`${clock}: ${time}`),
      ),
    ),
  )
  const rows = nodes
    .filter(({ kind, isThere }) => isThere !== false && property.kinds.includes(kind))
    .map(({ id, kind, up, state }) => ({
      id,
      name: up ? id : `${id} (down)`,
      text: formatState(state, fields.get(kind)),
    }))
  const rowsByText = groupBy(rows, ({ text }) => text)
  const ranked = sortBy(rows, ({ id, text }) => (id === changed ? 0 : rowsByText.get(text)!.length))
  const chosen = ranked.slice(0, rows.length > nodesMax ? nodesMax - 1 : nodesMax)
  const shown = rows.filter((row) => chosen.includes(row))
  const width = Math.max(0, ...shown.map(({ name }) => name.length))
  return [
    ...shown.map(({ id, name, text }) =>
      ['', name.padEnd(width), text, ...(readings.get(id) ?? [])].join('  '),
    ),
    ...(shown.length < rows.length ? [`  … and ${rows.length - shown.length} more nodes`] : []),
  ]
}

/** Omits the fields that were not read, if those are known. */
function formatState(state: unknown, fields: ReadonlySet<PropertyKey> | undefined): string {
  if (fields === undefined || !isRecord(state)) return abbreviate(state, stateLengthMax)
  const entries = Object.entries(state)
  const read = entries.filter(([name]) => fields.has(name))
  if (read.length === 0 || read.length === entries.length) return abbreviate(state, stateLengthMax)
  return abbreviate(Object.fromEntries(read), stateLengthMax).replace(/\}$/, ', …}')
}

/**
 * Evaluates an invariant on proxies of the states, and returns the top-level fields that it read,
 * by node kind. Empty if the property is not an invariant over one state.
 */
function findFieldsRead({ rule }: Property, nodes: WatchedNodes): Map<string, Set<PropertyKey>> {
  const fields = new Map<string, Set<PropertyKey>>()
  // `rule` is the property's declarative form; its `begin` binds the predicate to the nodes.
  if (rule?.type !== 'state') return fields
  const views = nodes.map((node) => {
    const { kind, state } = node
    const read = getOrCreate(fields, kind, () => new Set())
    const get = (target: object, name: PropertyKey) => {
      read.add(name)
      return Reflect.get(target, name)
    }
    const watched = isRecord(state) ? new Proxy(state, { get }) : state
    return overrideFields(node, { state: () => watched })
  })
  try {
    if (rule.begin(views)() === false) return fields
  } catch {
    // The predicate does not accept proxies, as with `structuredClone`. Show whole states.
  }
  return new Map()
}
