import type { Scenario } from '../../src/simulator/simulation/scenario/scenario.ts'

/**
 * Returns the scenario without its planted bug, with its expected violations required to hold. For
 * nodes whose options contain the rules, such as Raft's, pass the correct `rules`.
 */
export function correctTwin(scenario: Scenario, rules?: object): Scenario {
  const nodes = Object.fromEntries(
    Object.entries(scenario.nodes).map(([id, spec]) => {
      const { bug: _, ...options } = spec.options as {
        readonly bug?: string
        readonly service?: object
      }
      // Lock workers pass `service` on to their lock client.
      if (options.service !== undefined)
        Object.assign(options, { service: { ...options.service, bug: undefined } })
      return [
        id,
        { ...spec, options: rules && 'rules' in options ? { ...options, rules } : options },
      ]
    }),
  )
  return { ...scenario, nodes, holds: [...scenario.holds, ...scenario.violates], violates: [] }
}
