// The user's handlers and timers that no step of a search ran. Each shard lists them one by one, and
// those that all shards have in common are joined in one note.

import type { Diagnostic } from '../../simulator/kernel/diagnostics.ts'
import {
  describeIdleNodes,
  describeUnusedHandlers,
  HandlerCoverage,
  hasOnlyOwnNodes,
  listUnusedHandlers,
} from '../../simulator/node/own-handlers.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import type { LocalStates } from './states/nodes/local-states.ts'

export function listUnusedInShard(coverage: HandlerCoverage, local: LocalStates): Diagnostic[] {
  return [...listUnusedHandlers(coverage.getUses()), ...listIdleGeneratorTimers(local)].map(
    (subject) => ({ code: 'never-ran', subject, message: '' }),
  )
}

/** @param isComplete Whether the search has visited every state. If not, the note is left out. */
export function joinUnusedHandlers(
  found: readonly Diagnostic[],
  isComplete: boolean,
): Diagnostic[] {
  const unused = found.filter(({ code }) => code === 'never-ran')
  return [
    ...found.filter((diagnostic) => !unused.includes(diagnostic)),
    ...describeUnusedHandlers(isComplete ? unused.map(({ subject }) => subject) : []),
  ]
}

/**
 * Returns an error if a complete search of a scenario with properties has run none of its handlers.
 * @param unused The handlers and timers that no step ran.
 */
export function describeIdleSearch(
  scenario: Scenario,
  unused: readonly string[],
  depth: number,
): Diagnostic[] {
  const { holds, nodes, verify } = scenario
  // Given initial states are worth checking by themselves.
  if (unused.length === 0 || holds.length === 0 || verify?.initial !== undefined) return []
  // Generators take steps without handlers.
  if (depth > 0 && Object.values(nodes).some(({ definition }) => definition.run !== null)) return []
  const coverage = new HandlerCoverage()
  coverage.declare(scenario)
  const isIdle = listUnusedHandlers(coverage.getUses()).every((label) => unused.includes(label))
  const causes =
    'A bound, such as timeouts: 0, may exclude the first step, or the clients may have no operations.'
  return isIdle && hasOnlyOwnNodes(scenario) ? [describeIdleNodes('the search', causes)] : []
}

/** A generator has no handler for its timer, which ends its sleeps and times out its calls. */
function listIdleGeneratorTimers(local: LocalStates): string[] {
  const kinds = new Set<string>()
  for (const { node, timers } of local.locals.values) {
    const { kind, isUserKind, run } = local.getSpec(node).definition
    if (isUserKind && run !== null && timers.length > 0) kinds.add(kind)
  }
  for (let transition = 0; transition < local.transitions.size && kinds.size > 0; transition++) {
    if (local.decodeInput(local.inputs.items[transition]!).type !== 'timer') continue
    const { node } = local.locals.values[local.sources.items[transition]!]!
    kinds.delete(local.getSpec(node).kind)
  }
  return [...kinds].map((kind) => `the timer of ${kind}`)
}
