import { equal } from '../../simulator/data/equal.ts'
import type { Diagnostic } from '../../simulator/kernel/diagnostics.ts'
import { Random } from '../../simulator/kernel/random.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'

const identity = { code: 'not-explored', subject: 'workload' } as const

/** Returns a note if some node's operations are drawn, since a search covers those of one seed. */
export function describeDrawnWorkload(scenario: Scenario, seed: string): Diagnostic[] {
  const { nodes, until, drawOperations } = scenario
  const ids = Object.keys(nodes)
  const drawing = ids.filter((self) => {
    const { definition, options } = nodes[self]!
    if (definition.operations === null) return false
    if (drawOperations?.(seed, self) !== undefined) return true
    const [used, unused] = [0, 1].map(() => new Random(`${seed}/operations/${self}`))
    definition.operations(options, used!, { self, nodes: ids, until })
    return used!.word() !== unused!.word()
  })
  if (drawing.length === 0) return []
  const message = `the operations of ${drawing.join(', ')} were drawn from seed ${seed}, and no others were explored; to explore all, choose in the node with ctx.random.pick, or try other values of --seed`
  return [{ ...identity, message }]
}

export function isDrawnWorkloadNote({ code, subject }: Diagnostic): boolean {
  return equal({ code, subject }, identity)
}
