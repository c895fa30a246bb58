import type { Diagnostic } from '../../simulator/kernel/diagnostics.ts'
import { describeUnhandledMessage } from '../../simulator/node/unhandled-message.ts'
import type { IgnoredMessages } from '../../simulator/simulation/recording/statistics.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'

/**
 * Returns one diagnostic per message type that a node received but has no handler for. Nodes with
 * no handlers at all are skipped.
 */
export function describeIgnoredMessages(
  scenario: Scenario,
  ignored: IgnoredMessages,
): Diagnostic[] {
  const definitions = [...Object.values(scenario.nodes), ...Object.values(scenario.versions)]
  return Object.entries(ignored).flatMap(([kind, types]) => {
    const known = definitions.flatMap((spec) =>
      spec.kind === kind ? [...spec.definition.on.keys()] : [],
    )
    if (known.length === 0) return []
    return Object.entries(types).map(([type, count]) =>
      describeUnhandledMessage(kind, type, known, count),
    )
  })
}
