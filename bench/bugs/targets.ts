import { loadScenario } from '../../src/platform/runner/loader/scenario-loader.ts'
import { withParameters } from '../../src/simulator/simulation/scenario/parameters.ts'
import type { Scenario } from '../../src/simulator/simulation/scenario/scenario.ts'
import { createChaosScenario } from './chaos.ts'
import { createPlainScenario } from './plain.ts'
import { bugZoo, type ZooEntry } from './zoo.ts'

/** A planted bug and a scenario in which to search for it. */
export interface Target {
  readonly bug: ZooEntry
  readonly world: ScenarioKind
  readonly scenario: Scenario
}

/** The bug's own scenario, generic chaos, or a beginner's scenario with 3 or 5 servers. */
export const scenarioKinds = ['crafted', 'chaos', 'plain-3', 'plain-5'] as const

export type ScenarioKind = (typeof scenarioKinds)[number]

/** Every pair of planted bug and available scenario whose row contains all the filter words. */
export async function listTargets(words: readonly string[]): Promise<Target[]> {
  const all: Target[] = []
  for (const bug of bugZoo)
    for (const world of scenarioKinds) {
      if (!words.every((word) => `${bug.protocol} ${bug.id} ${bug.name} ${world}`.includes(word)))
        continue
      const scenario = await loadTargetScenario(bug, world)
      if (scenario !== null) all.push({ bug, world, scenario })
    }
  return all
}

async function loadTargetScenario(bug: ZooEntry, world: ScenarioKind): Promise<Scenario | null> {
  switch (world) {
    case 'crafted':
      return loadCraftedScenario(bug)
    case 'chaos':
      return needsSwarm.has(bug.name)
        ? plantInSwarm(bug)
        : createChaosScenario(bug.protocol, bug.name)
    case 'plain-3':
      return createPlainScenario(bug, 3)
    case 'plain-5':
      return createPlainScenario(bug, 5)
    default:
      return world satisfies never
  }
}

function loadCraftedScenario({ protocol, name }: ZooEntry): Promise<Scenario> {
  const file = `${protocol}/bugs/${name}`
  return loadScenario({ name: file, path: `${process.cwd()}/scenarios/${file}.ts` })
}

/** Bugs that `chaos()` rarely triggers. Their protocol's swarm scenario is used instead. */
const needsSwarm = new Set([
  'echoes-rounds-of-older-terms',
  'votes-during-a-lease',
  'removes-a-live-voter-first',
  'leader-learns-from-a-late-catch-up',
  'deaf-leader-keeps-leading',
])

async function plantInSwarm({ protocol, name }: ZooEntry): Promise<Scenario> {
  const file = `${protocol}/swarm-test`
  const swarm = await loadScenario({ name: file, path: `${process.cwd()}/scenarios/${file}.ts` })
  return withParameters(swarm, { bug: name })
}

/** The length of the shortest published counterexample, by bug id. */
export const publishedDepth: Readonly<Record<string, number>> = {
  R1: 14,
  R2: 8,
  R6: 10,
  R8: 14,
  R12: 10,
}
