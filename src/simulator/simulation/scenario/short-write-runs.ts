// A short-write run is a seed in which a program's full disk stores a part of a write, as a real one
// may. In all other runs it refuses the whole write, which their saved failures rely on.

import { at, runtimeFault, type TimedFault } from '../../faults/fault.ts'
import type { Scenario } from './scenario.ts'

/** Saved failures store this label. */
export function formatShortWriteSeed(number: number): string {
  return `short-write ${number}`
}

/** Returns no faults for any other seed. */
export function listShortWriteFaults(scenario: Scenario, seed: string): TimedFault[] {
  if (!/^short-write -?\d+$/.test(seed) || scenario.healAt === 0) return []
  return listNodesWithFs(scenario).map((node) => at(0, runtimeFault(node, 'short-writes')))
}

/** Lists the nodes that have an emulated `node:fs`. */
export function listNodesWithFs({ nodes }: Scenario): string[] {
  return Object.keys(nodes).filter((node) => {
    const { isReal, isInline, database } = nodes[node]!.definition
    return isReal && !isInline && !database
  })
}
