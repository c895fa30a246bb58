import type { TimedFault } from '../../simulator/faults/fault.ts'
import { sortByTime } from '../../simulator/faults/generator.ts'
import { restrictFault } from '../../simulator/faults/restriction.ts'
import { validateFault } from '../../simulator/faults/validate.ts'
import { UsageError } from '../../simulator/kernel/errors.ts'
import { parseName } from '../../simulator/kernel/nearest.ts'
import {
  getNodeLocations,
  keepOnlyNodes,
  listPlanNodes,
  type Plan,
} from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { selectVariant } from '../../simulator/simulation/scenario/swarm.ts'
import { groupOperations, listScriptEntries, type ScriptEntries } from './script.ts'

/** Edits to a plan: the faults, operations and other inputs of a run. */
export interface WhatIf {
  /**
   * Node ids and plan entries to remove, such as `fault#2`, `operation#3`, `condition#1` (a
   * conditional fault), `pin#1` (a fixed message delay) or `timer#1`.
   */
  readonly without: readonly string[]
  /** Faults to add. */
  readonly inject: readonly TimedFault[]
}

/**
 * Returns the edited plan, which runs to the scenario's end. Entry numbers refer to the original plan.
 * @throws UsageError if an entry is not in the plan, or a fault does not fit the scenario.
 */
export function applyWhatIf(scenario: Scenario, plan: Plan, { without, inject }: WhatIf): Plan {
  plan = removeEarlyEnd(scenario, plan)
  // Rebuild the scenario with the parameter values that the plan (the run's inputs) records.
  scenario = selectVariant(scenario, plan)
  const entries = listScriptEntries(plan)
  const removedEntries = new Set<string>()
  const removedNodes = new Set<string>()
  const allNodes = listPlanNodes(scenario, plan)
  for (const name of without) {
    const [, kind, number] = /^(operation|condition|fault|pin|timer)#(\d+)$/.exec(name) ?? []
    if (kind !== undefined)
      removedEntries.add(`${kind} ${resolveEntryIndex(entries, kind, Number(number))}`)
    else
      removedNodes.add(
        parseName(
          name,
          allNodes,
          `the item to remove to be a script entry, such as fault#1 or operation#2, or a node (${allNodes.join(', ')})`,
        ),
      )
  }
  if (removedNodes.size === allNodes.length)
    throw new UsageError(
      `Expected at least one node to remain, but all were removed (${allNodes.join(', ')}).`,
    )
  const keepRemaining = <Entry>(kind: keyof ScriptEntries, list: readonly Entry[]) =>
    list.filter((_, index) => !removedEntries.has(`${kind} ${index}`))
  const faults = keepRemaining('fault', entries.fault).flatMap(({ at, fault }) => {
    const remainingFault = restrictFault(fault, removedNodes)
    return remainingFault === null ? [] : [{ at, fault: remainingFault }]
  })
  const remaining = allNodes.filter((node) => !removedNodes.has(node))
  for (const { fault } of inject)
    validateFault(fault, remaining, Object.keys(scenario.versions), 'the fault to inject', () =>
      Object.values(getNodeLocations(scenario)),
    )
  const clients = Object.keys(plan.operations).filter((node) => !removedNodes.has(node))
  const { network } = plan
  const pins = keepRemaining('pin', entries.pin).filter(
    ({ from, to }) => !removedNodes.has(from) && !removedNodes.has(to),
  )
  return {
    ...(removedNodes.size > 0 ? keepOnlyNodes(scenario, plan, remaining) : plan),
    operations: groupOperations(clients, keepRemaining('operation', entries.operation)),
    conditions: keepRemaining('condition', entries.condition),
    faults: sortByTime([...faults, ...inject]),
    ...(plan.timers && {
      timers: keepRemaining('timer', entries.timer).filter(({ node }) => !removedNodes.has(node)),
    }),
    ...(network ? { network: { ...network, pins } } : plan.pins && { pins }),
  }
}

/**
 * A plan may end at its violation, which a change may only postpone. A session of the playground
 * that has outlasted its scenario keeps its end.
 */
export function removeEarlyEnd(scenario: Scenario, plan: Plan): Plan {
  const { until = 0, ...whole } = plan
  return until > selectVariant(scenario, whole).until ? plan : whole
}

function resolveEntryIndex(entries: ScriptEntries, kind: string, number: number): number {
  const { length } = entries[kind as keyof ScriptEntries]
  if (number >= 1 && number <= length) return number - 1
  const available =
    length === 0
      ? `no ${kind}`
      : length === 1
        ? `${kind}#1 alone`
        : `${kind}#1 to ${kind}#${length}`
  throw new UsageError(
    `Expected the item to remove to be in the script, got ${kind}#${number}; it has ${available}.`,
  )
}
