import { readFileSync } from 'node:fs'
import { type Scenario, simulate } from 'lightcone'
import { expect, it } from 'vitest'
import { listPlantedBugs } from '../../../src/search/departures/planted-bugs.ts'
import { collectSelectedRules } from '../../../src/simulator/node/variants/originals.ts'
import { importScenario, scenarioPaths } from '../../scenarios/scenario-paths.ts'
import { listShippedBugs } from '../../scenarios/shipped-bugs.ts'

const seedsMax = 50

/** A bug is selected in the step that uses it, which only some seeds may reach. */
function findPlantedBugs(scenario: Scenario): string[] {
  for (let seed = 1; seed <= seedsMax; seed++) {
    const [run, rules] = collectSelectedRules(() => simulate(scenario, { seed }))
    const bugs = listPlantedBugs(Object.values(scenario.nodes), rules)
    if (bugs.length > 0 || run.verdict === 'violated') return bugs.map(({ name }) => name)
  }
  return []
}

const sources = scenarioPaths
  .filter((path) => !/playground|swarm/.test(path))
  .map((path) => [path.slice('./scenarios/'.length, -'.ts'.length), readFileSync(path, 'utf8')])

it.each([...new Set((await listShippedBugs()).map(({ name }) => name))])(
  'a run knows that it has the bug %s',
  async (bug) => {
    const names = sources.flatMap(([name, text]) => (text!.includes(`'${bug}'`) ? name! : []))
    expect(names).not.toEqual([])
    for (const name of names)
      expect(findPlantedBugs(await importScenario(name)), name).toContain(bug)
  },
)
