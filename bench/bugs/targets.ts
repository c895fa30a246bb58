import { bugZoo, type ZooEntry } from '../../src/explore/bug-zoo.ts'
import { loadScenario } from '../../src/runner/loader/scenario-loader.ts'
import { withParameters } from '../../src/simulation/parameters.ts'
import type { Scenario } from '../../src/simulation/scenario.ts'
import { chaosOf } from './chaos.ts'
import { plainWorldOf } from './plain.ts'

/** A planted bug in a world in which it is to be found. */
export interface Target {
  readonly bug: ZooEntry
  readonly world: World
  readonly scenario: Scenario
}

/** Made for the bug; anything at all going wrong; or what people write first, with 3 or with 5 servers. */
export const worlds = ['crafted', 'chaos', 'plain-3', 'plain-5'] as const

export type World = (typeof worlds)[number]

/** Every bug of the zoo in the worlds that there are for it, if its line in the table has all the words. */
export async function targets(words: readonly string[]): Promise<Target[]> {
  const all: Target[] = []
  for (const bug of bugZoo)
    for (const world of worlds) {
      if (!words.every((word) => `${bug.protocol} ${bug.id} ${bug.name} ${world}`.includes(word))) continue
      const scenario = await scenarioOf(bug, world)
      if (scenario !== null) all.push({ bug, world, scenario })
    }
  return all
}

async function scenarioOf(bug: ZooEntry, world: World): Promise<Scenario | null> {
  switch (world) {
    case 'crafted':
      return crafted(bug)
    case 'chaos':
      return needsLateMessages.has(bug.name) ? plantInSwarm(bug) : chaosOf(bug.protocol, bug.name)
    case 'plain-3':
      return plainWorldOf(bug, 3)
    case 'plain-5':
      return plainWorldOf(bug, 5)
    default:
      return world satisfies never
  }
}

function crafted({ protocol, name }: ZooEntry): Promise<Scenario> {
  const file = `${protocol}/bugs/${name}`
  return loadScenario({ name: file, path: `${process.cwd()}/scenarios/${file}.ts` })
}

/** Bugs that `chaos()` hardly ever shows. Their protocol's swarm scenario stands in for it. */
const needsLateMessages = new Set([
  'echoes-rounds-of-older-terms',
  'votes-during-a-lease',
  'leader-learns-from-a-late-catch-up',
])

async function plantInSwarm({ protocol, name }: ZooEntry): Promise<Scenario> {
  const file = `${protocol}/swarm-test`
  const swarm = await loadScenario({ name: file, path: `${process.cwd()}/scenarios/${file}.ts` })
  return withParameters(swarm, { bug: name })
}

/** The length of the shortest counterexample known from the literature, by the bug's number in the zoo. */
export const publishedDepth: Readonly<Record<string, number>> = { R1: 14, R2: 8, R6: 10, R8: 14, R12: 10 }
