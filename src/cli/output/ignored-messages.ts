import { nearest } from '../../kernel/nearest.ts'
import type { Scenario } from '../../simulation/scenario.ts'
import type { IgnoredMessages } from '../../simulation/statistics.ts'
import { grouped } from './number-format.ts'

/** The types of message that nodes got and have no handler for, a line each; who has none at all listens to nobody. */
export function ignoredInWords(scenario: Scenario, ignored: IgnoredMessages): string[] {
  const definitions = [...Object.values(scenario.nodes), ...Object.values(scenario.versions)]
  return Object.entries(ignored).flatMap(([kind, types]) => {
    const known = definitions.flatMap((spec) => (spec.kind === kind ? [...spec.definition.on.keys()] : []))
    if (known.length === 0) return []
    return Object.entries(types).map(([type, count]) => {
      const meant = nearest(type, [...new Set(known)])
      const hint =
        meant === null
          ? `If that is meant, say so with an empty one: ${keyOf(type)}() {}.`
          : `It has one for '${meant}': is that a typo?`
      const messages = count === 1 ? '1 message was' : `${grouped(count)} messages were`
      return `the node '${kind}' has no handler for '${type}': ${messages} ignored. ${hint}`
    })
  })
}

/** A name as it stands before its handler. */
function keyOf(type: string): string {
  return /^[A-Za-z_$][\w$]*$/.test(type) ? type : JSON.stringify(type)
}
