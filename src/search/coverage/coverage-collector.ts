import { hashText } from '../../simulator/kernel/text-hash.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'
import type { NodeWatcher } from '../../simulator/simulation/simulation-options.ts'
import { createChangeDetector, listKindsUnderTest } from './change-detector.ts'
import type { RunCoverage } from './run-coverage.ts'

/**
 * Collects the abstract states (coarse summaries of state) that one run reaches: those of each
 * server and of all servers together, or those that the scenario's `abstract` function
 * distinguishes.
 */
export class CoverageCollector {
  private readonly reached = new Set<number>()

  /** The value for the `watch` option of the run. */
  watch(scenario: Scenario): NodeWatcher {
    const kinds = listKindsUnderTest(scenario)
    return (nodes) => {
      const detector = createChangeDetector(nodes, kinds, scenario.abstract)
      return (node) => {
        if (!kinds.includes(nodes[node.index]!.kind) || !detector.detectChange(node)) return
        for (const state of detector.getAbstractStates(node)) this.reached.add(state)
      }
    }
  }

  /**
   * Returns the finished run's coverage. Its `situations` are the hashes of the abstract states and
   * of the `ctx.note` labels that the run reached.
   */
  toRunCoverage(runNumber: number, { stats }: Run): RunCoverage {
    return {
      number: runNumber,
      situations: [...new Set([...this.reached, ...Object.keys(stats.notes).map(hashText)])],
    }
  }
}
