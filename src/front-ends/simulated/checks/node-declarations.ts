import type { NodeDeclaration, TestRun } from '../../../real-code/inline/body/test-run.ts'
import { equal } from '../../../simulator/data/equal.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import type { NodeSpec } from '../../../simulator/node/definition.ts'

/** Refuses a run whose nodes differ from those that the scenario was built from. */
export function checkDeclarations(
  { state, declarations }: TestRun,
  discovered: ReadonlyMap<string, NodeDeclaration>,
  nodesOfPlan: readonly string[],
): void {
  for (const name of new Set([...discovered.keys(), ...declarations.keys()])) {
    const [first, again] = [discovered.get(name), declarations.get(name)]
    if (typeof first !== typeof again || !nodesOfPlan.includes(name))
      state.refuse(
        new UsageError(
          `The node '${name}' is declared in some runs only. Every run must declare the same nodes.`,
        ),
      )
    else if (typeof first === 'object' && typeof again === 'object' && !isSameSpec(first, again))
      state.refuse(
        new UsageError(
          `The handler node '${name}' has another definition or other options in each run. Create it outside the test body, and pass it to sim.node.`,
        ),
      )
  }
}

function isSameSpec(first: NodeSpec, second: NodeSpec): boolean {
  return first.definition === second.definition && equal(first.options, second.options)
}
