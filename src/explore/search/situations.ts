import { hashText } from '../../kernel/text-hash.ts'
import type { Scenario } from '../../simulation/scenario.ts'
import type { Run } from '../../simulation/simulation.ts'
import type { NodeWatcher } from '../../simulation/simulation-options.ts'
import type { Discovery } from './discovery.ts'
import { kindsUnderTest, Lookout } from './lookout.ts'

/**
 * Collects the abstract states that one run reaches: those of each server and of all servers together,
 * or those that the scenario's `abstract` distinguishes.
 */
export class Situations {
  private readonly reached = new Set<number>()

  /** The value for the `watch` option of the run. */
  watch(scenario: Scenario): NodeWatcher {
    const kinds = kindsUnderTest(scenario)
    return (nodes) => {
      const lookout = new Lookout(nodes, kinds, scenario.abstract)
      return (node) => {
        if (!kinds.includes(nodes[node.index]!.kind) || !lookout.isNews(node)) return
        for (const situation of lookout.situations(node)) this.reached.add(situation)
      }
    }
  }

  /** What the finished run has reached, including the labels of its notes. */
  discovery(number: number, { stats }: Run): Discovery {
    return { number, situations: [...new Set([...this.reached, ...Object.keys(stats.notes).map(hashText)])] }
  }
}
