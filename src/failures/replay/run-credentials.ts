import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'
import { noteCredentials, variablesField } from '../../simulator/trace/credentials.ts'

/**
 * Shows the credential filter, if one is collecting, the data of a run whose report is being written.
 * A report prints only parts of it, and so may print a credential without its name.
 */
export function noteRun(scenario: Scenario, { plan, states, violations, trace }: Run): void {
  noteCredentials(() => {
    const details: unknown[] = []
    // A packet may end between a name and its value.
    const streams = new Map<string, string>()
    for (const { node, peer, detail } of trace?.events ?? []) {
      details.push(detail)
      const { bytes } = Object(detail)
      const link = `${peer} ${node}`
      if (typeof bytes === 'string') streams.set(link, (streams.get(link) ?? '') + bytes)
    }
    const settings = listSettings(scenario)
    return [settings, plan, Object.values(states), violations, details, [...streams.values()]]
  })
}

/** Returns the options and the environment variables of each node. */
export function listSettings({ nodes }: Scenario): object[] {
  return Object.entries(nodes).map(([id, spec]) => ({
    options: spec.options,
    settings: { [variablesField]: spec.definition.getVariables?.(id) },
  }))
}
