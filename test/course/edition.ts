import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { loadScenario } from '../../src/platform/runner/loader/scenario-loader.ts'
import type { Scenario } from '../../src/simulator/simulation/scenario/scenario.ts'
import { simulate } from '../../src/simulator/simulation/simulate.ts'

/** A one-page protocol whose regions, between `// <name>` and `// </name>`, can be mutated. */
export class Edition {
  readonly name: string
  private readonly text: string

  constructor(name: string) {
    this.name = name
    this.text = readFileSync(`course/editions/${name}.ts`, 'utf8')
  }

  /** Loads its scenario with `right` replaced by `wrong` within a region. */
  async mutate(region: string, right: string, wrong: string): Promise<Scenario> {
    const [before, inside, after] = this.text.split(
      new RegExp(`^ *// </?${region}>\n`, 'm'),
    ) as string[]
    if (!inside?.includes(right))
      throw new Error(`${this.name} has no ${right} in its region ${region}`)
    const folder = mkdtempSync(join(tmpdir(), 'lightcone-edition-'))
    const path = join(folder, `${this.name}.ts`)
    writeFileSync(path, `${before}${inside.replace(right, wrong)}${after}`)
    try {
      return await loadScenario({ name: this.name, path })
    } finally {
      rmSync(folder, { recursive: true })
    }
  }
}

/** The properties violated by the first failing seed. */
export function findViolations(scenario: Scenario, seeds: number): string[] {
  for (let seed = 1; seed <= seeds; seed++) {
    const names = simulate(scenario, { seed }).properties.flatMap((property) =>
      property.violated ? [property.name] : [],
    )
    if (names.length > 0) return names
  }
  return []
}
