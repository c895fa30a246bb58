import { bugZoo } from '../../explore/bug-zoo.ts'
import { projectFiles, shippedFiles } from '../../runner/loader/scenario-files.ts'
import type { LoadedScenario } from '../../runner/loader/scenario-loader.ts'
import { type ExitCode, exitCodes } from '../exit-codes.ts'
import { loadedOf, loadScenarios } from '../options/scenario-arguments.ts'
import { paint } from '../output/colors.ts'
import { console } from '../output/console.ts'

export interface ListCommandOptions {
  readonly bugs?: true
  readonly json?: true
}

interface Row {
  readonly name: string
  readonly text: string
  readonly json: unknown
}

/** `lightcone list`: the scenarios with what one learns from them, or the planted bugs. */
export async function listCommand(given: readonly string[], options: ListCommandOptions): Promise<ExitCode> {
  if (options.bugs) print(bugRows(), options)
  else if (given.length > 0) print(scenarioRows(await loadScenarios(given)), options)
  else {
    const own = scenarioRows(await loadedOf(projectFiles()))
    const shipped = scenarioRows(await loadedOf(shippedFiles()), 'lightcone')
    print(own, options)
    if (shipped.length > 0 && !options.json)
      console.log(paint('bold', `${own.length > 0 ? '\n' : ''}With lightcone come:`))
    print(shipped, options)
  }
  return exitCodes.ok
}

function print(rows: readonly Row[], { json: forMachines }: ListCommandOptions): void {
  const width = Math.max(...rows.map(({ name }) => name.length))
  for (const { name, text, json } of rows)
    console.log(forMachines ? JSON.stringify(json) : `${name.padEnd(width)}  ${text}`)
}

/** @param from with whom they come, where that is not the project */
function scenarioRows(scenarios: readonly LoadedScenario[], from?: 'lightcone'): Row[] {
  return scenarios.map(({ file: { name }, scenario: { title, holds, violates } }) => {
    const names = (properties: typeof holds) => properties.map((property) => property.name)
    const json = { scenario: name, title, holds: names(holds), violates: names(violates), from }
    return { name, text: title, json }
  })
}

function bugRows(): Row[] {
  const width = Math.max(...bugZoo.map(({ protocol }) => protocol.length))
  return bugZoo.map((bug) => ({
    name: `${bug.id.padEnd(5)} ${bug.protocol.padEnd(width)}  ${bug.name}`,
    text: `violates ${bug.violates}: ${bug.brokenRule}`,
    json: bug,
  }))
}
