import type { NodeDefinition } from '../../simulator/node/definition.ts'
import { unwrapHandler } from '../../simulator/node/parts/compose-definition.ts'
import type { TraceEvent } from '../../simulator/trace/journal.ts'

/**
 * Returns the user's handler that an event ran; `null` if there is none, as for a generator, a
 * Node.js program (`isReal`) or an external one.
 */
export function findHandler(definition: NodeDefinition, event: TraceEvent): unknown {
  return definition.isReal || definition.isExternal
    ? null
    : unwrapHandler(lookUpHandler(definition, event))
}

function lookUpHandler(definition: NodeDefinition, { kind, detail }: TraceEvent): unknown {
  // `on` holds the handlers of messages, also those passed on after simulated CPU work (`worked`).
  const { boot, on, timeout, disk, corrupted } = definition
  switch (kind) {
    case 'boot':
      return boot
    case 'deliver':
    case 'worked':
      return on.get((detail as { type: string }).type) ?? null
    case 'timeout':
      return timeout.get(String(detail)) ?? null
    case 'synced':
      // The event does not identify which of several disk handlers ran.
      return disk.size === 1 ? [...disk.values()][0] : null
    case 'corrupted':
      return corrupted
    default:
      return null
  }
}
